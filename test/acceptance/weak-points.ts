/** A weak point of CAPN, the Go provider for LXD and Incus. Its number is its place in the list, from I1. */
interface WeakPoint {
  readonly what: string;
  /** Acceptance checks whose tests fail if capfn has it. */
  readonly checks: readonly number[];
  /** What remains of it, and why. */
  readonly left?: string;
}

const OPT_IN = "It must be switched on, as in CAPN.";

export const weakPoints: readonly WeakPoint[] = [
  { what: "The endpoint is whichever address came first, and haproxy binds IPv4 only.", checks: [224, 225] },
  { what: "An interrupted creation loses its files.", checks: [252] },
  { what: "A lost load balancer comes back empty, at another address.", checks: [227, 314] },
  { what: "Instances are taken, stopped and deleted by name alone.", checks: [233, 261, 266] },
  { what: "A short fault of the image server is final.", checks: [247] },
  { what: "The default class replaces all machines when their host is down.", checks: [289] },
  { what: "Deletion gets stuck when the Secret, the server or the owner is gone.", checks: [267, 299] },
  {
    what: "A stopped instance counts as provisioned.",
    checks: [259],
    left: "capfn reports it. Only a remediation starts it, because a person may have stopped it on purpose.",
  },
  { what: "Changes on the server are seen after up to ten minutes.", checks: [217, 259, 260] },
  { what: "The machines behind the load balancer go stale.", checks: [236, 237] },
  {
    what: "One dead server stops all.",
    checks: [283],
    left: "The test has one dead server and one other cluster, without load.",
  },
  {
    what: "The load balancers `lxc` and `oci` are a single point of failure.",
    checks: [227, 228, 234],
    left: "They still are one instance, which capfn starts or replaces within seconds. The address for `kubeVIP` is still picked by hand.",
  },
  { what: "The API server is reachable only on the instances' network.", checks: [225, 296, 314] },
  { what: "haproxy has an admin page without a password.", checks: [231] },
  {
    what: "The health check of haproxy needs anonymous access.",
    checks: [230],
    left: `The mend is \`disableHealthzCheck\`. ${OPT_IN}`,
  },
  {
    what: "The providerID depends on the bootstrap template.",
    checks: [256, 257],
    left: `The mend is \`cloudProviderNodePatch\`. ${OPT_IN}`,
  },
  {
    what: "There are few images, and the management cluster needs a way to their server.",
    checks: [248, 302],
    left: "capfn publishes no images. Nothing tests `restricted.registries`, which needs LXD 6.10.",
  },
  {
    what: "Containers are privileged by default.",
    checks: [242],
    left: "Only `capfn generate` defaults to unprivileged. Classes, templates and LXCCluster keep CAPN's default, so that existing clusters do not change.",
  },
  {
    what: "Unprivileged nodes break with newer containerd or kernels.",
    checks: [287, 298, 305],
    left: "The end-to-end tests boot unprivileged nodes, but only with Debian 12's containerd and the host's kernel. The cause lies in images and kernels, which capfn does not supply.",
  },
  { what: "Errors are hard to see: no Events, and bad `devices` are accepted.", checks: [211, 263] },
  {
    what: "Reads are costly, and connections are never closed.",
    checks: [239, 240, 281],
    left: "Requests are counted for a few machines only; see checks 284 and 285.",
  },
  {
    what: "An upgrade from 0.8 to 0.9 needs a restart of all controllers, and `clusterctl delete --all` fails half way.",
    checks: [205, 271, 272, 303],
    left: "The tests take over objects of both releases. None runs CAPN's own upgrade, or `clusterctl delete --all`.",
  },
];
