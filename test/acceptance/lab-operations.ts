import type { RunbookRow } from "#test/acceptance/runbooks.ts";

const LXD = "tasks/lxd-and-incus.md";
const KUBECONFIG = `${LXD}#write-a-cluster`;
const CHECK = `${LXD}#check-before-an-upgrade`;
const SELF_HOSTED = "runbooks/self-hosted-cluster.md";
const SNAPSHOTS = "tasks/etcd-snapshots.md";

/** What the guide of the LXD lab has a person do: number and operation, page, functions that do it, what is left and to whom. */
const operations: readonly (readonly [string, string, readonly string[], string])[] = [
  [
    "1. Write the management kubeconfig",
    KUBECONFIG,
    [],
    "`capfn kubeconfig`, with `--server` for a published address",
  ],
  ["2. Write a workload kubeconfig", KUBECONFIG, [], "`capfn kubeconfig`; it says when the credentials end"],
  ["3. Inspect clusters and providers", "tasks/stuck-machine.md", [], "`capfn status`, `capfn check`"],
  [
    "4. Add a workload cluster",
    KUBECONFIG,
    ["balancer-provision", "instance-create"],
    "`capfn generate --on incus`; applying it",
  ],
  [
    "5. Give each cluster its own ClusterClass",
    "tasks/cluster-class.md",
    [],
    "a habit of one chart; nothing needs it",
  ],
  [
    "6. Find collisions between clusters",
    LXD,
    ["balancer-provision", "api-publish"],
    "ranges of MetalLB, which live in the workload clusters",
  ],
  [
    "7. Copy the identity Secret to a namespace",
    LXD,
    ["identity-fanout"],
    "saying who may use it; `capfn check` says when it is missing",
  ],
  [
    "8. Destroy a workload cluster",
    "tasks/deleting.md",
    ["instance-delete", "infrastructure-delete"],
    "`kubectl delete cluster`",
  ],
  ["9. Destroy the lab's VM", LXD, [], "the VM; `capfn.dev/abandon-external` gives up what was on it"],
  ["10. Start over locally", LXD, [], "files of the lab; capfn keeps none"],
  ["11. Reset everything", LXD, [], "the order of operations 8 and 9"],
  ["12. Destroy the self-hosted cluster", SELF_HOSTED, [], "`capfn remove-self-hosted`"],
  ["13. Clean up local files", LXD, [], "files of the lab; capfn keeps none"],
  [
    "14. Upgrade Kubernetes",
    "runbooks/image-missing.md",
    ["instance-create"],
    "the new version; Cluster API replaces the machines, `capfn check --k8s-version` looks for the image first",
  ],
  [
    "15. Upgrade the provider",
    "install.md",
    [],
    "`helm upgrade` or `clusterctl upgrade`; no machine is replaced",
  ],
  ["16. Upgrade charts", "runbooks/object-refused.md", [], "the lab's charts"],
  ["17. Verify pinned versions", "releasing.md", [], "the lab's pins"],
  [
    "18. Rotate the identity certificate",
    "runbooks/certificate-expires.md",
    ["identity-rotate"],
    "marking the Secret once",
  ],
  ["19. Audit the trust store", CHECK, [], "`capfn check`, with an identity that may see the trust store"],
  ["20. Decide what to back up", "tasks/backup.md", [], "`capfn backup`, and a place for it"],
  ["21. Export instances", "tasks/backup.md", [], "LXD's own exports; they do not restore Kubernetes"],
  ["22. Back up the state of Kubernetes", SNAPSHOTS, ["etcd-snapshot"], "restoring; backups of volumes"],
  [
    "23. Check the management cluster",
    "runbooks/nothing-reconciled.md",
    ["cluster-connect"],
    "`capfn check` names controllers that do not run",
  ],
  [
    "24. Check a workload cluster",
    "runbooks/node-not-ready.md",
    ["node-remediate"],
    "`capfn check <cluster>` names Nodes that are not Ready; network plugin and workloads",
  ],
  [
    "25. Probe an external address",
    "runbooks/load-balancer-unreachable.md",
    [],
    "`curl` from outside: a pod inside proves nothing",
  ],
  [
    "26. Compare instances with machines",
    "runbooks/instance-lost.md",
    ["instance-observe", "inventory-audit"],
    "deleting instances without a machine",
  ],
  ["27. List Helm releases", "install.md", [], "`helm list`"],
  [
    "28. Recover when a field is immutable",
    "runbooks/object-refused.md",
    [],
    "a new template under a new name; forcing it is never right",
  ],
  [
    "29. Delete old classes and templates",
    "tasks/cluster-class.md",
    [],
    "whoever applied them; capfn deletes none",
  ],
  [
    "30. Move clusters to the new management cluster",
    "tasks/moving.md",
    [],
    "`clusterctl move`; no instance is touched",
  ],
  ["31. Remove the bootstrap cluster", "tasks/moving.md", [], "one command, after the move"],
  ["32. Publish the API server", LXD, ["api-publish"], "an annotation with the port"],
];

export const labOperations: readonly RunbookRow[] = operations.map(([row, page, functions, left]) => ({
  guide: "LXD lab",
  row,
  page,
  functions,
  left,
}));
