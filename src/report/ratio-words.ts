/** Time ratios: whether one is significant, and how it appears in tiles, tables and charts. */
import type { Interval } from "../shared/statistics/interval.js";
import { logAxis } from "./chart-axes.js";
import type { DotsModel } from "./chart.js";
import type { Fact } from "./facts.js";
import { formatRange, formatValue } from "./format.js";
import type { Cell } from "./table.js";

/** The rule behind every count of faster and slower runs. */
export const DECIDED_BY = "A ratio is significant if its 95 % confidence interval excludes 1.";

export interface NamedRatio {
  readonly name: string;
  readonly ratio: number;
  readonly ci95: Readonly<Interval>;
}

/** Whether a ratio is significant: its interval excludes 1. */
export function isSure({ ci95: [low, high] }: Pick<NamedRatio, "ci95">): boolean {
  return low !== null && high !== null && (low > 1 || high < 1);
}

export type Ratio = Omit<NamedRatio, "name">;

/** A tile for a ratio, rounded like `factorText` so that it matches the headline. */
export function ratioFact(name: string, found: Ratio, note?: string): Fact {
  const { ratio: value, ci95 } = found;
  const digits = value >= 1 && value < 2 ? 3 : 2;
  return {
    name,
    unit: "ratio",
    value,
    ci95,
    digits,
    verdict: isSure(found) ? undefined : "undecided",
    note,
  };
}

/**
 * The columns of a ratio and of its interval.
 * @param short their titles in the terminal
 */
export function ratioCells<Row>(
  title: string,
  of: (row: Row) => Ratio | null | undefined,
  ...short: readonly string[]
): Cell<Row>[] {
  return [
    [title, (row) => formatValue(of(row)?.ratio, "ratio"), "figure", short[0]],
    ["95 % interval", (row) => formatRange(of(row)?.ci95, "ratio"), "figure", short[1]],
  ];
}

/** A ratio for a dot chart, as [ratio, low, high]. A missing bound is replaced by the ratio. */
export function dotOf(found: Ratio | null | undefined): readonly [number, number, number] | null {
  if (found === null || found === undefined) return null;
  return [found.ratio, found.ci95[0] ?? found.ratio, found.ci95[1] ?? found.ratio];
}

/** An interval whose bounds differ by more than this factor is too wide to be informative. */
export const INTERVAL_SPAN_MAX = 100;

/** A chart of ratios around 1. A very wide interval would squeeze the others, so it extends beyond the plot. */
export function ratioDots(
  given: Omit<DotsModel, "kind" | "x" | "reference">,
  label: string,
  equal = "equal",
): DotsModel {
  const dots = given.series.flatMap(({ values }) => values.filter((dot) => dot !== null));
  const ends = dots.flatMap((dot) => (dot[2] > INTERVAL_SPAN_MAX * dot[1] ? dot[0] : dot));
  const x = logAxis(label, "ratio", [1, ...ends]);
  return { ...given, kind: "dots", x, reference: { at: 1, label: equal } };
}
