/** What capfn can make machines on. `incus` is LXD too. */
export const hypervisors = ["harvester", "incus"] as const;

export type Hypervisor = (typeof hypervisors)[number];

/** Kinds of others that only functions for Harvester use: claims of addresses, and the manifests of its cloud provider. */
const USED_FOR_HARVESTER = /^(ipaddressclaims|ipaddresses|configmaps)(\/|$)/;

/** The hypervisor a kind is about, by its plural; undefined for what is about machines wherever they run. */
export function hypervisorOf(plural: string): Hypervisor | undefined {
  if (plural.startsWith("harvester") || USED_FOR_HARVESTER.test(plural)) return "harvester";
  return plural.startsWith("lxc") ? "incus" : undefined;
}
