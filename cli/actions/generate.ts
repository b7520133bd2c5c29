import { checkBeforeApply, checkBeforeApplyOnIncus } from "#cli/check/before-apply.ts";
import { problemWith, readAnswers } from "#cli/cluster-yaml/answers.ts";
import { applyAnew, applyCluster } from "#cli/cluster-yaml/apply.ts";
import { clusterDocuments } from "#cli/cluster-yaml/documents.ts";
import { readHarvesterKubeconfig } from "#cli/cluster-yaml/harvester-kubeconfig.ts";
import { readIncusAnswers } from "#cli/cluster-yaml/incus/answers.ts";
import { flagOf } from "#cli/cluster-yaml/flags.ts";
import { incusFlags, incusSwitches } from "#cli/cluster-yaml/incus/flags.ts";
import { incusDocuments } from "#cli/cluster-yaml/incus/documents.ts";
import { interview, type Interview } from "#cli/cluster-yaml/interview.ts";
import type { Answers } from "#cli/cluster-yaml/options.ts";
import { onTerminal, type TerminalStreams } from "#cli/cluster-yaml/terminal-dialogue.ts";
import { yamlOf } from "#cli/cluster-yaml/yaml.ts";
import type { Hypervisor } from "#platform/cluster-api/hypervisors.ts";
import type { ManagementChoice } from "#operator/management.ts";
import type { Terminal } from "#platform/terminal.ts";

export interface GenerateFlags extends ManagementChoice {
  readonly on: Hypervisor;
  readonly apply?: boolean;
  readonly force?: boolean;
  readonly interactive?: boolean;
  /** False with `--no-check`. */
  readonly check?: boolean;
}

export interface GenerateRequest {
  readonly flags: GenerateFlags;
  /** Values of all flags about the cluster, with their defaults. */
  readonly answers: Answers;
  /** Keys of those that a person gave. */
  readonly given: ReadonlySet<string>;
}

/**
 * Prints what a cluster needs, or applies it.
 *
 * @throws Error with everything that is wrong with the answers
 */
export async function generate(
  request: GenerateRequest,
  terminal: Terminal,
  streams: TerminalStreams,
): Promise<void> {
  const { flags, given } = request;
  if (flags.on === "incus") {
    await generateOnIncus(request, terminal);
    return;
  }
  const asked = flags.interactive === true ? await askAbout(request, streams) : undefined;
  const read = readAnswers(asked?.answers ?? request.answers);
  const path = (asked?.answers ?? request.answers)["harvesterKubeconfig"];
  const file = typeof path === "string" && path !== "" ? await readHarvesterKubeconfig(path) : undefined;
  const foreign = [...incusFlags, ...incusSwitches]
    .filter(({ key }) => given.has(key))
    .map(({ key }) => `${flagOf(key)} says nothing without --on incus; leave it out`);
  const problems = [...read.problems, ...(file?.problem === undefined ? [] : [file.problem]), ...foreign];
  if (read.options === undefined || file?.text === undefined) throw nothingGenerated(problems);
  const wanted = { options: read.options, kubeconfig: file.text };
  if (flags.apply !== true && asked?.apply !== true) {
    terminal.print(yamlOf(clusterDocuments(wanted.options, wanted.kubeconfig)).trimEnd());
    return;
  }
  const decided = new Set([...given, ...(asked?.typed ?? [])]);
  const force = flags.force === true;
  if (flags.check !== false) await checkBeforeApply(wanted, flags, terminal);
  await applyCluster({ ...wanted, given: decided, force }, { choice: flags, kubectl: "kubectl" }, terminal);
}

async function generateOnIncus(
  { flags, answers, given }: GenerateRequest,
  terminal: Terminal,
): Promise<void> {
  const read = readIncusAnswers(answers, given);
  const asks =
    flags.interactive === true ? ["--interactive asks about Harvester; give the flags instead"] : [];
  if (read.options === undefined || asks.length > 0) throw nothingGenerated([...read.problems, ...asks]);
  const documents = incusDocuments(read.options);
  if (flags.apply !== true) {
    terminal.print(yamlOf(documents).trimEnd());
    return;
  }
  if (flags.check !== false) await checkBeforeApplyOnIncus(read.options, flags, terminal);
  await applyAnew(documents, { choice: flags, kubectl: "kubectl", force: flags.force === true }, terminal);
}

function nothingGenerated(problems: readonly string[]): Error {
  return new Error(`nothing is generated\n${problems.map((problem) => `  ${problem}`).join("\n")}`);
}

/** Questions need somebody who answers: what reads from a pipe would wait, or take the next lines of a script for answers. */
async function askAbout({ answers, given }: GenerateRequest, streams: TerminalStreams): Promise<Interview> {
  if (streams.input.isTTY !== true)
    throw new Error("--interactive asks on a terminal, and standard input is none; give the flags instead");
  const known = Object.fromEntries(Object.entries(answers).filter(([key]) => given.has(key)));
  return onTerminal(streams, (dialogue) => interview(dialogue, known, judged));
}

/** What is wrong with one answer, told as soon as it is given: a kubeconfig is read then, too. */
async function judged(key: string, answer: unknown, others: Answers): Promise<string | undefined> {
  const problem = problemWith(key, answer, others);
  return problem === undefined && key === "harvesterKubeconfig" && typeof answer === "string"
    ? (await readHarvesterKubeconfig(answer)).problem
    : problem;
}
