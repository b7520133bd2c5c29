import { isInUse } from "#functions/incus/balancer-configure/config.ts";
import type { Instances } from "#platform/incus/instances.ts";

const PATH = "/etc/haproxy/haproxy.cfg";

/** Exit code of {@link TAKE} when the configuration is valid and haproxy does not run with it. */
const NOT_SERVED = 2;

/**
 * Takes the next configuration into use, or leaves the present one. All in one command: whoever is interrupted finds the one or the other.
 *
 * A reload only sends a signal, and says that all is well also when haproxy cannot bind a port or open enough files and keeps what it has. haproxy starts a
 * new worker after it has both. So the proof is a process that was not there before, and stays. It has five seconds.
 */
const TAKE = `cd /etc/haproxy && haproxy -c -q -f haproxy.cfg.next || exit 1
before=" $(pidof haproxy) "
serves() {
  for _ in $(seq 50); do
    for pid in $(pidof haproxy); do
      case "$before" in *" $pid "*) ;; *) sleep 0.1; [ ! -d "/proc/$pid" ] || return 0 ;; esac
    done
    sleep 0.1
  done
  return 1
}
cp haproxy.cfg haproxy.cfg.last 2> /dev/null
mv haproxy.cfg.next haproxy.cfg
systemctl reload-or-restart haproxy.service && serves && exit 0
mv haproxy.cfg haproxy.cfg.next
mv haproxy.cfg.last haproxy.cfg
exit ${NOT_SERVED}`;

/** Has the haproxy that systemd runs use this configuration. Undefined: it does; otherwise how to see why not. */
export async function reloadService(
  instances: Instances,
  name: string,
  content: string,
): Promise<string | undefined> {
  const present = await instances.readFile(name, PATH);
  if (present !== undefined && isInUse(present, content)) return undefined;
  await instances.writeFile(name, { path: `${PATH}.next`, content, mode: "0444" });
  const code = await instances.run(name, ["sh", "-c", TAKE]);
  if (code === NOT_SERVED) return "run there: journalctl -u haproxy";
  return code === 0 ? undefined : `run there: haproxy -c -f ${PATH}.next`;
}
