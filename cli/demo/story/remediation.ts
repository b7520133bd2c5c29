import { remediationRequestSchema } from "#api/remediation-request.ts";
import type { RemediationStatus } from "#api/remediation.ts";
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
  const { steps = [] } = await untilRemediated(session, node);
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
  const { steps = [] } = await untilRemediated(session, name);
  return `An event is only a hint. The function found ${name} healthy and took ${steps.length} steps.`;
}

/** Resolves to the status of the machine's RemediationRequest once it has succeeded. */
async function untilRemediated(session: Session, machine: string): Promise<RemediationStatus> {
  let found: RemediationStatus = {};
  await session.until(`the RemediationRequest for ${machine} has succeeded`, async () => {
    for await (const object of session.lab.client.management.list(remediationRequests)) {
      const { status } = remediationRequestSchema.parse(object);
      if (status?.target?.machine === machine) found = status;
    }
    return found.phase === "Succeeded";
  });
  return found;
}

/** Standard output is reserved for `--json`. */
function silent({ terminal }: Session): Terminal {
  return { ...terminal, print: () => undefined };
}
