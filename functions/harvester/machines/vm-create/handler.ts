import { machineReasons } from "#api/condition-names.ts";
import type { Deps, StepClient } from "#functions/contract/deps.ts";
import {
  appearance,
  done,
  failed,
  refused,
  requeueAfter,
  waitFor,
  type Outcome,
} from "#functions/contract/outcome.ts";
import { ensureFinalizer } from "#functions/harvester/machine-lifecycle.ts";
import { onHarvester } from "#functions/harvester/machine-scope.ts";
import { isOurs, ownedBy } from "#functions/harvester/ownership.ts";
import { readBootstrapData } from "#functions/harvester/machines/vm-create/bootstrap-data.ts";
import { clearAfterNamesake } from "#functions/harvester/machines/vm-create/former-namesake.ts";
import { ensureCloudInitSecret } from "#functions/harvester/machines/vm-create/cloud-init-secret.ts";
import { userDataOf } from "#functions/harvester/machines/vm-create/cloud-init/user-data.ts";
import { manifestsOf, type Manifests } from "#functions/harvester/machines/vm-create/manifests.ts";
import { LOOK_AGAIN, nameTaken } from "#functions/harvester/machines/vm-create/name-taken.ts";
import { planOf, type CreateView, type Plan } from "#functions/harvester/machines/vm-create/plan.ts";
import { problemsOf } from "#functions/harvester/machines/vm-create/problems.ts";
import { fullNetworkName } from "#functions/harvester/vm-network.ts";
import {
  missingBootstrapData,
  missingOnHarvester,
  type MissingIngredient,
} from "#functions/harvester/machines/vm-ingredients.ts";
import { isKubeError } from "#platform/kube/errors.ts";
import { harvesterMachines, secrets, virtualMachines } from "#platform/kube/resources.ts";
import { whyDenied } from "#platform/kube/why-denied.ts";

/** Longest wait for something to appear before the step looks again by itself, ms. */
const INGREDIENT_WAIT_MS = 10 * 60_000;
/** The same for the news of a VM that is there already. */
const OWN_VM_WAIT_MS = 60_000;

/**
 * Makes the machine's cloud-init Secret and its VM. Both have names that follow from the machine and labels that name it, so an attempt that
 * was cut short is simply repeated; what another owner has under these names is left alone.
 */
export async function createVm(view: CreateView, deps: Deps): Promise<Outcome> {
  const plan = planOf(view);
  if (plan === undefined) return done();
  const { own, harvesterCluster } = plan;
  const problems = problemsOf(plan);
  if (problems.length > 0) return unusable(deps, problems.join("; "));
  if (view.related.vm !== undefined) {
    const { meta, metadata } = view.related.vm;
    return isOurs(view.related.vm, own)
      ? done()
      : nameTaken(deps, plan, "VirtualMachine", { ...meta, labels: metadata.labels });
  }
  const missing = missingOnHarvester(view);
  if (missing.length > 0) return waiting(plan, deps, missing);

  // Read also when the index does not show it yet: its watch may be slower than that of the Machine which names it.
  const bootstrapSecret = await deps.management.get(secrets, plan.bootstrap);
  if (bootstrapSecret === undefined) {
    return waiting(plan, deps, [missingBootstrapData(plan.bootstrap, view.related.bootstrap)]);
  }
  const where = `bootstrap data Secret ${plan.bootstrap.namespace ?? ""}/${plan.bootstrap.name}`;
  const bootstrap = readBootstrapData(bootstrapSecret);
  if (bootstrap === undefined)
    return unusable(deps, `the ${where} has no key value; its bootstrap provider must write it`);
  const userData = userDataOf(bootstrap, {
    publicKey: view.related.keyPair?.spec.publicKey ?? "",
    dhcpInterfaces: plan.statics.length === 0 ? own.spec.networks.length : 0,
  });
  if ("problem" in userData) {
    return unusable(
      deps,
      `the ${where}, key value, cannot be used: ${userData.problem}; correct what the bootstrap provider writes`,
    );
  }

  await ensureFinalizer(deps, own);
  const harvester = await deps.harvester(harvesterCluster.spec.identitySecret);
  try {
    const { targetNamespace } = harvesterCluster.spec;
    const networks = await Promise.all(
      own.spec.networks.map((name) => fullNetworkName(harvester, name, targetNamespace)),
    );
    const manifests = manifestsOf({ ...plan, networks }, view.related.images, userData.userData);
    return await write(harvester, deps, plan, manifests);
  } catch (error) {
    deps.count("caphv_machine_create_errors_total");
    if (isKubeError(error, "invalid") && error.detail !== "refused") {
      const why = error.said === undefined ? "" : `: ${error.said}`;
      return failed(
        machineReasons.VMProvisioningFailed,
        `Harvester refuses the VM or its cloud-init Secret as invalid${why}; correct spec, or fix it on Harvester ${LOOK_AGAIN}`,
      );
    }
    const denied = whyDenied(error);
    if (denied === undefined) throw error;
    return refused(machineReasons.VMProvisioningFailed, `no VM is made: ${denied.message}`);
  }
}

async function write(
  harvester: StepClient,
  deps: Deps,
  plan: Plan,
  { secret, vm }: Manifests,
): Promise<Outcome> {
  const { own } = plan;
  if ((await ensureCloudInitSecret(harvester, own, secret)) === "foreign") {
    const found = await harvester.get(secrets, secret.metadata);
    if (found !== undefined && (await clearAfterNamesake(harvester, plan, found)))
      return requeueAfter(0, "what an earlier machine of this name had left is deleted");
    return nameTaken(deps, plan, "Secret", { ...secret.metadata, labels: found?.metadata.labels });
  }
  try {
    await harvester.create(virtualMachines, vm);
  } catch (error) {
    if (!isKubeError(error, "alreadyExists")) throw error;
    const found = await harvester.get(virtualMachines, vm.metadata);
    if (found === undefined) throw error;
    if (!isOurs(ownedBy(found), own)) return nameTaken(deps, plan, "VirtualMachine", found.metadata);
    const at = onHarvester(own, plan.harvesterCluster);
    const reason = "an earlier attempt created the VM";
    return at === undefined
      ? done()
      : waitFor([appearance(virtualMachines, at)], { timeoutMs: OWN_VM_WAIT_MS, reason });
  }
  deps.count("caphv_machine_create_total");
  deps.announce(
    { type: harvesterMachines, meta: own.meta },
    {
      type: "Normal",
      reason: "VMCreated",
      interim: true,
      message: `created VirtualMachine ${vm.metadata.namespace ?? ""}/${vm.metadata.name} on Harvester`,
    },
  );
  return done();
}

function unusable(deps: Deps, message: string): Outcome {
  deps.count("caphv_machine_create_errors_total");
  return failed(machineReasons.VMProvisioningFailed, message);
}

function waiting({ own }: Plan, deps: Deps, missing: readonly MissingIngredient[]): Outcome {
  const reason = machineReasons.VMProvisioningFailed;
  const message = missing.map((ingredient) => ingredient.message).join("; ");
  deps.announce({ type: harvesterMachines, meta: own.meta }, { type: "Warning", reason, message });
  const targets = missing.map(({ target }) => target);
  return waitFor(targets, { timeoutMs: INGREDIENT_WAIT_MS, reason: `${reason}: ${message}` });
}
