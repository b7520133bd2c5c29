import { expect, test } from "vitest";
import { machineConditions, machineReasons } from "#api/condition-names.ts";
import { renderKubeconfig } from "#lab/control-plane/kubeconfig.ts";
import type { KubeObject, NewObject, ResourceType } from "#platform/kube/resource.ts";
import { secrets, serviceAccounts, virtualMachines } from "#platform/kube/resources.ts";
import { eyes } from "#test/support/cluster-eyes.ts";
import { condition, expectSound, faultStage } from "#test/support/fault-stage.ts";
import * as manifests from "#test/chaos/manifests.ts";
import type { Play } from "#test/chaos/trial.ts";
import { accountToken } from "#test/support/account-token.ts";
import { connectionTo, sharedHarvester } from "#test/support/control-planes.ts";
import { operatorFor } from "#test/support/later-operator.ts";
import { startRefusingWebhook } from "#test/support/refusing-webhook.ts";

const stage = faultStage();
const LONG = { timeout: 360_000 };
const { VMProvisioningReady, VMRunning } = machineConditions;

const ofKind = (group: string, version: string, kind: string, namespaced = true): ResourceType => ({
  group,
  version,
  kind,
  plural: kind.toLowerCase().replace(/y$/, "ie") + "s",
  namespaced,
});

/** Makes these on Harvester; they are gone at the end. */
async function onHarvester(
  { actor }: Play,
  objects: readonly [ResourceType, NewObject][],
): Promise<AsyncDisposable> {
  const { H } = actor.theatre.clients;
  const made: [ResourceType, KubeObject][] = [];
  for (const [type, object] of objects) made.push([type, await H.create(type, object)]);
  return {
    [Symbol.asyncDispose]: async () => {
      for (const [type, { metadata }] of made) await H.delete(type, metadata, { uid: metadata.uid });
    },
  };
}

test(
  "machines that Harvester's webhook refuses say why, a sound one beside them is made, and they too once the quota is raised",
  LONG,
  async () => {
    await using play = stage.open();
    const { actor, lives, names } = play;
    const message = "storage insufficient resources due to resource quota";
    await actor.prepare([]);
    await lives.start();
    {
      await using _quota = await startRefusingWebhook(actor.theatre.clients.H, names.target, {
        message,
        isRefused: (name) => name.includes("full") || name.endsWith("-other-try"),
      });
      await expect.poll(() => refusal(play)).toContain(message);
      await Promise.all([actor.createMachine("full-1"), actor.createMachine("full-2")]);
      for (const name of ["full-1", "full-2"]) {
        await condition(play, name, VMProvisioningReady, {
          status: "False",
          reason: machineReasons.VMProvisioningFailed,
          message: new RegExp(`Harvester refuses it: ${message}$`),
        });
      }
      await actor.createMachine("sound");
      await actor.provisioned("sound");
      await actor.deleteMachine("sound");
      await actor.gone("sound");
    }
    await actor.provisioned("full-1", "full-2");
    expectSound(play);
  },
);

test(
  "a machine over an ordinary ResourceQuota, or against a policy, says so and is made when it may",
  LONG,
  async () => {
    await using play = stage.open();
    const { actor, lives, names } = play;
    await actor.prepare([]);
    await lives.start();
    const counted = { "count/virtualmachines.kubevirt.io": "0" };
    const quota = {
      apiVersion: "v1",
      kind: "ResourceQuota",
      metadata: { name: "team", namespace: names.target },
      spec: { hard: counted },
    };
    const resourceQuotas = ofKind("", "v1", "ResourceQuota");
    {
      await using _quota = await onHarvester(play, [[resourceQuotas, quota]]);
      const status = { hard: counted, used: counted };
      const { H } = actor.theatre.clients;
      await H.mergePatch(resourceQuotas, quota.metadata, { status }, { subresource: "status" });
      await expect.poll(() => refusal(play)).toContain("exceeded quota");
      await actor.createMachine("m1");
      await condition(play, "m1", VMProvisioningReady, {
        status: "False",
        message: /Harvester refuses it: exceeded quota: team$/,
      });
    }
    await actor.provisioned("m1");
    const name = `refusing-${names.target}`;
    const policy = {
      apiVersion: "admissionregistration.k8s.io/v1",
      kind: "ValidatingAdmissionPolicy",
      metadata: { name },
      spec: {
        matchConstraints: {
          namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": names.target } },
          resourceRules: [
            {
              apiGroups: ["kubevirt.io"],
              apiVersions: ["*"],
              operations: ["CREATE"],
              resources: ["virtualmachines"],
            },
          ],
        },
        validations: [{ expression: "false", message: "no storage is left", reason: "Invalid" }],
      },
    };
    const binding = {
      ...policy,
      kind: "ValidatingAdmissionPolicyBinding",
      spec: { policyName: name, validationActions: ["Deny"] },
    };
    const admission = "admissionregistration.k8s.io";
    {
      await using _policy = await onHarvester(play, [
        [ofKind(admission, "v1", "ValidatingAdmissionPolicy", false), policy],
        [ofKind(admission, "v1", "ValidatingAdmissionPolicyBinding", false), binding],
      ]);
      await expect.poll(() => refusal(play), { timeout: 30_000 }).toContain("no storage is left");
      await actor.createMachine("m2");
      await condition(play, "m2", VMProvisioningReady, {
        status: "False",
        message: /Harvester refuses it: no storage is left$/,
      });
    }
    await actor.provisioned("m2");
    expectSound(play);
  },
);

/** What the API server says of a VM that is only tried; a policy or webhook is in force some moments after it was made. */
async function refusal({ actor, names }: Play): Promise<string> {
  const { H } = actor.theatre.clients;
  const metadata = { name: `${names.id}-other-try`, namespace: names.target };
  const template = { spec: { domain: { devices: {} }, networks: [], volumes: [] } };
  const spec = { runStrategy: "Halted", template };
  try {
    const made = await H.create(virtualMachines, {
      apiVersion: "kubevirt.io/v1",
      kind: "VirtualMachine",
      metadata,
      spec,
    });
    await H.delete(virtualMachines, metadata, { uid: made.metadata.uid });
    return "";
  } catch (error) {
    return String(error);
  }
}

test(
  "a VM that Harvester halts for want of quota says so and is started again; one that a person stops is not",
  LONG,
  async () => {
    await using play = stage.open();
    const { actor, lives, names } = play;
    const { H } = actor.theatre.clients;
    const at = { namespace: names.target, name: names.machine("m1") };
    const halt = (fieldManager: string, annotations: Record<string, string>) =>
      H.mergePatch(
        virtualMachines,
        at,
        { metadata: { annotations }, spec: { runStrategy: "Halted" } },
        { fieldManager },
      );
    const strategy = async () => {
      const found = await H.get(virtualMachines, at);
      return (found?.["spec"] as { runStrategy: string } | undefined)?.runStrategy;
    };
    await actor.prepare([]);
    await lives.start();
    await actor.createMachine("m1");
    await actor.provisioned("m1");
    const reason = "cpu insufficient resources due to resource quota";
    await halt("harvester", { "harvesterhci.io/insufficient-resource-quota": reason });
    await condition(play, "m1", VMRunning, {
      status: "False",
      message: new RegExp(
        `^Harvester has halted the VM: ${reason}; raise the quota of namespace ${names.target}`,
      ),
    });
    expect(await strategy()).toBe("Halted");
    await lives.stop();
    await using operator = await operatorFor(play, 6 * 60_000);
    await condition(play, "m1", VMRunning, { status: "True" });
    expect(await strategy()).toBe("Always");
    await halt("virt-api", {});
    await condition(play, "m1", VMRunning, { status: "False" });
    await expect.poll(() => operator.running.operator.hub.idle).toBe(true);
    expect(await strategy()).toBe("Halted");
  },
);

test(
  "an identity that may act in the target namespace alone is enough for a cluster without pools",
  LONG,
  async () => {
    await using play = stage.open();
    const { actor, lives, names } = play;
    const look = eyes(play);
    await actor.prepare([], { identity: false });
    const metadata = { name: "member", namespace: names.target };
    const rbac = "rbac.authorization.k8s.io";
    const roleRef = { apiGroup: rbac, kind: "Role", name: "member" };
    await using _member = await onHarvester(play, [
      [serviceAccounts, { apiVersion: "v1", kind: "ServiceAccount", metadata }],
      [
        ofKind(rbac, "v1", "Role"),
        {
          apiVersion: `${rbac}/v1`,
          kind: "Role",
          metadata,
          rules: [{ apiGroups: ["*"], resources: ["*"], verbs: ["*"] }],
        },
      ],
      [
        ofKind(rbac, "v1", "RoleBinding"),
        {
          apiVersion: `${rbac}/v1`,
          kind: "RoleBinding",
          metadata,
          roleRef,
          subjects: [{ kind: "ServiceAccount", ...metadata }],
        },
      ],
    ]);
    const { server, caPem } = sharedHarvester();
    const token = await accountToken({ clientConfig: connectionTo(sharedHarvester(), "admin") }, metadata);
    const kubeconfig = renderKubeconfig({ name: "harvester", server, caPem, user: "member", token });
    await actor.theatre.clients.M.create(
      secrets,
      manifests.kubeconfigSecret(names, "identity", "kubeconfig", kubeconfig),
    );
    await lives.start();
    await look.ready();
    await actor.createMachine("m1");
    await actor.provisioned("m1");
    await actor.deleteMachine("m1");
    await actor.gone("m1");
    await actor.deleteCluster();
    await actor.clusterGone();
    expectSound(play);
  },
);
