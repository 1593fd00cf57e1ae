/** The times of the combinations of `hearsay bench --run`, and the ratios between them. */
import type { Span } from "../../../../records/round-parts.js";
import type { RoundRecord } from "../../../../records/round/record.js";
import { timeRatio, type TimeRatio } from "../../../../shared/statistics/times.js";
import { NS_PER_MS } from "../../../../shared/units.js";
import { formatValue } from "../../../format.js";
import { TOO_WIDE, type Ratio } from "../../../ratio-words.js";
import { NO_VALUE } from "../../../table.js";
import { wordsOf, type Value } from "../../results.js";
import { prepareRuns, speedupOf, type Run } from "../../run/runs.js";
import { accountOf, meanTime } from "../account.js";
import { nounOf, PART_NAMES, PARTS, roundPartsOf, spanOf, timesOf, type Piece } from "../parts.js";

/** A combination, whose `settings` are only those with several values. */
export interface Timed extends Run {
  /** What its times cover, which is the same for all combinations. */
  readonly span: Span;
  /** Its parts, if its model times them, and then the whole. */
  readonly pieces: readonly Piece[];
  readonly speedup: Ratio | undefined;
}

export function timedOf({ settings: varied, combinations, title }: RoundRecord): Timed[] {
  const span = spanOf(combinations.map(({ run }) => run));
  return combinations.map(({ values, run: record }, index) => {
    const [run] = prepareRuns([record]) as [Run];
    const settings = new Map<string, Value>(varied.map(({ field }, at) => [field, values[at]!]));
    const timesOn = (backend: number) => timesOf(record, "whole", span, backend);
    return {
      ...run,
      index,
      settings,
      label: wordsOf(varied, { settings }).join(", ") || title,
      span,
      pieces: roundPartsOf(record, span) === undefined ? ["whole"] : [...PARTS, "whole"],
      speedup: speedupOf(run) ? timeRatio(timesOn(1), timesOn(0), "paired") : undefined,
    };
  });
}

export const pieceName = (piece: Piece, timed: Pick<Timed, "span">): string =>
  piece === "whole" ? `the whole ${nounOf(timed)}` : PART_NAMES[piece];

/** The time of a piece in each trial that has one, in ms. */
export function trialTimes(
  { record, span }: Pick<Timed, "record" | "span">,
  piece: Piece,
  backend = 0,
): number[] {
  return timesOf(record, piece, span, backend).ms.flatMap((ms) => ms ?? []);
}

/** How many times as long as `base` a piece takes. Combinations of one size took turns, so their trials are pairs. */
export function ratioOf(timed: Timed, base: Timed, piece: Piece = "whole"): TimeRatio | undefined {
  const times = ({ record, span }: Timed) => timesOf(record, piece, span);
  return timeRatio(
    times(timed),
    times(base),
    nodesOf(timed) === nodesOf(base) ? "paired" : "unpaired",
  );
}

/** The mean time of a piece in ns, as the table of a run has it. */
export function meanNs(timed: Timed, piece: Piece, backend = 0): number {
  const { record, span } = timed;
  const parts = roundPartsOf({ ...record, arms: [record.arms[backend]!] }, span);
  const row = parts && accountOf({ parts }).find(({ part }) => part === piece);
  return NS_PER_MS * (row?.ms[0] ?? meanTime(trialTimes(timed, piece, backend)));
}

export const timeText = (timed: Timed, piece: Piece, backend = 0): string =>
  formatValue(meanNs(timed, piece, backend), "nanoseconds");

export const nodesOf = ({ record }: Timed): number => record.scenario.nodes;

/** The workers that ran, which may be fewer than those asked for. */
export const workersOf = ({ variant }: Timed): number => variant!.workers;

/** "−11 % (−14 to −8)". */
export function changeCell(change: TimeRatio | undefined): string {
  if (change === undefined) return NO_VALUE;
  const percent = (ratio: number): string =>
    formatValue(Math.round(100 * (ratio - 1)) / 100, "change");
  const ends = change.ci95.flatMap((end) => (end === null ? [] : percent(end).replace(/\s%/, "")));
  return `${percent(change.ratio)} (${ends.join(" to ") || TOO_WIDE})`;
}
