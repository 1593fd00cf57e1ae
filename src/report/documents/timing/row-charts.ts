/**
 * Detail charts for one benchmark. A quad is four timed blocks that give one estimate of the change, and the floor
 * is the smallest change that counts.
 */
import type { TimingRow } from "../../../records/timing/record.js";
import { quantile } from "../../../shared/statistics/quantile.js";
import { quadLogRatio, roundLogRatio } from "../../../shared/statistics/quads.js";
import type { Axis, ChartWithTable, ScatterPoint } from "../../chart.js";
import { formatValue, plural } from "../../format.js";
import { changeOf, changeText } from "./rows.js";
import { tableOf, type Cell, type Table } from "../../table.js";
import { roundEnds, shareAxis } from "../../chart-axes.js";

/** Share of a round's width over which its quads are spread. */
const SPREAD = 0.6;
/** The series style of the lines that mark the floor. */
const FLOOR_STYLE = 6;
const SHOWN_QUANTILES = [0.05, 0.25, 0.5, 0.75, 0.95] as const;

/** The cumulative distributions of the per-quad changes and the per-round medians. */
export function distributionChart({ rounds, verdict, id }: TimingRow): ChartWithTable {
  const quads = ascending(rounds.flatMap(({ quads: all }) => all.map(quadLogRatio)));
  const medians = ascending(rounds.map(roundLogRatio));
  const slower = quads.filter((change) => change > 0).length / quads.length;
  const [low, high] = boundsWithMargin(quads);
  // A distant floor is left out, so that the shape stays visible.
  const floors = floorsOf(verdict).filter((floor) => floor > low && floor < high);
  return {
    model: {
      id: "row-distribution",
      title: "Distribution of quads",
      summary: `the head was slower in ${formatValue(slower, "percent")} of ${plural(quads.length, "quad")} for ${id}`,
      kind: "lines",
      x: changeAxis(low, high),
      y: shareAxis("share of quads at or below"),
      series: [
        { label: "quads", style: 0, points: cumulativeSteps(quads, low, high) },
        { label: "round medians", style: 1, points: cumulativeSteps(medians, low, high) },
        ...floors.map((x) => ({ label: "floor", style: FLOOR_STYLE, points: verticalLine(x) })),
      ],
    },
    table: tableOf(
      "Quantiles of the changes",
      [
        { name: "quads", values: quads },
        { name: "round medians", values: medians },
      ],
      [
        ["Sample", ({ name }) => name],
        ...SHOWN_QUANTILES.map((share): Cell<{ readonly values: readonly number[] }> => [
          formatValue(share, "percent"),
          ({ values }) => formatValue(quantile(values, share), "change"),
        ]),
      ],
    ),
  };
}

function changeAxis(min: number, max: number): Axis {
  return { label: "change from base to head", format: "change", scale: "linear", min, max };
}

function verticalLine(x: number): [number, number][] {
  return [
    [x, 0],
    [x, 1],
  ];
}

/** The lower and upper limit of the changes that do not count: a factor of 1 + floor either way. */
function floorsOf({ floor }: TimingRow["verdict"]): readonly number[] {
  return [1 / (1 + floor) - 1, floor];
}

/** Every quad's change in time order, with the median of each round and the floor. */
export function differencesChart(row: TimingRow): ChartWithTable {
  const { rounds, verdict } = row;
  const changes = rounds.flatMap(({ quads }) => quads.map(quadLogRatio));
  const [low, high] = boundsWithFloor(ascending(changes), verdict.floor);
  const pointOf = (x: number, logRatio: number, name: string): ScatterPoint => {
    const change = changeOf(logRatio);
    const y = Math.min(high, Math.max(low, change));
    return { x, y, words: [name, formatValue(change, "change")] };
  };
  // The quads of either the confirmation rounds, which recheck a verdict, or the ordinary rounds.
  const quadPoints = ({ confirms }: { confirms: boolean }): ScatterPoint[] =>
    rounds.flatMap((round, index) =>
      round.quads.flatMap((quad, quadIndex) => {
        if (round.confirms !== confirms) return [];
        // Spread a round's quads evenly around its number on the x axis.
        const shift = ((quadIndex + 0.5) / round.quads.length - 0.5) * SPREAD;
        const name = `round ${index + 1}, quad ${quadIndex + 1} (${quad.order})`;
        return [pointOf(index + 1 + shift, quadLogRatio(quad), name)];
      }),
    );
  const medians = rounds.map((round, index) =>
    pointOf(index + 1, roundLogRatio(round), `round ${index + 1}: median`),
  );
  const slower = rounds.filter((round) => roundLogRatio(round) > 0).length;
  const confirming = quadPoints({ confirms: true });
  const ends = [0.5, rounds.length + 0.5] as const;
  return {
    model: {
      id: "row-differences",
      title: "Every quad in time order",
      summary: `The head was slower in ${slower} of ${plural(rounds.length, "round")}`,
      kind: "scatter",
      isFine: true,
      x: { label: "round", format: "count", scale: "linear", min: ends[0], max: ends[1] },
      y: changeAxis(low, high),
      series: [
        { label: "quads", style: 0, points: quadPoints({ confirms: false }) },
        ...(confirming.length === 0
          ? []
          : [{ label: "confirmation quads", style: 2, points: confirming }]),
        { label: "round medians", style: 1, points: medians, isLarge: true },
      ],
      lines: [0, ...floorsOf(verdict)].map((y) => ({
        label: "no change, and the floor",
        style: FLOOR_STYLE,
        isReference: true,
        points: ends.map((x): [number, number] => [x, y]),
      })),
    },
    table: roundsTable(row),
  };
}

/** One line per round. The table is in the page even without scripts. */
export function roundsTable({ rounds }: TimingRow, name = "this benchmark"): Table {
  return tableOf(`Rounds of ${name}`, rounds, [
    ["Round", (_, index) => String(index + 1)],
    ["Quads", ({ quads }) => String(quads.length)],
    ["Change", (round) => changeText(roundLogRatio(round))],
    ["Purpose", ({ confirms }) => (confirms ? "confirmation" : "verdict"), "text"],
    ["Warm-up, base", ({ warmUp }) => warmUp.base.state, "text"],
    ["Warm-up, head", ({ warmUp }) => warmUp.head.state, "text"],
    ["Duration", ({ costMs }) => formatValue(costMs, "duration")],
  ]);
}

/** Steps of an empirical distribution, plotted between `low` and `high`. */
function cumulativeSteps(values: readonly number[], low: number, high: number): [number, number][] {
  const path: [number, number][] = [[low, 0]];
  values.forEach((value, index) => {
    const x = Math.min(high, Math.max(low, changeOf(value)));
    path.push([x, index / values.length], [x, (index + 1) / values.length]);
  });
  return [...path, [high, 1]];
}

function ascending(values: number[]): number[] {
  return values.sort((a, b) => a - b);
}

/** Axis bounds that cover the middle 96 % of the values, with a margin. */
function boundsWithMargin(sortedLogRatios: readonly number[]): [number, number] {
  const ends = [quantile(sortedLogRatios, 0.02), quantile(sortedLogRatios, 0.98)].map(changeOf) as [
    number,
    number,
  ];
  const margin = (ends[1] - ends[0]) / 2;
  return roundEnds(ends[0] - margin, ends[1] + margin);
}

/** Axis bounds that cover the middle 96 % of the values and the floor. Outliers are clamped to the edge. */
function boundsWithFloor(sortedLogRatios: readonly number[], floor: number): [number, number] {
  const low = Math.min(changeOf(quantile(sortedLogRatios, 0.02)), -floor);
  const high = Math.max(changeOf(quantile(sortedLogRatios, 0.98)), floor);
  return roundEnds(low, high);
}
