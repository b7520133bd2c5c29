import { yamlOf } from "#cli/cluster-yaml/yaml.ts";
import { applySecret, writePrivateFile } from "#cli/identity/delivery.ts";
import { withNewCertificate } from "#cli/identity/incus/certificate.ts";
import { incusSecret, stillWorks } from "#cli/identity/incus/secret.ts";
import { administratorAt, destinationOf, usualSocket } from "#cli/identity/incus/server.ts";
import { currentNamespace, managementClient, type ManagementChoice } from "#operator/management.ts";
import { secrets } from "#platform/kube/resources.ts";
import type { Terminal } from "#platform/terminal.ts";

export interface IncusIdentityFlags extends ManagementChoice {
  readonly socket?: string;
  readonly project?: string;
  readonly server?: string;
  readonly name: string;
  readonly applyToManagement?: boolean;
  readonly namespace?: string;
  readonly secret?: string;
  readonly output?: string;
}

/**
 * Makes a client certificate that LXD or Incus trusts for one project, and its identity Secret. A Secret of the management cluster that works stays as it
 * is. No key is printed unless standard output was named for it.
 */
export async function identityOnIncus(flags: IncusIdentityFlags, terminal: Terminal): Promise<void> {
  const { output, secret: name = "incus-identity", kubeconfig, context } = flags;
  const wanted = { project: checkedProject(flags), server: flags.server };
  using stack = new DisposableStack();
  const admin = stack.adopt(administratorAt(flags.socket ?? usualSocket()), (each) => each.close());
  const to = await destinationOf(admin, wanted);
  if (!to.isRestricted)
    terminal.say(
      `warning: project ${to.project} is not restricted, so whoever has this Secret can become root of the server; to restrict it: ${to.tool} project set ${to.project} restricted=true`,
    );
  const wish = { admin, to, name: flags.name, now: terminal.clock.now() };
  const tell = (fingerprint: string): void =>
    terminal.say(`certificate ${fingerprint.slice(0, 12)}: trusted by ${to.url} for project ${to.project}`);
  if (output !== undefined) {
    const made = await withNewCertificate(wish, async (pair) => {
      const text = yamlOf([incusSecret({ namespace: flags.namespace, name }, to, pair)]);
      if (output === "-") terminal.print(text.trimEnd());
      else terminal.say(`Secret in ${output}: ${await writePrivateFile(output, text)}`);
    });
    tell(made);
    return;
  }
  const choice = { kubeconfig, context };
  const at = { namespace: flags.namespace ?? (await currentNamespace(choice, terminal)), name };
  const management = stack.adopt(await managementClient(choice, terminal), (each) => each.close());
  const found = await management.get(secrets, at);
  const which = `Secret ${at.namespace}/${name} on the management cluster`;
  if (found !== undefined && (await stillWorks(found, to))) {
    terminal.say(`${which}: unchanged`);
    return;
  }
  tell(await withNewCertificate(wish, (pair) => applySecret(management, incusSecret(at, to, pair), found)));
  terminal.say(`${which}: ${found === undefined ? "created" : "changed"}`);
}

/** The project, once the flags are known to fit together. */
function checkedProject({ project = "", server, output, applyToManagement }: IncusIdentityFlags): string {
  if (project === "")
    throw new Error("--project is missing; name the project of the server that capfn may use");
  if ((output === undefined) === (applyToManagement !== true))
    throw new Error("say where to write the Secret: either --apply-to-management or --output <file>");
  if (server !== undefined && URL.parse(server)?.protocol !== "https:")
    throw new Error(`--server: "${server}" is no address; write https://<host>:8443`);
  return project;
}
