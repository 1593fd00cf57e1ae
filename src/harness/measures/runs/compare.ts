/**
 * Compares a simulation between base and head. In each round, both sides run the same new seeds. A `Comparison`
 * chooses the run, its rows and its end: for a scenario file, a cluster of a user's nodes, or a changed built-in kernel.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { allWarningsOf, oneOfEachKind } from "../../../records/run/warnings.js";
import type { MeasuredRound, TimingRow } from "../../../records/timing/record.js";
import { mean } from "../../../shared/statistics/sum.js";
import { NS_PER_MS } from "../../../shared/units.js";
import { valueRound } from "../timing/figures.js";
import { emptyRow } from "../timing/row.js";
import type { Sides } from "../../project/names.js";
import type { Trial } from "./messages.js";
import { BaseFailure, type RunPair } from "./processes.js";
import { compareSeeds, type Pair, type SeedTest } from "./seed-verdict.js";
import { shellWord } from "../../../shared/shell.js";

/** A smaller change of a simulation is seldom intended, or worth a failed job. */
const FLOOR_MIN = 0.05;

type Ran = Pick<RunPair, "trials" | "waited">;
export type Round<Result = Ran> = Result & Pick<MeasuredRound, "confirms" | "costMs">;
/** "confirm" asks for an extra round that confirms a slowdown. */
export type NextRound = "measure" | "confirm" | "stop";

export interface Comparison<Result extends Ran = RunPair> {
  readonly run: (index: number, order: readonly ("base" | "head")[]) => Promise<Result>;
  readonly rowsOf: (rounds: readonly Round<Result>[]) => TimingRow[];
  readonly next: (rows: readonly TimingRow[], roundCount: number) => NextRound;
}

/** @param onRound gets all rows after each round */
export async function compareRuns<Result extends Ran>(
  { run, rowsOf, next }: Comparison<Result>,
  onRound?: (rows: TimingRow[]) => void,
): Promise<TimingRow[]> {
  const rounds: Round<Result>[] = [];
  let step: NextRound = "measure";
  for (;;) {
    const start = performance.now();
    const index = rounds.length;
    const result = await run(index, index % 2 === 0 ? ["base", "head"] : ["head", "base"]);
    rounds.push({ ...result, confirms: step === "confirm", costMs: performance.now() - start });
    const rows = rowsOf(rounds);
    onRound?.(rows);
    step = next(rows, rounds.length);
    if (step === "stop") return rows;
  }
}

/** What both sides run. */
export interface FilePlan {
  /** The id of its rows. */
  readonly id: string;
  readonly roots: Sides<string>;
  /** Relative to each root. Absent if no side needs a file of its own. */
  readonly file?: string | undefined;
  readonly seed: number;
  /** The smallest change that counts: 0.02 is 2 %. */
  readonly floor: number;
  /** Aborts at an interrupt, and when the time budget ends. The finished rounds are then the result. */
  readonly signal: AbortSignal;
  readonly onRound?: () => void;
}

/** If a side lacks the file or fails, the result is a single row with the reason. */
export async function compareFile(
  plan: FilePlan,
  prepare: () => Comparison | Promise<Comparison>,
): Promise<TimingRow[]> {
  if (!hasFile(plan, "head")) return [noteRow(plan, "missing-head", "only the base has it")];
  let rows = [noteRow(plan, "measured", "the budget ran out before it was compared")];
  try {
    return await compareRuns(withWarnings(await prepare()), (latest) => {
      rows = latest;
      plan.onRound?.();
    });
  } catch (error) {
    if (plan.signal.aborted) return rows;
    const { message } = error as Error;
    if (!(error instanceof BaseFailure)) return [noteRow(plan, "failed", message)];
    if (!hasFile(plan, "base")) return [noteRow(plan, "missing-base", "only the head has it")];
    return [{ ...noteRow(plan, "missing-base", message), failsInBase: true }];
  }
}

/** Gives the first row the warnings of the head's trials, and those that only the base has. */
export function withWarnings(comparison: Comparison): Comparison {
  const rowsOf: Comparison["rowsOf"] = (rounds) => {
    const of = (side: "base" | "head") =>
      allWarningsOf(rounds.flatMap(({ trials }) => trials[side]));
    const ofBase = of("base").map(({ kind, text }) => ({
      kind,
      text: `only in the base, ${text}`,
    }));
    const warnings = oneOfEachKind([...of("head"), ...ofBase]);
    return comparison
      .rowsOf(rounds)
      .map((row, at) => (at === 0 && warnings.length > 0 ? { ...row, warnings } : row));
  };
  return { ...comparison, rowsOf };
}

export function hasFile({ roots, file }: FilePlan, side: "base" | "head"): boolean {
  return file === undefined || existsSync(join(roots[side], file));
}

/**
 * @param args the arguments of `hearsay run` that repeat the trials
 * @throws Error if a node's own code failed in a trial, or a workload's check was undecided
 */
export function checkTrials(trials: readonly Trial[], args: readonly string[]): void {
  const command = ["hearsay run", ...args.map((arg) => shellWord(arg))].join(" ");
  const withDeaths = trials.filter(({ metrics }) => (metrics["diedNodes"] ?? 0) > 0).length;
  if (withDeaths > 0)
    throw new Error(
      `nodes crash from errors in their own code in ${withDeaths} of the trials; to reproduce: ${command}`,
    );
  const reason = trials.map(({ verdict }) => verdict?.undecided).find(Boolean);
  if (reason) throw new Error(`${reason}: ${command}`);
}

/** The two trials of each seed. */
export function trialPairs(rounds: readonly Ran[]): Sides<Trial>[] {
  return rounds.flatMap(({ trials }) =>
    trials.base.map((base, at) => ({ base, head: trials.head[at]! })),
  );
}

/**
 * Each round's mean time on both sides, over the pairs of trials that have one.
 * @param msOf gives the time of one side's trial. It may take the rounds to time from the pair's base
 * @param timedTrials the last trials of a process. In those before them, V8 is still compiling
 */
export function timedRounds(
  rounds: readonly Round[],
  msOf: (trial: Trial, base: Trial) => number | undefined,
  timedTrials = Infinity,
): MeasuredRound[] {
  return rounds.flatMap(({ trials, confirms, costMs, waited }, seed) => {
    const timed = trialPairs([{ trials }])
      .slice(-timedTrials)
      .filter(({ base, head }) => msOf(base, base) !== undefined && msOf(head, base) !== undefined);
    const nsOf = (side: "base" | "head"): number =>
      NS_PER_MS * mean(timed, (pair) => msOf(pair[side], pair.base)!);
    const ns = { base: nsOf("base"), head: nsOf("head") };
    if (!(ns.base > 0 && ns.head > 0)) return [];
    // A scenario file may give the sides different workers, and so different clocks.
    const clock = timed[0]!.base.clock && timed[0]!.head.clock;
    return { ...valueRound({ seed, confirms }, ns), costMs, waited, ...(clock && { clock }) };
  });
}

/** Gives a row the means and the verdict of these seeds. */
export function withSeeds(row: TimingRow, pairs: readonly Pair[], test?: SeedTest): TimingRow {
  const { exact, verdict } = compareSeeds(pairs, row.verdict.floor, test);
  return { ...row, exact, verdict: { ...row.verdict, ...verdict } };
}

/** A row without values. */
export function noteRow(
  { id, floor }: Pick<FilePlan, "id" | "floor">,
  status: TimingRow["status"] = "measured",
  note: string | null = null,
): TimingRow {
  const empty = emptyRow({ id, scope: "end-to-end", floor: Math.max(floor, FLOOR_MIN) });
  const verdict = { ...empty.verdict, note };
  return { ...empty, kind: "cluster", metric: "trials", unit: "", status, note, verdict };
}
