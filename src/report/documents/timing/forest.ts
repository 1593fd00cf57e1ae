/**
 * Forest plots of measured changes, with one row per benchmark. The first plot has the rows that
 * changed most.
 */
import type { ChartWithTable, ForestRow } from "../../chart.js";
import { formatValue, plural } from "../../format.js";
import { wholeText, tableOf } from "../../table.js";
import { quantile } from "../../../shared/statistics/quantile.js";
import { countsOf } from "./answer.js";
import {
  byWeight,
  changeOf,
  intervalText,
  isOfSteps,
  rank,
  stateOf,
  type Measured,
} from "./rows.js";
import { cellsOf } from "./tables.js";

/** Rows per chart: the first chart fits on the screen, and later ones on a printed page. */
const FIRST_ROWS = 16;
const NEXT_ROWS = 40;
/**
 * The axis ends just past this quantile of all interval ends, and at most at a change of +900 % (tenfold). Marks
 * beyond it are drawn at the edge.
 */
const AXIS_QUANTILE = 0.95;
const AXIS_LIMIT_MAX = 9;
/** The axis spans at least ±1 %. */
const AXIS_LIMIT_MIN = 0.01;

/** Omits rows that have no estimated change or gave wrong results. Each chart lists the largest slowdown first. */
export function forestCharts(all: readonly Measured[]): readonly ChartWithTable[] {
  const rows = byWeight(all).filter(
    ({ row }) => row.verdict.delta !== null && stateOf(row) !== "wrong",
  );
  const axisLimit = axisLimitFor(rows);
  const charts: ChartWithTable[] = [];
  for (let from = 0; from < rows.length;) {
    const to = Math.min(rows.length, from + (from === 0 ? FIRST_ROWS : NEXT_ROWS));
    const firstTitle =
      to === rows.length
        ? "Change by benchmark"
        : `The ${to} of ${rows.length} benchmarks that changed most`;
    const title = from === 0 ? firstTitle : `Benchmarks ${from + 1} to ${to} of ${rows.length}`;
    const shown = rows.slice(from, to).toSorted((a, b) => rank(b.row) - rank(a.row));
    charts.push(forestChart(`forest-${charts.length + 1}`, title, shown, axisLimit));
    from = to;
  }
  return charts;
}

function forestChart(
  id: string,
  title: string,
  rows: readonly Measured[],
  axisLimit: number,
): ChartWithTable {
  const offScaleCount = rows.filter(
    ({ row }) => Math.abs(changeOf(row.verdict.delta!)) > axisLimit,
  ).length;
  return {
    model: {
      id,
      title,
      summary: [
        countsOf(rows).join(", "),
        "Changes within the band are ignored",
        ...(offScaleCount === 0
          ? []
          : [`${plural(offScaleCount, "mark")} at the edge, outside the scale`]),
      ].join(". "),
      kind: "forest",
      x: {
        label: axisLabel(rows),
        format: "change",
        scale: "linear",
        // Nothing can fall by more than 100 %.
        min: -Math.min(1, axisLimit),
        max: axisLimit,
      },
      rows: rows.map(forestRow),
    },
    table: tableOf(
      `${title}: change and floor`,
      rows,
      cellsOf("Benchmark", "Change", "95 % interval", "Floor", "Verdict"),
    ),
  };
}

function axisLabel(rows: readonly Measured[]): string {
  const counted = rows.filter(({ row }) => isOfSteps(row)).length;
  if (counted === 0) return "change in time from base to head (right is slower)";
  return counted === rows.length
    ? "change in counted work from base to head"
    : "change in counted work (or in time, for rows with an interval)";
}

function forestRow(measured: Measured): ForestRow {
  const { delta, ci95, floor, state } = measured.row.verdict;
  const [value, low, high] = [delta!, ...(ci95 ?? [delta!, delta!])].map(changeOf);
  const [verdict = ""] = cellsOf("Verdict").map(([, text]) => text(measured, 0));
  return {
    name: measured.name,
    state,
    value: value!,
    low: low!,
    high: high!,
    // Within a factor of 1 + floor either way.
    band: [1 / (1 + floor) - 1, floor],
    words: [
      measured.name,
      wholeText(verdict),
      `${formatValue(value, "change")}${isOfSteps(measured.row) ? " steps" : `, 95 % interval ${intervalText(ci95)}`}`,
      `floor ±${formatValue(floor, "percent")}`,
    ],
  };
}

/** The symmetric axis limit. It covers most interval bounds and every benchmark's threshold (floor). */
function axisLimitFor(rows: readonly Measured[]): number {
  // A step count has no interval, so its change stands in for the ends.
  const endsOf = ({ row: { kind, verdict } }: Measured): readonly number[] =>
    verdict.ci95 ?? (kind === "count" && verdict.delta !== 0 ? [verdict.delta!] : []);
  const ends = rows.flatMap(endsOf).map(changeOf).map(Math.abs);
  const quantileEnd =
    ends.length === 0
      ? 0
      : quantile(
          ends.toSorted((a, b) => a - b),
          AXIS_QUANTILE,
        );
  const limitForFloors = 2 * Math.max(0, ...rows.map(({ row }) => row.verdict.floor));
  const limitForIntervals = Math.min(AXIS_LIMIT_MAX, quantileEnd * 1.1);
  return Math.max(AXIS_LIMIT_MIN, limitForFloors, limitForIntervals);
}
