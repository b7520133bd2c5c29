import { failuresIn, judgeOf, renderFindings, type Finding } from "#cli/check/finding.ts";
import type { Place } from "#cli/commands/place-argument.ts";
import { harvesterFindings } from "#cli/check/harvester.ts";
import { nodeFindings } from "#cli/check/health.ts";
import { incusFindings } from "#cli/check/incus/server.ts";
import { lookAtIdentity, type IdentityLook } from "#cli/check/identity-secret.ts";
import { runFindings } from "#cli/check/management.ts";
import { existingCluster, type Needs } from "#cli/check/needs.ts";
import { readHarvesterKubeconfig } from "#cli/cluster-yaml/harvester-kubeconfig.ts";
import { asData, type OutputFlags } from "#cli/output.ts";
import { currentNamespace, managementClient, type ManagementChoice } from "#operator/management.ts";
import type { Hypervisor } from "#platform/cluster-api/hypervisors.ts";
import type { KubeClient } from "#platform/kube/client.ts";
import { parseKubeconfig } from "#platform/kube/kubeconfig.ts";
import type { Terminal } from "#platform/terminal.ts";

export interface CheckFlags extends ManagementChoice, OutputFlags {
  readonly namespace?: string;
  readonly account?: Place;
  readonly harvesterKubeconfig?: string;
  readonly identitySecret?: Place;
  readonly targetNamespace?: string;
  readonly image?: readonly string[];
  readonly sshKeypair?: readonly string[];
  readonly network?: readonly string[];
  readonly ipPool?: readonly string[];
  readonly k8sVersion?: string;
}

/**
 * Prints what would stand in the way of capfn, of a cluster that is there, or of one with these things. Makes nothing.
 *
 * @throws Error when something would fail.
 */
export async function check(
  cluster: Place | undefined,
  flags: CheckFlags,
  terminal: Terminal,
): Promise<void> {
  const client = await managementClient(flags, terminal);
  try {
    const findings = await look(client, cluster, { flags, terminal });
    terminal.print(asData(findings, flags) ?? renderFindings(findings));
    const failures = failuresIn(findings).length;
    if (failures > 0) throw new Error(`${failures} of ${findings.length} checks failed`);
    if (flags.output === undefined && !findings.some(({ side }) => side === "harvester" || side === "incus"))
      terminal.say(
        "\nThis checked the management cluster only. To check the hypervisor too, name a cluster, or give --identity-secret or --harvester-kubeconfig",
      );
  } finally {
    client.close();
  }
}

interface Question {
  readonly flags: CheckFlags;
  readonly terminal: Terminal;
}

async function look(client: KubeClient, cluster: Place | undefined, question: Question): Promise<Finding[]> {
  const { flags, terminal } = question;
  const { account } = flags;
  const findings = await runFindings(client, {
    namespace: flags.namespace,
    account: account && { namespace: "capfn-system", ...account },
  });
  if (failuresIn(findings).some(({ what }) => what.startsWith("resource types"))) return findings;
  const home = async (): Promise<string> => flags.namespace ?? (await currentNamespace(flags, terminal));
  const existing = cluster && (await existingCluster(client, { namespace: await home(), ...cluster }));
  const secret = flags.identitySecret && { namespace: await home(), ...flags.identitySecret };
  const identity = await identityOf(client, flags, secret ?? existing?.identitySecret, existing?.on);
  if (identity === undefined) return findings;
  const { config, server } = identity;
  const { image = [], k8sVersion: version, namespace } = flags;
  const needs = needsWith(flags, existing?.on === "harvester" ? existing.needs : undefined);
  const incus = existing?.on === "incus" ? existing.needs : undefined;
  const nodes = cluster && (await nodeFindings(client, { namespace: await home(), ...cluster }, terminal));
  return [
    ...findings,
    identity.finding,
    ...(config === undefined ? [] : await harvesterFindings(config, needs, terminal.clock)),
    ...(server === undefined
      ? []
      : await incusFindings(
          {
            server,
            needs: incus,
            images: image,
            version,
            management: client,
            namespace,
            withLeftovers: true,
          },
          terminal,
        )),
    ...(nodes ?? []),
  ];
}

/** The way to the machines: a file comes before a Secret. Undefined when neither was named. */
async function identityOf(
  client: KubeClient,
  { harvesterKubeconfig: path }: CheckFlags,
  secret: Parameters<typeof lookAtIdentity>[1] | undefined,
  on: Hypervisor | undefined,
): Promise<IdentityLook | undefined> {
  if (path === undefined) return secret && lookAtIdentity(client, secret, on);
  const { text, problem } = await readHarvesterKubeconfig(path);
  if (text === undefined) throw new Error(problem);
  const { ok } = judgeOf("harvester");
  return { finding: ok(`kubeconfig ${path}`), config: parseKubeconfig(text, "harvester") };
}

/** What flags say counts, then what the cluster has. */
function needsWith(flags: CheckFlags, there: Needs | undefined): Needs {
  return {
    targetNamespace: flags.targetNamespace ?? there?.targetNamespace ?? "default",
    images: flags.image ?? there?.images ?? [],
    keyPairs: flags.sshKeypair ?? there?.keyPairs ?? [],
    networks: flags.network ?? there?.networks ?? [],
    pools: flags.ipPool ?? there?.pools ?? [],
    cloudProvider: there?.cloudProvider ?? false,
  };
}
