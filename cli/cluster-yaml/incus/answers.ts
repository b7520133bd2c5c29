import * as z from "zod";
import { text, whole } from "#cli/cluster-yaml/answers.ts";
import { flagOf } from "#cli/cluster-yaml/flags.ts";
import { isIp, isIpv4Cidr, isLabel, isSubdomain, isWhole, listed } from "#cli/cluster-yaml/forms.ts";
import {
  INCUS_KUBERNETES_VERSION,
  incusFlags,
  incusSwitches,
  sharedKeys,
} from "#cli/cluster-yaml/incus/flags.ts";
import type { Answers } from "#cli/cluster-yaml/options.ts";

/** Longest name of a cluster: that of its load balancer's instance has 63 characters at most, and 15 more. */
const LONGEST_NAME = 48;

/** `kube-vip=10.0.42.1` as the ClusterClass takes it; undefined when it is none. */
export function loadBalancerOf(
  given: string,
): Readonly<Record<string, Readonly<Record<string, string>>>> | undefined {
  const [kind = "", where] = given.split("=");
  if (where === undefined) return kind === "lxc" || kind === "oci" ? { [kind]: {} } : undefined;
  // An alias on the server. An address is a mistake, as the instance gets its own; so is a prefix such as `capi:`.
  if (kind === "lxc") return /^[^\s:]+$/.test(where) && !isIp(where) ? { lxc: { image: where } } : undefined;
  if (kind === "ovn") {
    const [host = "", networkName, ...more] = listed(where);
    return isIp(host) && networkName !== undefined && more.length === 0
      ? { ovn: { host, networkName } }
      : undefined;
  }
  const isKnown = kind === "kube-vip" || kind === "external";
  return isKnown && (isIp(where) || isSubdomain(where)) ? { [kind]: { host: where } } : undefined;
}

const schema = z.object({
  name: text(
    "name",
    `a name of lower-case letters, digits and dashes that begins with a letter, at most ${LONGEST_NAME} characters`,
    (given) => given.length <= LONGEST_NAME && isLabel(given) && /^[a-z]/.test(given),
  ),
  namespace: text("namespace", "a name of lower-case letters, digits and dashes", isLabel).optional(),
  cpReplicas: text(
    "cpReplicas",
    "an odd number: an even one tolerates no more failures of etcd members",
    (given) => isWhole(1)(given) && Number(given) % 2 === 1,
  ).transform(Number),
  workerReplicas: whole("workerReplicas", 0),
  k8sVersion: text("k8sVersion", `a version such as ${INCUS_KUBERNETES_VERSION}`, (given) =>
    /^v\d+\.\d+\.\d+$/.test(given),
  ).default(INCUS_KUBERNETES_VERSION),
  image: text("image", "an image, e.g. capi:kubeadm/VERSION/debian").default(""),
  cni: text("cni", "flannel or none", (given) => given === "flannel" || given === "none").default("flannel"),
  podCidr: text("podCidr", "a block such as 10.244.0.0/16", isIpv4Cidr).default("10.244.0.0/16"),
  servicesCidr: text("servicesCidr", "a block such as 10.96.0.0/12", isIpv4Cidr).default("10.96.0.0/12"),
  identitySecret: text(
    "identitySecret",
    "the name of the Secret that says how LXD or Incus is reached",
    isSubdomain,
  ),
  flavor: text("flavor", "a size such as c2-m4", (given) => /^[\w.-]+$/.test(given)).default("c2-m4"),
  loadBalancer: text(
    "loadBalancer",
    "lxc, lxc=<alias of an image on the server>, oci, kube-vip=<address>, ovn=<address>,<network> or external=<address>",
    (given) => loadBalancerOf(given) !== undefined,
  )
    .transform((given) => loadBalancerOf(given) ?? {})
    .default({ lxc: {} }),
  profiles: text("profiles", "names with commas between them", (given) => listed(given).length > 0)
    .transform(listed)
    .default(["default"]),
  privileged: z.boolean().default(false),
});

/** Everything that is asked about a cluster on LXD or Incus, checked. */
export type IncusOptions = Omit<z.infer<typeof schema>, "namespace"> & { readonly namespace: string };

export type IncusAnswersRead =
  | { readonly options: IncusOptions; readonly problems: readonly [] }
  | { readonly options: undefined; readonly problems: readonly string[] };

/** Of these the defaults are those of Harvester's clusters as well. */
const commonDefaults: ReadonlySet<string> = new Set(["cpReplicas", "workerReplicas"]);

/**
 * Checks all answers. A problem names the flag, what was given, and the mend; none hides another.
 *
 * @param given keys of the flags that a person gave; the others have defaults that are Harvester's
 */
export function readIncusAnswers(answers: Answers, given: ReadonlySet<string>): IncusAnswersRead {
  const own = new Set([...sharedKeys, ...[...incusFlags, ...incusSwitches].map(({ key }) => key)]);
  const strange = [...given]
    .filter((key) => !own.has(key))
    .map((key) => `${flagOf(key)} says nothing with --on incus; leave it out`);
  const asked = Object.entries(answers).filter(([key]) => given.has(key) || commonDefaults.has(key));
  const parsed = schema.safeParse(Object.fromEntries(asked));
  const problems = [...(parsed.error?.issues.map(({ message }) => message) ?? []), ...strange];
  if (!parsed.success || problems.length > 0) return { options: undefined, problems };
  return { options: { ...parsed.data, namespace: parsed.data.namespace ?? parsed.data.name }, problems: [] };
}
