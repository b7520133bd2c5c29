import type { HubEvent } from "#events/hub/observer.ts";
import type { Style, Terminal } from "#platform/terminal.ts";

export type ProgressLines = ReturnType<typeof progressLines>;

/** Lines a person likes to watch: headlines, what takes long, and each machine's steps with the time since the start. */
export function progressLines(terminal: Terminal) {
  const startedAt = terminal.clock.monotonic();
  const since = () => `${((terminal.clock.monotonic() - startedAt) / 1000).toFixed(1).padStart(6)} s`;
  return {
    headline: (text: string) => terminal.say(`\n${since()}  ${text}`, "bold"),
    detail: (text: string) => terminal.say(`${since()}    ${text}`, "dim"),
    machine: (name: string, what: string) =>
      terminal.say(`${since()}    ${name.padEnd(28)} ${what}`, styleOf(what)),
    /** What the demo does in the user's place. */
    action: (text: string) => terminal.say(`${since()}  > ${text}`, "cyan"),
    step: (step: Step) => terminal.say(`${since()}    ${stepLine(step)}`),
    result: (text: string) => terminal.say(`${since()}  = ${text}`, "green"),
  };
}

type Step = Extract<HubEvent, { kind: "outcome" }>;

function stepLine({ cause, function: name, subject, outcome, reason, durationMs }: Step): string {
  // Some reasons are sentences for the trace; the line has room for a single word.
  const why = /^\S+$/.test(reason) ? ` (${reason})` : "";
  const columns = [
    cause.type.replace(/^dev\.capfn\./, "").padEnd(19),
    name.padEnd(16),
    outcome.padEnd(12),
    `${durationMs.toFixed(0).padStart(4)} ms `,
    `${subject.ref.name}${why}`,
  ];
  return columns.join(" ");
}

function styleOf(what: string): Style | undefined {
  if (what === "provisioned" || what === "Node initialised") return "green";
  return what === "gone" || what === "deleting" ? "yellow" : undefined;
}
