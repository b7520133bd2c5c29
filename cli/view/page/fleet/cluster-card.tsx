import type { JSX } from "preact";
import type { ClusterItem, MachineItem } from "#cli/view/shown.ts";
import { useNow } from "#cli/view/page/clock.ts";
import { MachineTile } from "#cli/view/page/fleet/machine-tile.tsx";
import { memo } from "#cli/view/page/memo.ts";
import { CommandLine, Pill } from "#cli/view/page/parts/signs.tsx";
import { pathOf } from "#cli/view/page/route.ts";
import { age, count } from "#cli/view/page/words.ts";

interface ClusterCardProperties {
  readonly cluster: ClusterItem;
  readonly machines: readonly MachineItem[];
  /** The page is about this cluster, and has its name as its title. */
  readonly isAlone?: boolean;
}

export const hypervisorNames = { harvester: "Harvester", incus: "LXD or Incus" } as const;

/** One cluster: how it is, what blocks it, and its machines. */
export const ClusterCard = memo(
  ({ cluster, machines, isAlone = false }: ClusterCardProperties): JSX.Element => {
    const { id, name, namespace, state, hypervisor, troubles, etcd, wanted } = cluster;
    const ready = machines.filter((machine) => machine.state === "ready").length;
    const versions = [...new Set(machines.map(({ version }) => version))].filter((version) => version !== "");
    const total = Math.max(wanted, machines.length);
    return (
      <section class="cluster" aria-labelledby={id}>
        <header>
          <h2 id={id} {...(isAlone && { class: "unseen" })}>
            <a href={pathOf(id)}>{name}</a> <small>{namespace}</small>
          </h2>
          <Pill tone={state}>{state}</Pill>
          <ul class="marks">
            <li>
              {ready} of {total} ready
            </li>
            {versions.length > 0 && <li>{versions.toSorted().join(" → ")}</li>}
            <li>{hypervisorNames[hypervisor]}</li>
            {etcd !== undefined && <Etcd {...etcd} />}
          </ul>
        </header>
        {troubles.map((trouble) => (
          <TroubleNote key={`${trouble.reason} ${trouble.objects[0] ?? ""}`} trouble={trouble} />
        ))}
        {machines.length > 0 && (
          <ul class="machines" style={{ "--count": machines.length }}>
            {machines.map((machine) => (
              <MachineTile key={machine.id} machine={machine} />
            ))}
          </ul>
        )}
      </section>
    );
  },
);

/** More than half of the members have to be there for etcd to go on. */
function Etcd({ members, healthy }: { readonly members: number; readonly healthy: number }): JSX.Element {
  const quorum = Math.floor(members / 2) + 1;
  const tone = healthy < quorum ? "blocked" : healthy < members ? "paused" : "ready";
  return (
    <li data-tone={tone}>
      etcd {healthy} of {members} healthy, {quorum} needed
    </li>
  );
}

function TroubleNote({ trouble }: { readonly trouble: ClusterItem["troubles"][number] }): JSX.Element {
  const now = useNow(10_000);
  const { objects, message, reason, since, next } = trouble;
  const [first = ""] = objects;
  const lasts = now - Date.parse(since);
  const isMachine = /^(?:lxc)?machine\//.test(first);
  return (
    <div class="trouble">
      <p>
        <strong>
          <a href={pathOf(first)}>
            {!isMachine
              ? "The cluster"
              : objects.length === 1
                ? first.split("/").at(-1)
                : count(objects.length, "machine")}
          </a>
          {lasts >= 1_000 ? `, for ${age(lasts)}` : ""}:
        </strong>{" "}
        {message === "" ? reason : message}
      </p>
      <CommandLine>{next}</CommandLine>
    </div>
  );
}
