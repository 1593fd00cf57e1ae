/**
 * `check()` runs a hunt (a search for bugs under random faults) from a test. It throws unless the hunt passes, so a
 * test cannot overlook a failure.
 */
import { relative } from "node:path";
import { fileURLToPath } from "node:url";
import type { HuntResult } from "./records/record.js";
import { checkChoice, checkNumber } from "../../shared/check.js";
import { InputError, TrialFailure } from "../../shared/errors.js";
import { nodeNoteLines } from "../../shared/node-notes.js";
import type { FaultKind, FaultName } from "../../shared/fault-kinds.js";
import type { PlainSettings } from "../../simulator/scenario/schema.js";
import { RUN } from "../../simulator/settings/table.js";

export interface CheckOptions {
  /** Default: 1, so that a test gives the same result each time. */
  readonly seed?: number | undefined;
  /** Random cases. Default: 100, unless `budgetMs` is given. With 0, only saved failing cases run. */
  readonly cases?: number | undefined;
  /** A wall-clock time limit for the search. The result then depends on the machine. */
  readonly budgetMs?: number | undefined;
  readonly faults?: readonly (FaultKind | FaultName)[] | "all" | undefined;
  /** The size of the cluster, or the sizes to choose from. */
  readonly nodes?: number | readonly number[] | undefined;
  /** Settings of every random case, as in a scenario file. */
  readonly settings?:
    | Pick<PlainSettings, "preset" | "parameters" | "network" | "environment" | "clock">
    | undefined;
  /** Whether to stop at the first failure. Default: true. */
  readonly failFast?: boolean | undefined;
  /** Whether to save failing cases to a file, so that later hunts run them first. */
  readonly keep?: boolean | undefined;
  /** The number of cases to run in parallel. Default: one per core. */
  readonly workers?: number | undefined;
  /** Ends the hunt. `check` then throws the failures so far, or else the reason of the signal. */
  readonly signal?: AbortSignal | undefined;
}

/** A hunt has failed, or is inconclusive. The message is what `hearsay hunt` prints. */
export class HuntFailure extends TrialFailure {
  override readonly name = "HuntFailure";
  /** What `--json` prints. */
  declare readonly result: HuntResult;
}

const DEFAULT_CASES = 100;
const RANGES = {
  seed: { min: 0, max: 2 ** 31, integer: true },
  cases: { min: 0, max: 100_000, integer: true },
  // The longest delay of a timer is about 24 days.
  budgetMs: { min: 1, max: 2e9 },
  workers: RUN.workers.range,
};
const OPTIONS = [
  ...Object.keys(RANGES),
  "faults",
  "nodes",
  "settings",
  "failFast",
  "keep",
  "signal",
];

/**
 * Does what `hearsay hunt SUBJECT` does, starting with the saved failing cases, but writes no HTML report.
 * @param subject a node, a program, the folder of a protocol, or a built-in model. Paths are
 * relative to the working directory
 * @throws HuntFailure for a failure, and for an inconclusive hunt
 * @throws InputError for a subject or an option that cannot be used
 */
export async function check(
  subject: string | URL,
  options: CheckOptions = {},
): Promise<HuntResult> {
  for (const name of Object.keys(options)) checkChoice("an option of check", name, OPTIONS);
  const number = (name: keyof typeof RANGES): number | undefined =>
    options[name] === undefined ? undefined : checkNumber(name, options[name], RANGES[name]);
  const { faults, nodes, settings = {}, failFast = true, keep = false, signal } = options;
  if (faults !== undefined && faults !== "all" && !Array.isArray(faults))
    throw new InputError('faults must be "all" or a list, such as ["crash"]');
  const [{ hunt }, { checkSettings, withKeptFirst }, { huntText }] = await Promise.all([
    import("./search/hunt.js"),
    import("./search/kept-first.js"),
    import("./report/terminal.js"),
  ]);
  checkSettings(settings, "settings");
  const huntOptions = {
    seed: number("seed") ?? 1,
    cases: number("cases") ?? (options.budgetMs === undefined ? DEFAULT_CASES : undefined),
    budgetMs: number("budgetMs"),
    workers: number("workers"),
    nodes: nodes === undefined ? undefined : [nodes].flat().map(checkNodes),
    faults,
    settings,
    failFast,
    signal,
  };
  const name = nameOf(subject);
  // `saved` has the options that make the hunt run the saved failing cases first.
  const result = await withKeptFirst(name, keep, (saved) =>
    hunt(name, { ...huntOptions, ...saved }),
  );
  if (result.verdict !== "failed") signal?.throwIfAborted();
  if (result.verdict === "passed") {
    // Emit notes as warnings, because few tests inspect a passing result.
    for (const line of nodeNoteLines(result.tried))
      process.emitWarning(`${name}: ${line}`, "HearsayWarning");
    return result;
  }
  // A test runner would print the whole result below the message, if it were enumerable.
  throw Object.defineProperty(new HuntFailure(huntText(result)), "result", { value: result });
}

const checkNodes = (nodes: number): number => checkNumber("nodes", nodes, RUN.nodes.range);

/** Converts a file URL to a relative path, for use in the printed replay command. */
function nameOf(subject: string | URL): string {
  if (typeof subject === "string" && !subject.startsWith("file:")) return subject;
  const path = relative("", fileURLToPath(String(subject))).replaceAll("\\", "/");
  const startsWithParentOrDrive = /^(\.\.\/|\w:)/.test(path);
  return startsWithParentOrDrive ? path : `./${path}`;
}
