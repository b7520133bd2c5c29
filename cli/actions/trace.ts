import * as z from "zod";
import type { ClusterFlags } from "#cli/commands/flags.ts";
import { asData, type OutputFlags } from "#cli/output.ts";
import type { NamedObject } from "#operator/object-question.ts";
import { managementClient } from "#operator/management.ts";
import { objectEvents, type ObjectEvent } from "#operator/object-events.ts";
import type { ObjectQuestion } from "#operator/object-question.ts";
import { absent, questionOf, targetOf } from "#operator/own-functions.ts";
import { askHub } from "#operator/running-hub.ts";
import { tracedStepSchema, type TracedStepAnswer } from "#operator/trace-answer.ts";
import { renderTimeline } from "#cli/timeline.ts";
import type { Terminal } from "#platform/terminal.ts";

export interface TraceFlags extends ClusterFlags, OutputFlags {
  /** URL of a running hub's health address. */
  readonly hub: string;
}

/** Prints what happened to an object, from the cause to the last write: the hub's memory and the Kubernetes Events on it. */
export async function trace(object: NamedObject, flags: TraceFlags, terminal: Terminal): Promise<void> {
  const question = await questionOf(object, flags, terminal);
  const target = targetOf(question);
  const client = await managementClient(flags, terminal);
  try {
    const [told, events] = await Promise.all([
      remembered(flags.hub, question),
      objectEvents(client, target.type, target.ref),
    ]);
    const steps = typeof told === "string" ? [] : told;
    const isUnknown = steps.length + events.length === 0;
    if (isUnknown && (await client.get(target.type, target.ref)) === undefined) throw absent(target);
    if (typeof told === "string") terminal.say(`${told}; these are the Kubernetes Events alone`);
    print({ steps, events }, target.shown, flags, terminal);
  } finally {
    client.close();
  }
}

function print(
  found: { steps: readonly TracedStepAnswer[]; events: readonly ObjectEvent[] },
  shown: string,
  flags: TraceFlags,
  terminal: Terminal,
): void {
  const data = asData({ object: shown, ...found }, flags);
  if (data !== undefined) terminal.print(data);
  else if (found.steps.length + found.events.length > 0) terminal.print(renderTimeline(found));
  else
    terminal.print(
      `the hub remembers no steps of ${shown}: none ran since it started, or newer steps of other objects have replaced them`,
    );
}

/** The running hub's memory; as text for people, why it cannot be asked. */
async function remembered(
  hub: string,
  { kind, namespace, name }: ObjectQuestion,
): Promise<readonly TracedStepAnswer[] | string> {
  const answer = await askHub(hub, `/trace/${kind}/${namespace}/${name}`);
  if (typeof answer === "string") return answer;
  if (!answer.ok)
    throw new Error(`${hub} answers ${answer.status}; --hub takes the health address of the hub that leads`);
  return z.array(tracedStepSchema).parse(await answer.json());
}
