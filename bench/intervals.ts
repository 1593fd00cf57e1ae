/**
 * `node bench/intervals.ts [--runs N] [--trials N] [WORD]` runs each case many times, from first seeds that are far apart.
 * It exits with 1 if a measure depends on consecutive seeds, or if 95 % intervals hold the long-run mean (that of all
 * runs) in less than 90 % of the runs, by more than chance. Without --trials, a run has its default number of trials.
 */
import { parseArgs } from "node:util";
import type { RunRecord } from "../src/index.js";
import type * as Ties from "../src/shared/statistics/ties.js";
import type * as Pool from "../src/workers/pool.js";
import { loadBuilt, printRow, type Library } from "./built.ts";
import { CASES, type Case } from "./calibration/cases.ts";
import { dependenceOf } from "./calibration/dependence.ts";

const AIM = 0.9;
/** More than any default number of trials, so that no two runs share a seed. */
const SEED_STEP = 1000;
/** A suspected dependence is tested again with this many times the runs, which miss a real one far less often. */
const CONFIRMING_FACTOR = 4;
/** These measures are times of the machine, which no seed decides. */
const TIMED = /^(elapsed|cpu|kernelMs|nodeRounds|setup)|PerSecond$/;

/** A number of intervals, how many of them held the mean, and how many missed it with a warning. */
interface Tally {
  intervals: number;
  held: number;
  warned: number;
}

/** For each measure, the values of each run's trials. */
type Measures = ReadonlyMap<string, number[][]>;

const { values: flags, positionals } = parseArgs({
  options: { runs: { type: "string" }, trials: { type: "string" } },
  allowPositionals: true,
});
const { runScenario } = await loadBuilt<Library>("index.js");
const { hasOwnBound, isUnanimous, restsOnFew } = await loadBuilt<typeof Ties>("statistics/ties.js");
// To start threads would take longer than the trials do.
(await loadBuilt<typeof Pool>("workers/pool.js")).reuseThreads();

async function recordsOf({ scenario }: Case, firstRun: number, runs: number): Promise<RunRecord[]> {
  const trials = flags.trials === undefined ? {} : { trials: Number(flags.trials) };
  const records: RunRecord[] = [];
  for (let run = firstRun; run < firstRun + runs; run++) {
    const seed = 1 + run * SEED_STEP;
    records.push(
      await runScenario({
        ...scenario,
        ...trials,
        seed,
        backend: "wasm",
        workers: 1,
        observe: false,
      }),
    );
  }
  return records;
}

/** The measures that vary and that every trial has. */
function varyingMeasures(records: readonly RunRecord[]): Measures {
  const names = Object.keys(records[0]!.arms[0]!.summary).filter((name) => !TIMED.test(name));
  const measures = names.map((name) => {
    const runs = records.map(({ arms }) =>
      arms[0]!.trials.map(({ metrics }) => metrics[name] ?? NaN),
    );
    return [name, runs] as const;
  });
  return new Map(
    measures.filter(([, runs]) => {
      const distinct = new Set(runs.flat().map((value) => value.toPrecision(10)));
      return distinct.size > 1 && !distinct.has("NaN");
    }),
  );
}

/** The measures that seem to depend on consecutive seeds, each with the variance between runs over that within them. */
function dependentMeasures(measures: Measures): Map<string, number> {
  const ratios = new Map<string, number>();
  for (const [name, runs] of measures) {
    const trials = Math.min(...runs.map((run) => run.length));
    const { ratio, isDependent } = dependenceOf(runs.map((run) => run.slice(0, trials)));
    if (isDependent) ratios.set(name, ratio);
  }
  return ratios;
}

/** Among some thousand measures, chance alone flags one now and then. So more runs with new seeds must confirm it. */
async function judgeDependence(each: Case, measures: Measures, runs: number): Promise<void> {
  const suspects = dependentMeasures(measures);
  if (suspects.size === 0) return;
  const more = await recordsOf(each, runs, CONFIRMING_FACTOR * runs);
  const confirmed = dependentMeasures(varyingMeasures(more));
  for (const [name, ratio] of new Map([...suspects, ...confirmed])) {
    const verdict = confirmed.has(name) ? "depends on the seeds" : "was flagged by chance";
    console.log(`  ${name} ${verdict}: runs vary ${ratio.toFixed(2)} times as much as trials`);
  }
  if (confirmed.size > 0) process.exitCode = 1;
}

function tallyOf(records: readonly RunRecord[], name: string, values: readonly number[]): Tally {
  const mean = values.reduce((sum, value) => sum + value) / values.length;
  const summaries = records.map(({ arms }) => arms[0]!.summary[name]!);
  const missed = summaries.filter(({ ci95: [low, high] }) => mean < low! || mean > high!);
  const measure = { name, unit: records[0]!.measures?.[name]?.unit };
  const warned = missed
    .filter((summary) => isUnanimous(summary) || restsOnFew(summary))
    .filter((summary) => !hasOwnBound(measure, summary));
  return {
    intervals: summaries.length,
    held: summaries.length - missed.length,
    warned: warned.length,
  };
}

function isMostlyTied(values: readonly number[]): boolean {
  const median = values.toSorted((a, b) => a - b)[values.length >> 1];
  return 2 * values.filter((value) => value === median).length > values.length;
}

function judge(title: string, { intervals, held, warned }: Tally): void {
  const percent = (count: number): string => `${((100 * count) / intervals).toFixed(1)} %`;
  printRow(`  ${title}`, String(intervals), percent(held), percent(held + warned));
  const twoStandardErrors = 2 * Math.sqrt((AIM * (1 - AIM)) / intervals);
  if ((held + warned) / intervals >= AIM - twoStandardErrors) return;
  console.log("    too low");
  process.exitCode = 1;
}

const totals = {
  tied: { intervals: 0, held: 0, warned: 0 },
  others: { intervals: 0, held: 0, warned: 0 },
};
printRow("", "intervals", "held", "or warned");
for (const each of CASES.filter(({ title }) => title.includes(positionals[0] ?? ""))) {
  const records = await recordsOf(each, 0, Number(flags.runs ?? each.runs));
  const measures = varyingMeasures(records);
  const trials = Math.min(...records.map(({ arms }) => arms[0]!.trials.length));
  console.log(
    `${each.title}: ${records.length} runs of ${trials} trials or more, ${measures.size} measures vary`,
  );
  await judgeDependence(each, measures, records.length);
  for (const [name, runs] of measures) {
    const tally = tallyOf(records, name, runs.flat());
    if (each.measures?.includes(name) === true) judge(name, tally);
    if (records[0]!.scenario.answer?.includes(name) !== true) continue;
    const total = isMostlyTied(runs.flat()) ? totals.tied : totals.others;
    for (const field of ["intervals", "held", "warned"] as const) total[field] += tally[field];
  }
}
console.log("The main measures of all cases");
if (totals.tied.intervals > 0) judge("mostly tied", totals.tied);
if (totals.others.intervals > 0) judge("others", totals.others);
