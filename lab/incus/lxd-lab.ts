import { execFile, spawn } from "node:child_process";
import { chmod, mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import * as z from "zod";
import { exists } from "#lab/control-plane/asset-cache.ts";
import { sleep, systemClock } from "#platform/process/clock.ts";
import { CGROUP2_ONLY, INCUS_DAEMON } from "#lab/incus/lxd-packages.ts";
import { connectUplink } from "#lab/incus/uplink.ts";
import { askSocket } from "#lab/incus/lxd-socket.ts";

const run = promisify(execFile);
const clock = systemClock();

const namedSchema = z.array(z.looseObject({ name: z.string() }));
/** An operation that has ended. */
const endedSchema = z.looseObject({
  err: z.string(),
  metadata: z.looseObject({ fingerprint: z.string().optional() }).nullish(),
});

/** A real LXD or Incus whose containers run: in a network of its own, from which no way leads out. */
export interface LxdLab extends AsyncDisposable {
  /** `https://<address>:8443`; reached from this machine. */
  readonly url: string;
  /** This machine's address in that network: what listens there is reached by the daemon and by containers. */
  readonly hostAddress: string;
  readonly serverCertPem: string;
  /** Path of the socket on which the daemon takes calls from its machine. */
  readonly socket: string;
  /** Below `http://x/1.0`, as root of its machine: the answer's `metadata`. Waits for operations. */
  call(method: string, path: string, body?: object): Promise<unknown>;
  /** Takes an image out of a packed file into the default project, whose images all projects here use. */
  addImage(alias: string, file: string): Promise<void>;
  /** Ends the daemon and starts it anew; containers go on. With `KILL` it finishes nothing. */
  restart(signal?: "TERM" | "KILL"): Promise<void>;
  /** Runs a shell script beside the daemon, with its files and network; what it prints. What it starts ends with the daemon's namespaces. */
  shell(script: string, ...args: readonly string[]): Promise<string>;
}

/**
 * What only the daemon sees: the packages as if they were installed, and a /sys of its network with the cgroups of this machine.
 * - A fake `modprobe` if the running kernel has no modules. /lib/modules itself proves nothing, because kind leaves an empty one.
 * - No `newuidmap`: overlay whiteouts hide it. It comes with mmdebstrap, and would demand a range for root in /etc/subuid.
 */
const DAEMON = `set -e
mkdir -p "$2/hidden/bin"; mknod "$2/hidden/bin/newuidmap" c 0 0; mknod "$2/hidden/bin/newgidmap" c 0 0
mount -t overlay overlay -o "lowerdir=$2/hidden:$1/usr:/usr" /usr
cgroups=/sys/fs/cgroup
if [ -e "$1/${CGROUP2_ONLY}" ] && [ -d $cgroups/unified ]; then cgroups=$cgroups/unified; fi
mkdir "$2/sys"; mount -t sysfs sysfs "$2/sys"; mount --rbind $cgroups "$2/sys/fs/cgroup"; mount --rbind "$2/sys" /sys
ip link set lo up
until ip link set uplink up 2> /dev/null; do sleep 0.05; done
if [ ! -d "/lib/modules/$(uname -r)" ]; then mkdir "$2/bin"; ln -s /bin/true "$2/bin/modprobe"; PATH=$2/bin:$PATH; fi
ulimit -n 1048576 2> /dev/null || true
export LXD_DIR="$2" INCUS_DIR="$2"
while :; do "$3" --group root & echo $! > "$2/daemon"; wait $! || true; done`;

/** How disks are kept: `btrfs` needs a second more to begin with, and unpacks a large image once for all instances. */
type PoolDriver = "dir" | "btrfs";

interface LabOptions {
  readonly pool?: PoolDriver;
  /** Containers have IPv6 addresses too. */
  readonly isDualStack?: boolean;
}

/** Starts the daemon of a tree, with a network, a pool of disks and the images `tiny` and `haproxy`. */
export async function startLxdLab(
  tree: string,
  { pool = "dir", isDualStack = false }: LabOptions = {},
): Promise<LxdLab> {
  const isIncus = await exists(join(tree, INCUS_DAEMON));
  const daemon = isIncus ? "incus" : "lxd";
  const directory = await mkdtemp(join(tmpdir(), "capfn-lxd-"));
  // Unprivileged containers reach their files through it.
  await chmod(directory, 0o711);
  let output = "";
  const namespaces = ["--mount", "--net", "--pid", "--fork", "--mount-proc", "--kill-child"];
  // It ends with this process, however that ends.
  const tied = ["--pdeathsig", "KILL", "unshare"];
  const program = isIncus ? `/${INCUS_DAEMON}` : "lxd";
  const script = ["sh", "-c", DAEMON, "sh", tree, directory, program];
  const child = spawn("setpriv", [...tied, ...namespaces, ...script], { stdio: ["ignore", "pipe", "pipe"] });
  const kill = () => void child.kill("SIGKILL");
  process.once("exit", kill);
  for (const stream of [child.stdout, child.stderr])
    stream.on("data", (chunk) => void (output += String(chunk)));
  const socket = join(directory, "unix.socket");
  const call: LxdLab["call"] = async (method, path, body) => {
    const { metadata, operation } = await askSocket(socket, { method, path: `/1.0${path}`, body });
    if (operation === undefined || operation === "") return metadata;
    const wait = { method: "GET", path: `${operation}/wait`, body: undefined };
    const ended = endedSchema.parse((await askSocket(socket, wait)).metadata);
    if (ended.err !== "") throw new Error(`${method} ${path}: ${ended.err}`);
    return ended;
  };
  const serves = async (): Promise<void> => {
    const until = clock.monotonic() + 180_000;
    while ((await call("GET", "").catch(() => undefined)) === undefined) {
      if (child.exitCode !== null || clock.monotonic() > until)
        throw new Error(`${daemon} does not serve: ${output.slice(-600)}`);
      await sleep(clock, 100);
    }
  };
  const dispose = async (): Promise<void> => {
    const projects = namedSchema.parse(await call("GET", "/projects?recursion=1").catch(() => []));
    for (const { name: project } of projects)
      for (const { name } of namedSchema.parse(
        await call("GET", `/instances?recursion=1&project=${project}`),
      )) {
        await call("PUT", `/instances/${name}/state?project=${project}`, {
          action: "stop",
          force: true,
        }).catch(() => undefined);
        await call("DELETE", `/instances/${name}?project=${project}`).catch(() => undefined);
      }
    const ended = new Promise((resolve) => child.once("close", resolve));
    kill();
    await ended;
    process.off("exit", kill);
    await rm(directory, { recursive: true, force: true });
  };
  try {
    const children = `/proc/${child.pid ?? 0}/task/${child.pid ?? 0}/children`;
    let inside = "";
    while ((inside = (await readFile(children, "utf8")).trim()) === "") await sleep(clock, 20);
    const { net, net6 } = await connectUplink(inside);
    await serves();
    const shell: LxdLab["shell"] = async (text, ...args) =>
      (
        await run("nsenter", [
          "--target",
          inside,
          "--pid",
          "--mount",
          "--net",
          "sh",
          "-ec",
          text,
          "sh",
          ...args,
        ])
      ).stdout;
    const addImage: LxdLab["addImage"] = async (alias, file) => {
      const body = await readFile(file);
      const { operation = "" } = await askSocket(socket, { method: "POST", path: "/1.0/images", body });
      const wait = { method: "GET", path: `${operation}/wait`, body: undefined };
      const made = endedSchema.parse((await askSocket(socket, wait)).metadata);
      if (made.err !== "") throw new Error(`image ${alias}: ${made.err}`);
      await call("POST", "/images/aliases", { name: alias, target: made.metadata?.fingerprint });
    };
    await prepareLab(call, { net, net6: isDualStack ? net6 : undefined, driver: pool });
    for (const name of ["tiny", "haproxy"]) await addImage(name, join(tree, `${name}.tar.gz`));
    return {
      url: `https://${net}.1:8443`,
      hostAddress: `${net}.254`,
      serverCertPem: await readFile(join(directory, "server.crt"), "utf8"),
      socket,
      call,
      addImage,
      shell,
      restart: async (signal = "TERM") => {
        const before = await readFile(join(directory, "daemon"), "utf8");
        await shell('kill -s "$1" "$2"', signal, before.trim());
        while ((await readFile(join(directory, "daemon"), "utf8")) === before) await sleep(clock, 50);
        await serves();
      },
      [Symbol.asyncDispose]: dispose,
    };
  } catch (error) {
    await dispose();
    throw error;
  }
}

async function prepareLab(
  call: LxdLab["call"],
  {
    net,
    net6,
    driver,
  }: { readonly net: string; readonly net6: string | undefined; readonly driver: PoolDriver },
): Promise<void> {
  const config = {
    "ipv4.address": `${net}.1/24`,
    "ipv4.dhcp.ranges": `${net}.10-${net}.199`,
    "ipv4.nat": "false",
    "ipv6.address": net6 === undefined ? "none" : `${net6}::1/64`,
    ...(net6 !== undefined && { "ipv6.nat": "false" }),
    "bridge.external_interfaces": "uplink",
  };
  await call("POST", "/networks", { name: "lab", type: "bridge", config });
  const size = driver === "btrfs" ? { size: "30GiB" } : {};
  await call("POST", "/storage-pools", { name: "default", driver, config: size });
  const devices = {
    root: { type: "disk", path: "/", pool: "default" },
    eth0: { type: "nic", name: "eth0", network: "lab" },
  };
  await call("PUT", "/profiles/default", { devices });
  await call("PATCH", "", { config: { "core.https_address": `${net}.1:8443` } });
}
