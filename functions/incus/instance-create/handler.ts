import { lxcMachineReasons } from "#api/lxc-condition-names.ts";
import type { Deps } from "#functions/contract/deps.ts";
import { done, failed, refused, requeueAfter, type Outcome } from "#functions/contract/outcome.ts";
import { firstFiles } from "#functions/incus/instance-create/first-files.ts";
import { instanceManifest, targetOf } from "#functions/incus/instance-create/manifest.ts";
import { planOf, problemsOf, type Plan } from "#functions/incus/instance-create/plan.ts";
import { ensureFinalizer } from "#functions/incus/machine-lifecycle.ts";
import type { LxcMachineInScope } from "#functions/incus/machine-scope.ts";
import { isOurs } from "#functions/incus/ownership.ts";
import { ensureCreated, isStillWanted } from "#functions/incus/unstarted-instance.ts";
import { readBootstrapValue } from "#platform/cluster-api/bootstrap-secret.ts";
import type { FirstFile, Instances, NewInstance } from "#platform/incus/instances.ts";
import { isKubeError } from "#platform/kube/errors.ts";
import { lxcMachines, secrets } from "#platform/kube/resources.ts";
import { whyDenied } from "#platform/kube/why-denied.ts";

/**
 * Makes the machine's instance, gives it its files and starts it, in this order: one that was never started is one whose making was cut short, and is
 * finished. What another owner has under the machine's name is left alone.
 */
export async function createInstance(view: LxcMachineInScope, deps: Deps): Promise<Outcome> {
  const plan = planOf(view);
  if (plan === undefined) return done();
  const { own, machine, identity } = plan;
  const { instance: seen } = view.related;
  const problems = problemsOf(plan);
  if (problems.length > 0) return aborted(problems.join("; "));
  if (seen !== undefined && !isOurs(seen, own)) return nameTaken(plan);
  const { namespace } = own.meta;
  const secret = await deps.management.get(secrets, {
    namespace,
    name: machine.spec.bootstrap.dataSecretName ?? "",
  });
  const userData = secret && readBootstrapValue(secret);
  if (userData === undefined)
    return aborted(
      `Secret ${machine.spec.bootstrap.dataSecretName ?? ""} has no bootstrap data under "value"`,
    );
  const instances = await deps.instances(identity);
  const manifest = instanceManifest(plan, userData, await instances.server());
  if (typeof manifest === "string") return aborted(manifest);
  await ensureFinalizer(deps, own);
  try {
    const files = firstFiles(plan, userData);
    return await make(instances, manifest, { plan, files, deps, exists: seen !== undefined });
  } catch (error) {
    const denied = isKubeError(error, "notFound") ? { message: error.said ?? "" } : whyDenied(error);
    if (denied === undefined) throw error;
    return refused(
      lxcMachineReasons.InstanceProvisioningFailed,
      `no instance is made${imageWords(manifest)}: ${denied.message}`,
    );
  }
}

/** Nothing tells when a server is through with an instance that somebody else asked for. */
const SOON_MS = 2_000;

async function make(
  instances: Instances,
  manifest: NewInstance,
  {
    plan,
    files,
    deps,
    exists,
  }: {
    readonly plan: Plan;
    readonly files: readonly FirstFile[];
    readonly deps: Deps;
    readonly exists: boolean;
  },
): Promise<Outcome> {
  const { own } = plan;
  const { name } = own.meta;
  const state = await ensureCreated(instances, {
    name,
    isSeen: exists,
    isOwn: (found) => isOurs(found, own),
    isWanted: () => isStillWanted(deps, { type: lxcMachines, meta: own.meta }, plan.cluster),
    create: () => instances.create(manifest, { target: targetOf(plan), start: files.length === 0 }),
  });
  if (state === "taken") return nameTaken(plan);
  if (state === "beingMade") return requeueAfter(SOON_MS, `instance ${name} is still being made`);
  if (state === "created") {
    if (files.length > 0) await instances.addFirstFiles(name, files);
    await instances.start(name);
  }
  deps.announce(
    { type: lxcMachines, meta: own.meta },
    { type: "Normal", reason: "InstanceCreated", message: `created and started instance ${name}` },
  );
  return done();
}

function nameTaken({ own }: Plan): Outcome {
  return failed(
    lxcMachineReasons.InstanceNameTaken,
    `instance ${own.meta.name} exists and belongs to somebody else; have the machine replaced by one of another name`,
  );
}

function aborted(message: string): Outcome {
  return failed(lxcMachineReasons.InstanceProvisioningAborted, message);
}

/** What it is made from, as the server knows it. */
function imageWords({ source }: NewInstance): string {
  const name = source["alias"] ?? source["fingerprint"];
  return name === undefined ? "" : ` from image ${name}`;
}
