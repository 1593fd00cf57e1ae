/**
 * Forest plots of the changes from a base to a head commit. Each benchmark is a row, with a mark at its change, a line
 * for its 95 % interval, and a band that covers changes below its "floor", the smallest change that counts.
 *
 * A verdict stores its change (`delta`) and interval (`ci95`) as ln(head / base). `changeOf` converts these to the
 * fractions that are plotted: 0.03 is 3 % slower.
 */
import { isOfSteps } from "../../../records/timing/estimate.js";
import type { ChartWithTable, ForestRow } from "../../chart.js";
import { formatValue, plural } from "../../format.js";
import { wholeText, tableOf } from "../../table.js";
import { quantile } from "../../../shared/statistics/quantile.js";
import { worstFirst } from "./order.js";
import {
  byWeight,
  changeOf,
  failsRun,
  intervalText,
  metricLabel,
  rank,
  stateOf,
  withinText,
  type Measured,
} from "./rows.js";
import { cellsOf, hasOutcomes, soleSimulation } from "./tables.js";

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

/**
 * The first chart has the rows that changed most. Within a chart, the largest slowdown comes first. Rows that have no
 * estimated change or gave wrong results are omitted.
 */
export function forestCharts(all: readonly Measured[]): readonly ChartWithTable[] {
  const mostChangedFirst = byWeight(all);
  const rows = mostChangedFirst.filter(
    ({ row }) => row.verdict.delta !== null && stateOf(row) !== "wrong",
  );
  const axisLimit = axisLimitFor(rows);
  const charts: ChartWithTable[] = [];
  let from = 0;
  while (from < rows.length) {
    const capacity = from === 0 ? FIRST_ROWS : NEXT_ROWS;
    const to = Math.min(rows.length, from + capacity);
    const title = chartTitle(from, to, rows);
    // `rank` is a row's change in multiples of its floor.
    const shown = rows.slice(from, to).toSorted((a, b) => rank(b.row) - rank(a.row));
    charts.push(forestChart(`forest-${charts.length + 1}`, title, worstFirst(shown), axisLimit));
    from = to;
  }
  return charts;
}

function chartTitle(from: number, to: number, rows: readonly Measured[]): string {
  const total = rows.length;
  if (from > 0) return `Benchmarks ${from + 1} to ${to} of ${total}`;
  if (to < total) return `The ${to} benchmarks that changed most, out of ${total}`;
  return soleSimulation(rows) ?? "Change by benchmark";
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
        "Changes within the band are ignored",
        ...(offScaleCount === 0
          ? []
          : [`${plural(offScaleCount, "mark")} out of range, drawn at the edge`]),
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
      rows: rows.map((one) =>
        forestRow(one, soleSimulation(rows) ? metricLabel(one.row) : one.name),
      ),
    },
    table: tableOf(
      `${title}: change and floor`,
      rows,
      cellsOf("Benchmark", "Change", "95 % interval", "Floor", "Verdict"),
    ),
  };
}

/** A row's change is either in time or in work, which is the count of executed steps. */
function axisLabel(rows: readonly Measured[]): string {
  if (hasOutcomes(rows)) return "change from base to head";
  const counted = rows.filter(({ row }) => isOfSteps(row)).length;
  if (counted === 0) return "change in time from base to head (right is slower)";
  return counted === rows.length
    ? "change in counted work from base to head"
    : "change in counted work (or in time, for rows with an interval)";
}

function forestRow(measured: Measured, name: string): ForestRow {
  const { delta, ci95, floor, state } = measured.row.verdict;
  const stateLabel = withinText([measured.row]);
  const value = changeOf(delta!);
  const changeSuffix = isOfSteps(measured.row) ? " steps" : `, 95 % interval ${intervalText(ci95)}`;
  return {
    name,
    state,
    ...(stateLabel !== null && { stateLabel }),
    value,
    low: ci95 === null ? value : changeOf(ci95[0]),
    high: ci95 === null ? value : changeOf(ci95[1]),
    // The band spans a factor of 1 + floor either way: a floor of 25 % gives −20 % to +25 %.
    band: [1 / (1 + floor) - 1, floor],
    words: [
      measured.name,
      verdictText(measured),
      `${formatValue(value, "change")}${changeSuffix}`,
      `floor ±${formatValue(floor, "percent")}`,
    ],
  };
}

/** The text that the tables show for this row in their "Verdict" column. */
function verdictText(measured: Measured): string {
  const [, formatCell] = cellsOf("Verdict")[0]!;
  const rowIndex = 0;
  return wholeText(formatCell(measured, rowIndex));
}

/** How far the axis extends on each side of 0. It covers most interval ends, and twice every row's floor. */
function axisLimitFor(rows: readonly Measured[]): number {
  const endsOf = ({ row: { kind, verdict } }: Measured): readonly number[] => {
    if (verdict.ci95 !== null) return verdict.ci95;
    // A step count has no interval, so its change stands in for the ends.
    return kind === "count" && verdict.delta !== 0 ? [verdict.delta!] : [];
  };
  // A failed outcome ends the timing early, and the wide intervals of those times would hide it.
  const hasFailedOutcome = hasOutcomes(rows.filter(failsRun));
  const ends = rows
    .filter(({ row }) => !hasFailedOutcome || stateOf(row) !== "inconclusive")
    .flatMap(endsOf)
    .map(changeOf)
    .map(Math.abs);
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
