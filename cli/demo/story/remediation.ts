import { type RemediationRequest, remediationRequestSchema } from "#api/remediation-request.ts";
import type { RemediationPhase } from "#api/remediation.ts";
import { alert } from "#cli/actions/alert.ts";
import { emit } from "#cli/actions/emit.ts";
import type { Session } from "#cli/demo/session.ts";
import { CLUSTER, NAMESPACE } from "#cli/demo/stage.ts";
import { WORKERS } from "#cli/demo/story/machines.ts";
import { machines, remediationRequests } from "#platform/kube/resources.ts";
import type { Terminal } from "#platform/terminal.ts";

export async function sendAlert(session: Session): Promise<string> {
  const { lab, lines, ingress } = session;
  const [node] = WORKERS;
  lines.action(`Node ${node} stops being Ready. POST /alerts: KubeNodeNotReady, node=${node}.`);
  await lab.kubelets?.setReady(node, false);
  const flags = { ...ingress, node, cluster: CLUSTER, namespace: NAMESPACE };
  await alert("KubeNodeNotReady", flags, silent(session));
  // The ingress's short timeout only served to start the reboot early. KubeVirt's backoff alone can exceed it.
  const { metadata } = await untilRequest(session, node, ["Running", "Succeeded"]);
  await lab.client.management.mergePatch(remediationRequests, metadata, {
    spec: { stepTimeoutSeconds: 300 },
  });
  const { steps = [] } = (await untilRequest(session, node, ["Succeeded"])).status ?? {};
  return `${node} is Ready again after ${steps.map(({ name }) => name).join(", ")}.`;
}

export async function injectEvent(session: Session): Promise<string> {
  const [, name] = WORKERS;
  session.lines.action(`capfn emit node.unhealthy --for machine/${name} -n ${NAMESPACE}`);
  const flags = {
    kubeconfig: session.lab.management.kubeconfigPath,
    for: { kind: machines.kind, namespace: NAMESPACE, name },
    data: {},
    timeoutSeconds: 60,
  };
  await emit("node.unhealthy", flags, silent(session));
  const { steps = [] } = (await untilRequest(session, name, ["Succeeded"])).status ?? {};
  return `An event is only a hint. The function found ${name} healthy and took ${steps.length} steps.`;
}

/** Resolves to the machine's RemediationRequest once it is in one of these phases. */
async function untilRequest(
  session: Session,
  machine: string,
  phases: readonly RemediationPhase[],
): Promise<RemediationRequest> {
  let found: unknown;
  await session.until(`the RemediationRequest for ${machine} is ${phases.join(" or ")}`, async () => {
    for await (const object of session.lab.client.management.list(remediationRequests)) {
      const { target, phase = "Pending" } = remediationRequestSchema.parse(object).status ?? {};
      if (target?.machine === machine && phases.includes(phase)) found = object;
    }
    return found !== undefined;
  });
  return remediationRequestSchema.parse(found);
}

/** Standard output is reserved for `--json`. */
function silent({ terminal }: Session): Terminal {
  return { ...terminal, print: () => undefined };
}
