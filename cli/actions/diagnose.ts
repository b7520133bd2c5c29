import type { ClusterFlags } from "#cli/commands/flags.ts";
import { renderDiagnosis } from "#cli/diagnose/diagnosis.ts";
import { diagnoseOnHarvester } from "#cli/diagnose/harvester.ts";
import { hypervisorOfMachine } from "#cli/diagnose/hypervisor.ts";
import { diagnoseOnIncus } from "#cli/diagnose/incus.ts";
import { memoryLedger } from "#events/sources/memory-ledger.ts";
import { managementClient, managementConfig } from "#operator/management.ts";
import type { NamedObject, ObjectQuestion } from "#operator/object-question.ts";
import { startRunningOperator } from "#operator/operator.ts";
import { questionOf } from "#operator/own-functions.ts";
import { untilQuiet } from "#operator/quiet.ts";
import { requireKind } from "#operator/served-kinds.ts";
import type { Hypervisor } from "#platform/cluster-api/hypervisors.ts";
import { harvesterMachines, lxcMachines } from "#platform/kube/resources.ts";
import { createLog } from "#platform/observability/log.ts";
import { sleep } from "#platform/process/clock.ts";
import type { Terminal } from "#platform/terminal.ts";

export interface DiagnoseFlags extends ClusterFlags {
  readonly json?: boolean;
}

/** Longest a look may take, ms: two API servers, and a guest over SSH. */
const LONGEST_MS = 120_000;

const ways = {
  harvester: { type: harvesterMachines, look: diagnoseOnHarvester },
  incus: { type: lxcMachines, look: diagnoseOnIncus },
};

/** Prints what is found around one machine now. Runs nothing and writes nothing. */
export async function diagnose(object: NamedObject, flags: DiagnoseFlags, terminal: Terminal): Promise<void> {
  const { clock, environment, random } = terminal;
  if (!["machine", "harvestermachine", "lxcmachine"].includes(object.kind))
    throw new Error(`${object.kind} is no machine; write machine/<name>`);
  const question = await questionOf(object, flags, terminal);
  const { namespace, name } = question;
  const on = await hypervisorAsked(question, flags, terminal);
  const running = await startRunningOperator({
    management: await managementConfig(flags, clock, environment),
    clock,
    random,
    log: createLog(flags.logLevel, clock),
    hypervisors: [on],
    shard: { namespaces: [namespace] },
    ledger: () => memoryLedger(),
    dispatch: false,
    requestsPerSecond: flags.requestRate,
  });
  const ending = new AbortController();
  void sleep(clock, LONGEST_MS, ending.signal).then(
    () => ending.abort(),
    () => undefined,
  );
  try {
    await requireKind(running.management, ways[on].type);
    await untilQuiet(running.operator, clock, { timeoutMs: 10_000, quietMs: 0 });
    const found = await ways[on].look(running, { namespace, name, signal: ending.signal });
    const { conclusion, findings } = found;
    terminal.print(
      flags.json === true ? JSON.stringify({ ...conclusion, findings }) : renderDiagnosis(found),
    );
  } finally {
    ending.abort();
    await running.stop();
  }
}

async function hypervisorAsked(
  { kind, ...at }: ObjectQuestion,
  flags: DiagnoseFlags,
  terminal: Terminal,
): Promise<Hypervisor> {
  if (kind !== "machine") return kind === "lxcmachine" ? "incus" : "harvester";
  const client = await managementClient(flags, terminal);
  try {
    return await hypervisorOfMachine(client, at);
  } finally {
    client.close();
  }
}
