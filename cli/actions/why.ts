import * as z from "zod";
import { conditionsSchema } from "#api/condition.ts";
import type { ClusterFlags } from "#cli/commands/flags.ts";
import { asData, type OutputFlags } from "#cli/output.ts";
import type { NamedObject } from "#operator/object-question.ts";
import { explainObject, explanationSchema, type Explanation } from "#operator/explain.ts";
import type { ObjectQuestion } from "#operator/object-question.ts";
import { absent, questionOf, targetOf, type Target } from "#operator/own-functions.ts";
import { managementClient, managementConfig } from "#operator/management.ts";
import { startRunningOperator } from "#operator/operator.ts";
import { untilQuiet } from "#operator/quiet.ts";
import { askHub } from "#operator/running-hub.ts";
import { requireKind } from "#operator/served-kinds.ts";
import { renderTable } from "#cli/table.ts";
import type { Terminal } from "#platform/terminal.ts";
import { configMapLedger } from "#events/sources/config-map-ledger.ts";
import { findCondition } from "#platform/cluster-api/conditions.ts";
import type { KubeObject } from "#platform/kube/resource.ts";
import { createLog } from "#platform/observability/log.ts";
import { oneLine } from "#platform/printable.ts";

const READY = "Ready";
/** How long the answer of a hub waits for the management cluster, ms. */
const READY_WITHIN_MS = 3_000;
const conditionedSchema = z.looseObject({ status: z.looseObject({ conditions: conditionsSchema }) });

export interface WhyFlags extends ClusterFlags, OutputFlags {
  readonly ledgerNamespace: string;
  /** URL of a running hub's health address. */
  readonly hub?: string;
}

/** Prints what each function thinks of the object: as the running hub says, or by looking at the cluster as a hub would. */
export async function why(object: NamedObject, flags: WhyFlags, terminal: Terminal): Promise<void> {
  const question = await questionOf(object, flags, terminal);
  const target = targetOf(question);
  const { found, ready } =
    flags.hub === undefined
      ? await look(target, question, { flags, terminal })
      : { found: await ask(flags.hub, question), ready: await readyInCluster(target, flags, terminal) };
  if (found === undefined) throw absent(target);
  // The answer is an array, so each entry has the object's `Ready`.
  const entries = found.map((each) => ({ ...each, ready }));
  const table = renderExplanations(found, flags.output === "wide");
  terminal.print(
    asData(entries, flags) ?? (ready === undefined ? table : `${oneLine(readyWords(ready))}\n\n${table}`),
  );
}

interface Ready {
  readonly status: string;
  readonly reason: string;
  readonly message: string;
}

interface Look {
  readonly found: readonly Explanation[] | undefined;
  /** What the object's own condition `Ready` says. */
  readonly ready: Ready | undefined;
}

/** Judges every function without running anything or writing a byte. */
async function look(
  { type, ref }: Target,
  question: ObjectQuestion,
  { flags, terminal }: { readonly flags: WhyFlags; readonly terminal: Terminal },
): Promise<Look> {
  const { clock, environment, random } = terminal;
  const running = await startRunningOperator({
    management: await managementConfig(flags, clock, environment),
    clock,
    random,
    log: createLog(flags.logLevel, clock),
    shard: { namespaces: [question.namespace] },
    ledger: (management) => readOnly(configMapLedger(management, flags.ledgerNamespace)),
    dispatch: false,
    requestsPerSecond: flags.requestRate,
  });
  try {
    await requireKind(running.management, type);
    await untilQuiet(running.operator, clock, { timeoutMs: 10_000, quietMs: 0 });
    // Whoever may list the kind only is answered without it.
    const object = await running.management.get(type, ref).catch(() => undefined);
    return { found: explainObject(running.operator.hub, question), ready: readyOf(object) };
  } finally {
    await running.stop();
  }
}

/** A hub does not tell it. Whoever reaches the hub, but not the management cluster, is answered without it. */
async function readyInCluster(
  { type, ref }: Target,
  flags: WhyFlags,
  terminal: Terminal,
): Promise<Ready | undefined> {
  const client = await managementClient({ ...flags, unattended: true }, terminal).catch(() => undefined);
  const late = new AbortController();
  const cancel = terminal.clock.schedule(READY_WITHIN_MS, () => late.abort());
  try {
    return readyOf(await client?.get(type, ref, { signal: late.signal }).catch(() => undefined));
  } finally {
    cancel();
    client?.close();
  }
}

function readyOf(object: KubeObject | undefined): Ready | undefined {
  const ready = findCondition(conditionedSchema.safeParse(object).data?.status.conditions, READY);
  return ready && { status: ready.status, reason: ready.reason, message: ready.message };
}

/** `Ready=False WaitingForBootstrapData: ...` */
function readyWords({ status, reason, message }: Ready): string {
  return `${READY}=${status} ${message === "" ? reason : `${reason}: ${message}`}`.trim();
}

async function ask(
  hub: string,
  { kind, namespace, name }: ObjectQuestion,
): Promise<readonly Explanation[] | undefined> {
  const answer = await askHub(hub, `/why/${kind}/${namespace}/${name}`);
  if (typeof answer === "string") throw new Error(answer);
  if (answer.status === 404) return undefined;
  if (!answer.ok)
    throw new Error(`${hub} answers ${answer.status}; --hub takes the health address of a running hub`);
  return z.array(explanationSchema).parse(await answer.json());
}

function renderExplanations(found: readonly Explanation[], isWide: boolean): string {
  const rows = found.map((each) => [
    each.function,
    each.predicate,
    each.state,
    each.nextDue,
    each.faults === 0 ? "" : String(each.faults),
    each.lastOutcome,
    ...(isWide ? [each.summary] : []),
  ]);
  const header = ["FUNCTION", "PREDICATE", "STATE", "NEXT DUE", "FAULTS", "LAST OUTCOME"];
  return renderTable(isWide ? [...header, "SUMMARY"] : header, rows);
}

function readOnly<T extends { load(): Promise<unknown>; save(snapshot: never): Promise<void> }>(store: T): T {
  return { ...store, save: () => Promise.resolve() };
}
