/** How a time ratio appears in tiles, tables and charts. */
import { isSure, isTooWide, type Interval } from "../shared/statistics/interval.js";
import { logAxis } from "./chart-axes.js";
import type { DotsModel } from "./chart.js";
import type { Fact } from "./facts.js";
import { factorRangeText, formatRange, formatValue } from "./format.js";
import type { ColumnDefinition } from "./table.js";
import { INTERVAL } from "./legend.js";

/** The sentence with which a report explains when it counts a run as faster or slower. */
export const DECIDED_BY = "A ratio is significant if its 95 % confidence interval excludes 1.";

export interface NamedRatio {
  readonly name: string;
  readonly ratio: number;
  readonly ci95: Readonly<Interval>;
}

export type Ratio = Omit<NamedRatio, "name">;

/** Stands in place of an interval that spans orders of magnitude. */
export const TOO_WIDE = "too few trials";

/** An interval is wide when its upper end is more than this factor from the ratio. */
const WIDE_INTERVAL_FACTOR = 1.25;

export function isWide({ ratio, ci95: [, high] }: Ratio): boolean {
  return high !== null && high > WIDE_INTERVAL_FACTOR * ratio;
}

/** A ratio's text for a table without intervals: "2.1×?" if it is not significant, "~2.1×" if its interval is wide. */
export function markedRatio(text: string, found: Ratio): string {
  if (!isSure(found)) return `${text}?`;
  return isWide(found) ? `~${text}` : text;
}

/** Explains the marks that `markedRatio` gives these ratios, a sentence each. */
export function markLegend(ratios: readonly Ratio[]): string[] {
  return [
    !ratios.every(isSure) && "? means cannot tell: the 95 % interval includes 1, or there is none.",
    ratios.filter(isSure).some(isWide) && "~ means that the 95 % interval is wider than ±25 %.",
  ].filter((sentence) => sentence !== false);
}

/** What a headline may quote of a significant ratio: the ratio, or else the ends of its wide interval. */
export function quotable(found: Ratio): number[] {
  return isWide(found) ? found.ci95.filter((end) => end !== null) : [found.ratio];
}

/** By what factors the faster side wins in these significant ratios: "2.1", or "1.5 to 3". */
export function gainText(ratios: readonly Ratio[]): string {
  return factorRangeText(ratios.flatMap(quotable).map((ratio) => Math.max(ratio, 1 / ratio)));
}

/** A ratio as one of the key figures below a headline. It is rounded as in headlines: "1.04×", "2.1×", "35×". */
export function ratioFact(name: string, found: Ratio, note?: string): Fact {
  const { ratio: value, ci95 } = found;
  const digits = value >= 1 && value < 2 ? 3 : 2;
  return {
    name,
    unit: "ratio",
    value,
    ...(isTooWide(ci95) ? { noInterval: TOO_WIDE } : { ci95 }),
    digits,
    verdict: isSure(found) ? undefined : "undecided",
    note,
  };
}

/**
 * Two table columns: a ratio, and its interval.
 * @param terminalTitles the titles of the two columns in the terminal, which leaves out a column without one
 */
export function ratioCells<Row>(
  title: string,
  ratioOf: (row: Row) => Ratio | null | undefined,
  ...terminalTitles: readonly string[]
): ColumnDefinition<Row>[] {
  return [
    [title, (row) => formatValue(ratioOf(row)?.ratio, "ratio"), "deciding", terminalTitles[0]],
    [
      "95 % interval",
      (row) =>
        isTooWide(ratioOf(row)?.ci95 ?? [null, null])
          ? TOO_WIDE
          : formatRange(ratioOf(row)?.ci95, "ratio"),
      "figure",
      terminalTitles[1],
    ],
  ];
}

/** A ratio for a dot chart, as [ratio, low, high]. A missing bound is replaced by the ratio. */
export function dotOf(found: Ratio | null | undefined): readonly [number, number, number] | null {
  if (found === null || found === undefined) return null;
  return [found.ratio, found.ci95[0] ?? found.ratio, found.ci95[1] ?? found.ratio];
}

/**
 * A dot chart of ratios on a log axis, with a reference line at 1.
 * @param label the label of the axis
 * @param referenceLabel the label of the line at 1
 */
export function ratioDots(
  given: Omit<DotsModel, "kind" | "x" | "range" | "reference">,
  label: string,
  referenceLabel = "equal",
): DotsModel {
  const dots = given.series.flatMap(({ values }) => values.filter((dot) => dot !== null));
  // A very wide interval would squeeze the others, so the axis covers only its ratio.
  const covered = dots.flatMap(([ratio, low, high]) =>
    isTooWide([low, high]) ? [ratio] : [ratio, low, high],
  );
  const x = logAxis(label, "ratio", [1, ...covered]);
  return {
    ...given,
    kind: "dots",
    x,
    range: INTERVAL,
    reference: { at: 1, label: referenceLabel },
  };
}
