/**
 * Exports a timing record for benchmark tracking services. The record compares two commits, base and head, with a row
 * per benchmark and metric. The export has one number per row: the head's. There are two formats:
 * - Bencher Metric Format, version 1: bencher.dev/docs/reference/bencher-metric-format.
 * - github-action-benchmark's customSmallerIsBetter: a list of name, unit, value and, where there is one, range and
 *   extra (benchmark-action/github-action-benchmark README).
 */
import { blocksOfSide } from "../../../records/timing/estimate.js";
import { InputError } from "../../../shared/errors.js";
import type { TimingRecord, TimingRow } from "../../../records/timing/record.js";
import { WORK_METRIC, WORK_UNIT } from "../../../records/timing/work.js";
import { medianInterval } from "../../../shared/statistics/bootstrap.js";
import { median } from "../../../shared/statistics/quantile.js";
import { isPartOfFile } from "../timing/listings.js";

/** Bencher's length limits for benchmark and measure names. */
const NAME_MAX = 1024;
const MEASURE_MAX = 64;
/** The number of resamples for a bootstrap confidence interval. */
const RESAMPLES = 10_000;
/** A timing calls the base side "A", and the head side "B". */
const HEAD_SIDE = "B";

export interface Exported {
  readonly text: string;
  /** The number of exportable rows that were left out for lack of a value. */
  readonly omitted: number;
  /** The number of benchmarks that were not timed because base and head do the same work. */
  readonly untimed: number;
}

/** The number that is exported for one row. */
interface Figure {
  readonly row: TimingRow;
  readonly value: number;
  /** The 95 % interval of the value. Null unless the row was timed in at least two rounds. */
  readonly ci95: readonly [number, number] | null;
}

export function renderBencher(record: TimingRecord): Exported {
  const { figures, ...counts } = figuresOf(record);
  const benchmarks = new Map<string, Record<string, object>>();
  for (const { row, value, ci95 } of figures) {
    // A plain wall-clock time goes to "latency", Bencher's built-in measure in nanoseconds.
    const measure = row.kind === "wall" && row.metric === "wall" ? "latency" : row.metric;
    if (row.id.length > NAME_MAX || measure.length > MEASURE_MAX) {
      throw new InputError(
        `Bencher accepts names of up to ${NAME_MAX} characters and measures of up to ${MEASURE_MAX} characters, got ${row.id.length} and ${measure.length}`,
      );
    }
    const bounds = ci95 === null ? {} : { lower_value: ci95[0], upper_value: ci95[1] };
    benchmarks.set(row.id, { ...benchmarks.get(row.id), [measure]: { value, ...bounds } });
  }
  // A name has one entry for each set of parameters. Here the parameters are part of the name.
  const entries = benchmarks.entries().map(([name, measures]) => [name, [{ measures }]]);
  return { text: json(Object.fromEntries(entries)), ...counts };
}

export function renderGithubAction(record: TimingRecord): Exported {
  const { figures, ...counts } = figuresOf(record);
  const { commits } = record.header;
  const entries = figures.map(({ row, value, ci95 }) => ({
    name: row.metric === "wall" ? row.id : `${row.id} ${row.metric}`,
    unit: row.unit,
    value,
    ...(ci95 === null ? {} : { range: `± ${((ci95[1] - ci95[0]) / 2).toPrecision(3)}` }),
    extra: `${row.verdict.state} against ${commits.base ?? "the base"}, ${row.verdict.rounds} rounds`,
  }));
  return { text: json(entries), ...counts };
}

function figuresOf({ rows }: TimingRecord): Omit<Exported, "text"> & { figures: Figure[] } {
  const exportable = rows.filter(isExportable);
  const measured = exportable.flatMap((row) => measuredFigure(row) ?? []);
  // If no work changed, nothing was timed. The services reject an empty list, so export step counts instead.
  const figures =
    measured.length > 0 ? measured : exportable.flatMap((row) => stepCountFigure(row) ?? []);
  if (figures.length === 0) throw new InputError("the record has no timings for the head");
  const untimed = exportable.filter(
    (row) => stepCountFigure(row) !== null && measuredFigure(row) === null,
  );
  return { figures, omitted: exportable.length - figures.length, untimed: untimed.length };
}

/**
 * False for a "canary", which only tests the measurement itself, and for the size of a single section or function of a
 * WASM file.
 */
function isExportable(row: TimingRow): boolean {
  return row.scope !== "canary" && !isPartOfFile(row);
}

/**
 * For a benchmark that was not timed because its work is unchanged: the head's count of executed steps per call, as
 * `--count` would export it. Null for any other row.
 */
function stepCountFigure(row: TimingRow): Figure | null {
  if (row.work === undefined || row.verdict.reason !== "same-work") return null;
  const counted = { ...row, kind: "count", metric: WORK_METRIC, unit: WORK_UNIT } as const;
  return { row: counted, value: row.work.head, ci95: null };
}

/** The head's value for a row, or null if it has none. */
function measuredFigure(row: TimingRow): Figure | null {
  if (row.kind === "wall") return wallTimeFigure(row);
  // Other kinds of row, such as a file size, store a single value per commit in `exact`.
  return row.exact === null ? null : { row, value: row.exact.head, ci95: null };
}

/** A timing has several rounds, and each round times several blocks of calls. The value is the median of medians. */
function wallTimeFigure(row: TimingRow): Figure | null {
  if (row.status !== "measured") return null;
  // Confirmation rounds are left out, because they ran only after a slow result.
  const rounds = row.rounds.filter(({ confirms }) => !confirms);
  const blockTimesByRound = blocksOfSide({ ...row, rounds }, HEAD_SIDE);
  const medians = blockTimesByRound.map(median);
  if (medians.length === 0) return null;
  const ci95 =
    medians.length < 2
      ? null
      : medianInterval(medians, { level: 0.95, resamples: RESAMPLES, random: seededRandom() });
  return { row, value: median(medians), ci95 };
}

/** A fixed seed, so that a record always gives the same file. The generator is from Numerical Recipes. */
function seededRandom(): () => number {
  let state = 1;
  return () => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return state / 2 ** 32;
  };
}

function json(value: unknown): string {
  return `${JSON.stringify(value, null, 2)}\n`;
}
