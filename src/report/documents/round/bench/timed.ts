/** The times of the combinations of `hearsay bench --run`, and the ratios between them. */
import type { Part } from "../../../../records/round-parts.js";
import type { RoundRecord } from "../../../../records/round/record.js";
import type { RunRecord, RunVariant } from "../../../../records/run/record.js";
import { NS_PER_MS } from "../../../../shared/units.js";
import { formatValue } from "../../../format.js";
import { INTERVAL_SPAN_MAX, type Ratio } from "../../../ratio-words.js";
import { NO_VALUE } from "../../../table.js";
import { wordsOf, type Value } from "../../results.js";
import { timedRoundOf } from "../../run/kernels.js";
import { prepareRuns, speedupOf, type Run } from "../../run/runs.js";
import { accountOf, meanTime } from "../account.js";
import { PART_NAMES, roundPartsOf, wholeTimes } from "../parts.js";

/** A part of a round, or all of it. */
export type Piece = Part | "whole";

export const PIECE_NAMES = { ...PART_NAMES, whole: "the whole round" } as const;

/** A combination, whose `settings` are only those with several values. */
export interface Timed extends Run {
  /** Its parts, if its model times them, and then the whole round. */
  readonly pieces: readonly Piece[];
  readonly speedup: Ratio | undefined;
}

export function timedOf({ settings: varied, combinations, title }: RoundRecord): Timed[] {
  return combinations.map(({ values, run: record }, index) => {
    const [run] = prepareRuns([record]) as [Run];
    const round = timedRoundOf(run);
    const settings = new Map<string, Value>(varied.map(({ field }, at) => [field, values[at]!]));
    return {
      ...run,
      index,
      settings,
      label: wordsOf(varied, { settings }).join(", ") || title,
      pieces: round === undefined ? ["whole"] : accountOf(round).map(({ part }) => part),
      speedup: round?.speedup ?? speedupOf(run) ?? undefined,
    };
  });
}

const partsOf = (record: RunRecord, arm: RunVariant) => roundPartsOf({ ...record, arms: [arm] });

/**
 * The time of a piece in the mean round of each trial, in ms.
 * @param backend an index of the record's `arms`
 */
export function trialTimes(record: RunRecord, piece: Piece, backend = 0): readonly number[] {
  const arm = record.arms[backend]!;
  const byTrial = partsOf(record, arm)?.backends[0]!.byTrial;
  if (byTrial !== undefined) return piece === "whole" ? wholeTimes(byTrial) : byTrial[piece];
  return arm.trials.map(({ elapsedMs, rounds }) => elapsedMs / Math.max(1, rounds));
}

/** The mean time of a piece in ns, as the table of a run has it. */
export function meanNs({ record }: Timed, piece: Piece, backend = 0): number {
  const parts = partsOf(record, record.arms[backend]!);
  const row = parts && accountOf({ parts }).find(({ part }) => part === piece);
  return NS_PER_MS * (row?.ms[0] ?? meanTime(trialTimes(record, piece, backend)));
}

export const timeText = (timed: Timed, piece: Piece, backend = 0): string =>
  formatValue(meanNs(timed, piece, backend), "nanoseconds");

export const nodesOf = ({ record }: Timed): number => record.scenario.nodes;

/** The workers that ran, which may be fewer than those asked for. */
export const workersOf = ({ variant }: Timed): number => variant!.workers;

/** "−11 % (−14 to −8)". */
export function changeCell(change: Ratio | null | undefined): string {
  if (!change) return NO_VALUE;
  const percent = (ratio: number): string =>
    formatValue(Math.round(100 * (ratio - 1)) / 100, "change");
  const [low, high] = change.ci95;
  if (low === null || high === null) return percent(change.ratio);
  const ends = [low, high].map((end) => percent(end).replace(/\s%/, "")).join(" to ");
  return `${percent(change.ratio)} (${high > INTERVAL_SPAN_MAX * low ? "too few trials" : ends})`;
}
