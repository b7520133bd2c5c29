import { isGiven, list, text } from "#api/admission/cel.ts";
import type { AdmissionRule } from "#api/admission/rule.ts";
import { lxcClusterFinalizer } from "#api/names.ts";

const isDevice = "matches('^[^,=]+(,[^,=]+=[^,]*)+$')";

/** Kinds of load balancer whose address nobody finds out. */
const addressed = ["ovn", "kubeVIP", "external"];

/** Kinds of load balancer that run in an instance of their own. */
const inInstance = ["lxc", "oci"];

/** The load balancer's own instance is named after the cluster, with nine more characters; an instance's name has 63 at most. */
const LONGEST_NAME = 63 - "-00000-lb".length;

/** From the finalizer on, unless the server has refused it. A status that a move took away changes nothing. */
const mayHaveBalancer = `('${lxcClusterFinalizer}' in ${list("oldObject.metadata.finalizers")} && !${list("oldObject.status.conditions")}.exists(c, c.type == 'LoadBalancerAvailable' && c.status == 'False'))`;

/** What the kinds for LXD and Incus must keep. Which load balancers and types of instance there are, their schemas say. */
export const lxcRules: readonly AdmissionRule[] = [
  {
    name: "endpointHost",
    kinds: ["LXCCluster"],
    field: "controlPlaneEndpoint.host",
    judges: "value",
    holds: `${text("spec.controlPlaneEndpoint.host")} != '' || !(${addressed.map((kind) => isGiven(`spec.loadBalancer.${kind}`)).join(" || ")})`,
    problem: `is missing, and with loadBalancer.{{spec.loadBalancer.map(kind, kind)[0]}} nobody finds it out`,
    mend: "give the address at which the API server is to be reached",
  },
  {
    name: "identityKept",
    kinds: ["LXCCluster"],
    field: "secretRef",
    judges: "change",
    holds: `${text("old.secretRef.name")} == '' || ${text("old.secretRef.name")} == ${text("spec.secretRef.name")} || !('${lxcClusterFinalizer}' in ${list("oldObject.metadata.finalizers")})`,
    problem: "leads to the server that has the cluster's instances, and cannot be changed",
    mend: "put the new identity into the same Secret",
  },
  {
    name: "ovnKept",
    kinds: ["LXCCluster"],
    field: "loadBalancer.ovn",
    judges: "change",
    holds: `${text("old.loadBalancer.ovn.networkName")} == '' || !${mayHaveBalancer} || (${["loadBalancer.ovn.networkName", "controlPlaneEndpoint.host"].map((path) => `${text(`old.${path}`)} == ${text(`spec.${path}`)}`).join(" && ")})`,
    problem:
      "and controlPlaneEndpoint.host say where the load balancer is, and cannot be changed once it exists",
    mend: "create a new cluster",
  },
  {
    name: "instanceKept",
    kinds: ["LXCCluster"],
    field: "loadBalancer",
    judges: "change",
    holds: `!${mayHaveBalancer} || !(${inInstance.map((kind) => `${isGiven(`old.loadBalancer.${kind}`)} && !${isGiven(`spec.loadBalancer.${kind}`)}`).join(" || ")})`,
    problem: "runs in an instance, and cannot change its kind once that exists",
    mend: "keep the kind, or create a new cluster",
  },
  {
    name: "balancerName",
    kinds: ["LXCCluster"],
    field: "",
    judges: "name",
    holds: `(size(value) <= ${LONGEST_NAME} && !value.contains('.')) || !(${inInstance.map((kind) => isGiven(`spec.loadBalancer.${kind}`)).join(" || ")})`,
    problem: "cannot be part of the name of the load balancer's instance",
    mend: `take one of at most ${LONGEST_NAME} characters, without a dot`,
  },
  {
    name: "deviceForm",
    kinds: ["LXCMachine", "LXCMachineTemplate"],
    field: "devices[]",
    judges: "entries",
    holds: `item.${isDevice}`,
    problem: `"{{spec.devices.filter(item, !item.${isDevice})[0]}}" is not of the form <device>,<key>=<value>,...`,
    mend: "write it like eth0,type=nic,network=my-network",
  },
];
