import { builtBinary, findBinary, type BinaryName } from "#lab/control-plane/assets.ts";
import { condaKubernetes, condaVersions } from "#lab/control-plane/conda-kubernetes.ts";
import { kubectlProgram } from "#lab/control-plane/node-programs.ts";
import { lxdLabHere } from "#lab/incus/lxd-packages.ts";
import { machineImage } from "#lab/incus/machine-image.ts";
import { machineSystem } from "#lab/incus/machine-system.ts";
import { testHost } from "#test/support/control-planes.ts";
import { deployTool } from "#test/support/deploy-tools.ts";
import { natsServerProgram } from "#test/support/nats-server.ts";
import { s3ServerProgram } from "#test/support/s3-server.ts";

const host = testHost();

async function binaries(...names: readonly BinaryName[]): Promise<void> {
  for (const name of names) await findBinary(host, name);
}

/** Whether machines can run here; if so, their Debian is at hand. */
async function system(): Promise<boolean> {
  if ("missing" in (await lxdLabHere())) return false;
  await machineSystem(host);
  return true;
}

async function images(): Promise<void> {
  await machineImage(host);
  const older = await condaKubernetes(host, condaVersions.older);
  if ("programs" in older) await machineImage(host, older);
}

/** These share Kubernetes' client with Cluster API, and so does CoreDNS in the images. */
async function clusterApiAndTools(hasMachines: boolean): Promise<void> {
  await binaries("cluster-api-core", "kubeadm-bootstrap", "kubeadm-control-plane");
  await binaries("docker-infrastructure", "clusterctl");
  if (hasMachines) await images();
  for (const name of ["helm", "helm-3", "helm-unittest"] as const) await deployTool(name);
}

async function others(): Promise<void> {
  await binaries("kube-apiserver", "kube-controller-manager");
  await kubectlProgram(host);
  await binaries("harvester-machines", "virt-api", "virt-controller", "harvester-load-balancer");
  await s3ServerProgram();
  await natsServerProgram();
  await deployTool("kubeconform");
}

/**
 * Builds what the integration tests start, and keeps it in the cache. A test that needs a program would build it, too, but then other tests run into their time limits.
 * Two rows keep the processors busy while one downloads or links. Programs that share packages stand in one row, and etcd compiles Go's own for both.
 */
const [hasMachines] = await Promise.all([system(), builtBinary(host, "etcd")]);
await Promise.all([clusterApiAndTools(hasMachines), others()]);
