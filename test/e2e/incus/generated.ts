import { execFile } from "node:child_process";
import { mkdtemp, symlink } from "node:fs/promises";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";
import { identitySecret, projectWithIdentity } from "#lab/incus/lxd-identity.ts";
import { clusters, secrets } from "#platform/kube/resources.ts";
import { clusterProgram } from "#test/e2e/cluster/programs.ts";
import { untilAvailable } from "#test/e2e/contract/machines.ts";
import { NAMESPACE } from "#test/e2e/contract/names.ts";
import { BOOTS_MS, type OnIncus } from "#test/e2e/incus/stage.ts";
import type { Scenario } from "#test/e2e/scenario.ts";
import { claim, until } from "#test/e2e/until.ts";
import { capfnEntry } from "#test/support/command-line.ts";

/** Of the cluster, its project and its identity Secret. */
const NAME = "generated";

/** As docs/tasks/lxd-and-incus.md sets a project up. */
const PROJECT = {
  "features.images": "false",
  "features.profiles": "true",
  restricted: "true",
  "restricted.containers.nesting": "allow",
  "restricted.containers.lowlevel": "allow",
  "restricted.devices.disk": "allow",
};

/** No image can be fetched here: the server has its own, and that of the machines brings a network for Pods. */
const FLAGS = `--on incus --apply --name ${NAME} --namespace ${NAMESPACE} --identity-secret ${NAME} --cp-replicas 1 --worker-replicas 1 --load-balancer lxc=haproxy --cni none`;

export const generated: Scenario<OnIncus> = {
  name: "generated",
  summary: "the cluster that capfn generate applies comes up, and goes without leaving an instance",
  order: "alone",
  play: async (stage) => {
    const { server, management, image } = stage;
    const { client } = management;
    const at = { namespace: NAMESPACE, name: NAME };
    await client.create(secrets, identitySecret(await projectWithIdentity(server, NAME), at));
    await server.call("PUT", `/projects/${NAME}`, { config: PROJECT });
    await capfn(stage, [
      "generate",
      ...FLAGS.split(" "),
      "--k8s-version",
      image.version,
      "--image",
      image.alias,
    ]);
    const machines = await untilAvailable(client, { name: NAME, controlPlanes: 1, workers: 1 }, BOOTS_MS);

    const cluster = await client.get(clusters, at);
    await client.delete(clusters, at, { uid: cluster?.metadata.uid ?? "", propagation: "Background" });
    await until("the Cluster is gone", async () => (await client.get(clusters, at)) === undefined, 240_000);
    const left = JSON.stringify(await server.call("GET", `/instances?project=${NAME}`));
    claim(`nothing is left, but there is: ${left}`, left === "[]");
    return `${machines.length} machines of the ClusterClass were ready, unprivileged, and are gone`;
  },
};

/** As a person who has kubectl. Throws, with what the command said, unless it ends well. */
async function capfn({ host, management: { plane } }: OnIncus, args: readonly string[]): Promise<void> {
  const home = await mkdtemp(join(plane.directory, "desk-"));
  await symlink(await clusterProgram(host, "kubectl"), join(home, "kubectl"));
  const path = [home, host.environment.get("PATH") ?? ""].join(delimiter);
  const env = { HOME: home, PATH: path, KUBECONFIG: plane.kubeconfigPath };
  await promisify(execFile)(process.execPath, [capfnEntry(), ...args], { env });
}
