import type { HubEvent } from "#events/hub/observer.ts";
import type { Terminal } from "#platform/terminal.ts";

export type ProgressLines = ReturnType<typeof progressLines>;

/** Lines a person likes to watch: headlines, what takes long, and each machine's steps with the time since the start. */
export function progressLines(terminal: Terminal) {
  const startedAt = terminal.clock.monotonic();
  const paint = (code: number, text: string) =>
    terminal.interactive ? `\u001B[${code}m${text}\u001B[0m` : text;
  const since = () => `${((terminal.clock.monotonic() - startedAt) / 1000).toFixed(1).padStart(6)} s`;
  return {
    headline: (text: string) => terminal.say(paint(1, `\n${since()}  ${text}`)),
    detail: (text: string) => terminal.say(paint(2, `${since()}    ${text}`)),
    machine: (name: string, what: string) =>
      terminal.say(`${since()}    ${name.padEnd(28)} ${colourOf(what, paint)}`),
    /** What the demo does in the user's place. */
    action: (text: string) => terminal.say(`${since()}  ${paint(36, `> ${text}`)}`),
    step: (step: Step) => terminal.say(`${since()}    ${stepLine(step)}`),
    result: (text: string) => terminal.say(`${since()}  ${paint(32, `= ${text}`)}`),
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

function colourOf(what: string, paint: (code: number, text: string) => string): string {
  if (what === "provisioned" || what === "Node initialised") return paint(32, what);
  if (what === "gone" || what === "deleting") return paint(33, what);
  return what;
}
