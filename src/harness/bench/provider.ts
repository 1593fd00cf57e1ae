/**
 * A `benchmark.provider` that runs Vitest's benchmarks with hearsay's sampler. Vitest hands over a group of tasks. Each
 * task is compared with the first, and each such pair gives one row of a timing record.
 *
 * Pairs are timed in rounds, each with fresh processes. If the file cannot be loaded outside Vitest, they are timed in
 * Vitest's process instead, with a warning. A group with a single task always runs in Vitest's process. A round has at
 * most QUADS quads.
 */
import { randomUUID } from "node:crypto";
import { join, relative } from "node:path";
import { Bench } from "tinybench";
import { blocksOfSide, pairEstimate } from "../../records/timing/estimate.js";
import { renderTimingRecord, type TimingRow } from "../../records/timing/record.js";
import { replaceWhole } from "../../records/whole-file.js";
import { InputError } from "../../shared/errors.js";
import { median } from "../../shared/statistics/quantile.js";
import { NoRoom } from "../sides/copies/left-out.js";
import { withWaits } from "../../shared/waits.js";
import { OriginalChanged } from "../sides/copies/linked.js";
import { withWorkingCopies } from "../sides/working-copies.js";
import { PROCESS_CLOCK, type Clock } from "../tasks/timer/block-timer.js";
import { THIS_MACHINE, type Machine } from "../tasks/processes/pair.js";
import type { VariantSource } from "../tasks/processes/messages.js";
import { isRefusal, Stopped, stopText } from "../tasks/processes/stops.js";
import { Reliance } from "../measures/checks/reliance.js";
import { measureRound } from "../measures/timing/round.js";
import { addRound, pairOf } from "../measures/timing/row.js";
import { findDifference, type SideResults } from "../tasks/suites/difference.js";
import type { SuiteFile } from "../tasks/suites/file.js";
import { benchId, pairId, PASSES_MS_MAX, QUADS, ROUNDS } from "../project/names.js";
import { emptyTaskRow, rowOfPair } from "./quick.js";
import { recordOfRows } from "./record.js";
import { resultOf, type BenchResult } from "../tasks/suites/results.js";
import type { SuiteTask, TaskOptions } from "../tasks/suites/task.js";
import {
  batchOf,
  turnsOf,
  type BenchClass,
  type BenchOptions,
} from "../tasks/suites/tools/tinybench-task.js";
import type { TimedTask } from "../tasks/suites/timed.js";
import { timeInOneProcess } from "./one-process.js";
import { published, revealed, withMarked } from "../../shared/terminal-only.js";

export interface ProviderOptions {
  /**
   * Folder for a record of each file, which `hearsay report` and `explain` can read. By default none is written.
   */
  readonly out?: string;
  /** The number of rounds with fresh processes for each pair. With 0, everything runs in vitest's own process. */
  readonly rounds?: number;
  /** Seed of all random orders. */
  readonly seed?: number;
}

/** The time of a task relative to the first task of the comparison. */
export interface PairedResult extends BenchResult {
  /** null for the first task, and for a single task. */
  readonly paired: {
    /** The name of the first task. */
    readonly over: string;
    /** This task's time divided by the first task's. */
    readonly ratio: number;
    readonly ci95: readonly [number, number] | null;
    /** Number of rounds with fresh processes; also 1 when everything ran in vitest's own process. */
    readonly rounds: number;
  } | null;
}

/** The part of vitest's types that is used here. */
interface Named {
  readonly name: string;
  readonly suite?: Named | undefined;
}

/** One Vitest test and the tasks that it registers. */
export interface Group {
  readonly test: Named & { readonly file: Named & { readonly filepath: string } };
  readonly registrations: readonly {
    readonly name: string;
    readonly fn: () => unknown;
    readonly fnOpts?: TaskOptions;
  }[];
  readonly options?: BenchOptions | undefined;
}

/** The system services that the provider uses. */
export interface ProviderHost {
  readonly machine: Machine;
  readonly clock: Clock;
  readonly withWorkingCopies: typeof withWorkingCopies;
  relianceOf(sources: readonly VariantSource[]): Pick<Reliance, "of">;
  /** Aborts when the time for rounds is over. */
  deadline(ms: number): AbortSignal;
}

/** vitest allows a benchmark test at least 60 s. These rounds take at most half of that. */
const ROUNDS_MS_MAX = 30_000;
const CHECK_MS_MAX = 15_000;
const TOO_LONG =
  "a round of timing takes too long, perhaps because the tasks differ greatly in speed";

const REFUSAL_REMEDY =
  "benchmarkProvider({ rounds: 0 }) times it in Vitest's own process, and hearsay bench --no-isolate in one process at a time";

class ReliantTask extends InputError {}

export function benchmarkProvider(options: ProviderOptions = {}): {
  run(group: Group): Promise<PairedResult[]>;
} {
  const deadline = (ms: number): AbortSignal => AbortSignal.timeout(ms);
  const relianceOf = (sources: readonly VariantSource[]): Reliance => new Reliance(sources);
  return providerOn(
    { machine: THIS_MACHINE, clock: PROCESS_CLOCK, withWorkingCopies, relianceOf, deadline },
    options,
  );
}

/** The provider, with system services that a test can replace. */
export function providerOn(
  host: ProviderHost,
  { out, rounds = ROUNDS, seed = 1 }: ProviderOptions,
): ReturnType<typeof benchmarkProvider> {
  const savedRows: TimingRow[] = [];
  const id = randomUUID().slice(0, 8);
  const saveRows = (rows: readonly TimingRow[]): void => {
    if (out === undefined || rows.length === 0) return;
    savedRows.push(...rows);
    const command = "vitest bench";
    // A single round never gives a verdict.
    const roundsForVerdict = Math.max(2, rounds);
    const options = { id, command, name: command, seed, roundsForVerdict };
    const record = withMarked(recordOfRows(savedRows, options), (text) => {
      noteOnce(revealed(text));
      return published(text);
    });
    replaceWhole(join(out, `vitest-${id}.jsonl`), renderTimingRecord(record));
  };
  return {
    async run(group) {
      const { registrations } = group;
      if (registrations.length <= 1) return [await timeSingleTask(group, seed, host.clock)];
      let rows: TimingRow[] | null = null;
      if (rounds > 0) rows = await timeInWorkingCopies(group, rounds, seed, host);
      rows ??= await compareInVitestProcess(group, seed, host.clock);
      saveRows(rows);
      // A row is "incorrect" if its two tasks return different results.
      const incorrectRow = rows.find(({ status }) => status === "incorrect");
      if (incorrectRow !== undefined)
        throw new Error(revealed(`${incorrectRow.id}: ${incorrectRow.note}`));
      return resultsOf(
        registrations.map(({ name }) => name),
        rows,
      );
    },
  };
}

/**
 * Times the group in fresh processes. If that fails, it warns and returns null. A task may write files, so the first
 * task runs in one temporary copy of the project (`root`), and the other tasks in a second (`headRoot`).
 */
function timeInWorkingCopies(
  group: Group,
  rounds: number,
  seed: number,
  host: ProviderHost,
): Promise<TimingRow[] | null> {
  const cwd = process.cwd();
  const suite = relative(cwd, group.test.file.filepath).replaceAll("\\", "/");
  const time = (): Promise<TimingRow[] | null> =>
    host.withWorkingCopies([cwd, cwd], [suite], ([root, headRoot]) =>
      timeInFreshProcesses(group, { root: root!, headRoot, suite }, rounds, seed, host),
    );
  return withWaits(noteOnce, time).catch((error: Error) => {
    // Vitest's process runs in the user's own folder, where the tasks would change the originals.
    const protectsData = error instanceof OriginalChanged || error instanceof NoRoom;
    if (protectsData || error instanceof ReliantTask) throw error;
    if (error instanceof Stopped && isRefusal(error.stop))
      throw new InputError(`${suite}: ${revealed(stopText(error.stop))}. ${REFUSAL_REMEDY}`);
    return warnOfFallback(suite, error.message);
  });
}

const noted = new Set<string>();

/** Each group takes the same copies. */
function noteOnce(line: string): void {
  if (!noted.has(line)) console.warn(`hearsay: ${line}`);
  noted.add(line);
}

/**
 * Compares each task with the first. Returns null if that takes too long, or Node finds other tasks in the file.
 * @throws Error if Node cannot run the file by itself
 */
async function timeInFreshProcesses(
  { test, registrations }: Group,
  { root, headRoot, suite }: SuiteFile,
  rounds: number,
  seed: number,
  host: ProviderHost,
): Promise<TimingRow[] | null> {
  const bench = benchId(suite, pathOf(test));
  const [first, ...others] = registrations.map(({ name }) => name);
  const comparisons = others.map((name) => ({
    pair: pairOf({ root, headRoot, suite, bench }, first!, name),
    row: emptyTaskRow(pairId(bench, first!, name)),
  }));
  const sources = registrations.map(({ name }) => pairOf({ root, suite, bench }, name, name).base);
  await refuseReliance(sources, host);
  const signal = host.deadline(ROUNDS_MS_MAX);
  for (let round = 0; round < rounds; round++) {
    for (const comparison of comparisons) {
      // After the deadline, keep the finished rounds. Without a complete first round there is no result.
      if (signal.aborted && round > 0) break;
      if (signal.aborted) return warnOfFallback(suite, TOO_LONG);
      const roundOptions = { seed, quads: QUADS, signal, machine: host.machine };
      try {
        const added = await addRound(comparison.row, roundOptions, (plan) =>
          measureRound(comparison.pair, plan),
        );
        comparison.row = added.row;
      } catch (error) {
        // Rounds that finished earlier count.
        if (signal.aborted && round > 0) break;
        if (signal.aborted) return warnOfFallback(suite, TOO_LONG);
        throw error;
      }
      if (comparison.row.status.startsWith("missing"))
        return warnOfFallback(suite, "the task was not found");
      // The two tasks return different results, and more rounds would not change that.
      if (comparison.row.status === "incorrect") return [comparison.row];
    }
  }
  return comparisons.map(({ row }) => row);
}

/** A fresh process has not run the file's earlier tasks, so it would time other work than Vitest does. */
async function refuseReliance(
  sources: readonly VariantSource[],
  host: ProviderHost,
): Promise<void> {
  const signal = host.deadline(CHECK_MS_MAX);
  const reliance = host.relianceOf(sources);
  for (const source of sources) {
    const detail = await reliance.of(source, signal);
    if (detail !== null)
      throw new ReliantTask(
        `${source.variant} relies on an earlier task: ${revealed(detail)}. Make its input in a hook, or at the top of the file`,
      );
  }
}

/** Warns that the tasks will be timed in Vitest's process instead. */
function warnOfFallback(suite: string, reason: string): null {
  console.warn(
    `hearsay: ${suite} is not timed in separate processes: ${revealed(reason).split("\n")[0]}`,
  );
  return null;
}

/** The names of the `describe` blocks around a test, outermost first, and then its own name. */
function pathOf(test: Group["test"]): string[] {
  const path: string[] = [];
  for (let at: Named | undefined = test; at !== undefined && at !== test.file; at = at.suite) {
    path.unshift(at.name);
  }
  return path;
}

async function timeSingleTask(group: Group, seed: number, clock: Clock): Promise<PairedResult> {
  const { first } = await timeInVitestProcess(group, seed, clock);
  const ms = first.blocks.flatMap((blocks) => blocks.map(({ ns }) => ns / 1e6));
  return { ...resultOf(first.name, ms, median(ms)), paired: null };
}

/** Returns a row for each task against the first. Each row has a single round. */
async function compareInVitestProcess(
  group: Group,
  seed: number,
  clock: Clock,
): Promise<TimingRow[]> {
  const { startMs, first, others } = await timeInVitestProcess(group, seed, clock);
  const id = benchId(relative(process.cwd(), group.test.file.filepath), pathOf(group.test));
  // The rows share the elapsed time equally.
  const costMs = (clock.now() - startMs) / others.length;
  const rows: TimingRow[] = [];
  for (const other of others) {
    const row = rowOfPair(pairId(id, first.name, other.name), first, other, { seed, costMs });
    const difference = await findDifference(first.results, other.results);
    if (difference === null) rows.push(row);
    else rows.push({ ...row, ...difference, status: "incorrect", rounds: [] });
  }
  return rows;
}

/** A task's timed blocks (batches of calls), and what its first calls returned. */
type FinishedTask = TimedTask & { readonly results: SideResults };

/** Tasks take their turns in any order, and more than once. So each turn has a new Bench, which calls the hooks. */
function inOwnBench(declared: SuiteTask, options: BenchOptions): SuiteTask {
  const fresh = (): SuiteTask => {
    const { bench, turns } = turnsOf(Bench as BenchClass, [declared], options);
    return batchOf(turns, () => bench.run(), { note: () => undefined }, turns).tasks[0]!;
  };
  const task = fresh();
  return task.start === undefined ? task : { ...task, start: () => fresh().start!() };
}

/** @throws the error of the first task that failed, which Vitest reports like any error of a test */
async function timeInVitestProcess(
  { registrations, options = {} }: Group,
  seed: number,
  clock: Clock,
): Promise<{ startMs: number; first: FinishedTask; others: FinishedTask[] }> {
  const startMs = clock.now();
  const tasks = registrations.map(({ name, fn, fnOpts = {} }) =>
    inOwnBench({ name, run: fn, options: fnOpts }, options),
  );
  const plan = { seed, quads: QUADS, msMax: PASSES_MS_MAX * tasks.length };
  const [first, ...others] = (await timeInOneProcess(tasks, plan, clock)).map((entry) => {
    if (entry instanceof Error) throw entry;
    return entry;
  });
  return { startMs, first: first!, others };
}

/**
 * Converts the rows to Vitest's results, and prints each ratio. The first task's time is the median of its blocks. Each
 * other task's time is that median multiplied by the task's ratio to the first.
 */
function resultsOf(names: readonly string[], rows: readonly TimingRow[]): PairedResult[] {
  const [first, ...others] = names;
  const firstMs = msOf(rows[0]!, "A");
  const firstMedianMs = median(firstMs);
  const otherResults = others.map((name, index): PairedResult => {
    const row = rows[index]!;
    const { ratio, ci95 } = pairEstimate(row)!;
    const rounds = row.rounds.length;
    const interval = ci95 === null ? "" : ` (${ci95.map((end) => end.toFixed(3)).join(" to ")})`;
    const basis = rounds === 1 ? "one round: no verdict" : `${rounds} rounds of fresh processes`;
    console.log(
      `hearsay: ${name} takes ${ratio.toFixed(3)} times as long as ${first}${interval}, ${basis}`,
    );
    const paired = { over: first!, ratio, ci95, rounds };
    return { ...resultOf(name, msOf(row, "B"), firstMedianMs * ratio), paired };
  });
  return [{ ...resultOf(first!, firstMs, firstMedianMs), paired: null }, ...otherResults];
}

/** The milliseconds per call in each block of one side: "A" is the first task, and "B" the other. */
function msOf(row: TimingRow, side: "A" | "B"): number[] {
  return blocksOfSide(row, side).flatMap((blocks) => blocks.map((ns) => ns / 1e6));
}
