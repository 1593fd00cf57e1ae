/** The time, speed-up and memory of each combination of a timed sweep. */
import type { SweepRecord, SweptTiming } from "../../../records/sweep/record.js";
import { isBusy } from "../../../shared/busy.js";
import { timeRatio } from "../../../shared/statistics/times.js";
import { isSure } from "../../../shared/statistics/interval.js";
import { formatBytes, formatDuration, NS_PER_MS } from "../../../shared/units.js";
import { fittingAxis } from "../../chart-axes.js";
import { withTable } from "../../chart-table.js";
import type { ChartWithTable, DotsModel } from "../../chart.js";
import type { Fact } from "../../facts.js";
import { formatMean } from "../../format.js";
import {
  BACKEND_LOOKS,
  BACKENDS,
  intervalText,
  speedupRangeText,
  speedupsChart,
  speedupText,
} from "../../speedups.js";
import { tableOf, withoutEmpty, type ColumnDefinition, type Table } from "../../table.js";
import { bareValue } from "../results.js";
import type { Answer } from "../run/answer/certainty.js";
import type { Combination } from "./combinations.js";

type Backend = (typeof BACKENDS)[number];

/** A combination with its timing. `elapsedMs` has the statistics of the time per trial for each backend that ran. */
type Timed = Combination & SweptTiming;

export function timedCombinations(all: readonly Combination[]): Timed[] {
  return all.flatMap((each) => (each.run.timing ? [{ ...each, ...each.run.timing }] : []));
}

export function speedTable({ settings }: SweepRecord, timed: readonly Timed[]): Table {
  // `workers` is the number actually used, which can be below the setting of the same name.
  const usesFewer = timed.some((each) => each.workers < Number(each.settings.get("workers")));
  const table = tableOf("Mean time per trial, ± 95 % confidence interval, and memory use", timed, [
    ...settings.map((setting, at): ColumnDefinition<Timed> => [
      setting.name,
      ({ run }) => bareValue(setting, run.values[at]!),
    ]),
    usesFewer && ["Used", ({ workers }) => String(workers)],
    ...BACKENDS.map((backend): ColumnDefinition<Timed> => [
      BACKEND_LOOKS[backend].label,
      (each) => timeText(each, backend),
    ]),
    ["Speed-up", ({ speedup }) => (speedup === null ? "–" : withInterval(speedup)), "deciding"],
    ["Memory", ({ memoryBytes }) => formatBytes(memoryBytes)],
  ]);
  // The settings identify a row, so their columns are its keys.
  const columns = table.columns.map((column, at) =>
    at < settings.length ? ({ ...column, align: "right", isKey: true } as const) : column,
  );
  return withoutEmpty({ ...table, columns });
}

function withInterval(speedup: NonNullable<Timed["speedup"]>): string {
  // A speed-up's `rounds` counts pairs of trials, not gossip rounds.
  const interval = speedup.rounds > 1 ? intervalText(speedup) : "one pair";
  return `${speedupText(speedup)} (${interval})`;
}

function timeText({ elapsedMs }: Timed, backend: Backend): string {
  const time = elapsedMs[backend];
  if (time === undefined || time.mean === null) return "–";
  const halfWidth = (time.ci95[1] ?? time.mean) - time.mean;
  return formatMean(time.mean, halfWidth, "duration");
}

/** The speed-ups, if both backends ran, and the times. */
export function speedCharts(timed: readonly Timed[]): ChartWithTable[] {
  if (timed.length === 0) return [];
  const compared = timed.flatMap(({ label, speedup, elapsedMs }) => {
    const nsOn = (backend: Backend): number => NS_PER_MS * (elapsedMs[backend]?.mean ?? 0);
    return speedup ? [{ name: label, ns: { wasm: nsOn("wasm"), ts: nsOn("ts") }, speedup }] : [];
  });
  const texts = {
    id: "sweep-speedups",
    title: "A trial on WASM and on TypeScript",
    summary: "Trials are paired by seed. A range beside a speed-up is its 95\u00a0% interval.",
  };
  return [
    ...(compared.length === 0 ? [] : [speedupsChart(compared, texts, "Combination")]),
    withTable(timeDots(timed), "Combination"),
  ];
}

function timeDots(timed: readonly Timed[]): DotsModel {
  const series = BACKENDS.map((backend) => ({
    ...BACKEND_LOOKS[backend],
    values: timed.map(({ elapsedMs: { [backend]: time } }) =>
      time === undefined ? null : ([time.mean!, time.min!, time.max!] as const),
    ),
  })).filter(({ values }) => values.some((value) => value !== null));
  const times = series.flatMap(({ values }) => values.flatMap((value) => value ?? []));
  return {
    id: "sweep-times",
    kind: "dots",
    range: "range of the trials",
    title: "Time per trial",
    summary: "Each line spans the range from the fastest trial to the slowest.",
    x: fittingAxis("wall time", "duration", times),
    rows: timed.map(({ label }) => label),
    series,
  };
}

/** A note on the range of significant speed-ups. Omitted if only one backend ran. */
export function speedupNotes(timed: readonly Timed[]): string[] {
  const compared = timed.flatMap(({ speedup }) => speedup ?? []);
  if (compared.length === 0) return [];
  const sure = compared.filter(isSure);
  if (sure.length === 0) return ["the trials cannot tell whether WASM or TypeScript is faster"];
  const undecidedCount = compared.length - sure.length;
  const rest =
    undecidedCount === 0
      ? ""
      : `; undecided in ${undecidedCount} of ${compared.length} combinations`;
  return [`WASM is ${speedupRangeText(sure)} as fast as TypeScript${rest}`];
}

/**
 * The headline for a sweep over worker counts, which affect only speed. Compares the lowest and highest count,
 * with the other settings at their last values.
 * @returns undefined if there are fewer than two worker counts
 */
export function workersAnswer(timed: readonly Timed[]): Answer<Combination> | undefined {
  const group = lastWorkersGroup(timed);
  if (group === undefined) return undefined;
  const fewest = group[0]!;
  const most = group.at(-1)!;
  if (fewest.workers === most.workers)
    return { sentence: "these trials cannot use more workers", facts: [], notes: [] };
  const backend = BACKENDS.find((name) => name in fewest.elapsedMs)!;
  const before = trialTimeOf(fewest, backend);
  const after = trialTimeOf(most, backend);
  const verdict = workersVerdict(fewest, most);
  const name = `Time per trial on ${BACKEND_LOOKS[backend].label}`;
  const fact: Fact = { name, measure: "elapsedMs", unit: "ms", ...after, before, verdict };
  const times = [before, after].map(({ value, of }) => `${formatDuration(value)} (${of})`);
  return {
    sentence:
      verdict === "undecided"
        ? "the trials cannot tell whether more workers are faster"
        : `more workers are ${verdict === "better" ? "faster" : "slower"}: time per trial goes from ${times.join(" to ")}`,
    facts: [fact],
    notes: most.inTurns
      ? []
      : [
          "each worker count ran at a different time, so background load on the machine can distort the comparison",
        ],
  };
}

/** The last group of combinations that differ only in their worker count, with the fewest workers first. */
function lastWorkersGroup(timed: readonly Timed[]): Timed[] | undefined {
  const otherSettingsOf = ({ settings }: Timed): string =>
    JSON.stringify([...settings].filter(([field]) => field !== "workers"));
  return [...Map.groupBy(timed, otherSettingsOf).values()]
    .findLast(({ length }) => length > 1)
    ?.toSorted((a, b) => Number(a.settings.get("workers")) - Number(b.settings.get("workers")));
}

/** A mean time per trial in ms, with its 95 % interval and the label of its combination (`of`). */
interface TrialTime {
  readonly value: number;
  readonly ci95: readonly [low: number | null, high: number | null];
  readonly of: string;
}

function trialTimeOf({ elapsedMs, label }: Timed, backend: Backend): TrialTime {
  const { mean, ci95 } = elapsedMs[backend]!;
  return { value: mean!, ci95, of: label };
}

function workersVerdict(fewest: Timed, most: Timed): "better" | "worse" | "undecided" {
  // Other processes take most from the largest number of workers.
  if ([fewest, most].some(({ waitedShare }) => isBusy(waitedShare))) return "undecided";
  const timesOf = ({ run }: Timed) => ({ ms: run.trialValues?.["elapsedMs"] ?? [] });
  const { verdict } =
    timeRatio(timesOf(most), timesOf(fewest), most.inTurns ? "paired" : "unpaired") ?? {};
  if (verdict === undefined) return "undecided";
  return verdict === "faster" ? "better" : "worse";
}

/** The columns that a timed sweep adds to its CSV. */
export const SPEED_COLUMNS: Readonly<Record<string, (timing: SweptTiming) => number | null>> = {
  workersUsed: ({ workers }) => workers,
  wasmMs: ({ elapsedMs }) => elapsedMs.wasm?.mean ?? null,
  tsMs: ({ elapsedMs }) => elapsedMs.ts?.mean ?? null,
  speedup: ({ speedup }) => speedup?.ratio ?? null,
  speedupLow: ({ speedup }) => speedup?.ci95[0] ?? null,
  speedupHigh: ({ speedup }) => speedup?.ci95[1] ?? null,
  trialMemoryBytes: ({ memoryBytes }) => memoryBytes,
};
