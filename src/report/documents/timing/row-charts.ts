/**
 * Detail charts for one benchmark (row). It is timed in rounds, and a round is a series of quads. A quad is four timed
 * batches of calls, which give one log ratio, ln(head time / base time). A round's log ratio is the median over its
 * quads. The charts plot these as relative changes (`changeOf`): 0.03 is 3 % slower.
 *
 * The floor is the smallest change that counts. A slowdown is rechecked in extra "confirmation" rounds.
 */
import { blocksOfSide } from "../../../records/timing/estimate.js";
import type { MeasuredRound, TimingRow } from "../../../records/timing/record.js";
import { quantile } from "../../../shared/statistics/quantile.js";
import { quadLogRatio, roundLogRatio } from "../../../shared/statistics/quads.js";
import type { Axis, ChartWithTable, LineSeries, ScatterPoint } from "../../chart.js";
import { densityOf } from "../../density.js";
import { formatValue, plural } from "../../format.js";
import { changeOf, changeText, formatOf } from "./rows.js";
import { tableOf, type ColumnDefinition, type Table } from "../../table.js";
import { roundEnds, shareAxis } from "../../chart-axes.js";

/** Share of a round's width over which its quads are spread. */
const SPREAD = 0.6;
/** Each series has a numbered style, which selects its colour and marker. */
const QUAD_STYLE = 0;
const MEDIAN_STYLE = 1;
const CONFIRMATION_STYLE = 2;
const FLOOR_STYLE = 6;
const SHOWN_QUANTILES = [0.05, 0.25, 0.5, 0.75, 0.95] as const;

/** The least bandwidth of a density: a quarter of the usual floor, so that such a change stays visible. */
const BANDWIDTH_MIN = 0.005;
/** This share of the slowest blocks is left out of a density, because a few disturbed ones would stretch its axis. */
const SLOWEST_SHARE = 0.02;

/** The times of the base's and the head's blocks, as two overlaid densities. */
export function densityChart(row: TimingRow): ChartWithTable {
  const format = formatOf(row);
  const sides = (["base", "head"] as const).map((label, style) => {
    const times = ascending(blocksOfSide(row, label === "base" ? "A" : "B").flat());
    const shown = times.slice(0, Math.ceil((1 - SLOWEST_SHARE) * times.length));
    return { label, style, times, points: densityOf(shown, BANDWIDTH_MIN) };
  });
  const xs = sides.flatMap(({ points }) => points.map(([x]) => x));
  const [min, max] = roundEnds(Math.min(...xs), Math.max(...xs));
  const medians = sides.map(
    ({ label, times }) => `${formatValue(quantile(times, 0.5), format)} in the ${label}`,
  );
  return {
    model: {
      id: "row-density",
      title: "Distribution of blocks",
      summary: `The median is ${medians.join(", and ")}`,
      kind: "lines",
      areas: "overlaid",
      x: {
        label: row.metric === "wall" ? "time per call" : row.metric,
        format,
        scale: "linear",
        min: Math.max(0, min),
        max,
      },
      y: shareAxis("density, relative to its peak"),
      series: sides.map(({ label, style, points }) => ({ label, style, points })),
    },
    table: tableOf("Quantiles of the blocks", sides, [
      ["Side", ({ label }) => label],
      ...SHOWN_QUANTILES.map((share): ColumnDefinition<(typeof sides)[number]> => [
        formatValue(share, "percent"),
        ({ times }) => formatValue(quantile(times, share), format),
      ]),
    ]),
  };
}

/** The cumulative distributions of the per-quad changes and the per-round medians. */
export function distributionChart({ rounds, verdict, id }: TimingRow): ChartWithTable {
  const quadRatios = ascending(rounds.flatMap(({ quads }) => quads.map(quadLogRatio)));
  const samples = [
    { label: "quads", style: QUAD_STYLE, ratios: quadRatios },
    { label: "round medians", style: MEDIAN_STYLE, ratios: ascending(rounds.map(roundLogRatio)) },
  ];
  const slowerShare = quadRatios.filter((ratio) => ratio > 0).length / quadRatios.length;
  const [low, high] = boundsWithMargin(quadRatios);
  // A distant floor is left out, so that the shape stays visible.
  const floors = floorsOf(verdict).filter((floor) => floor > low && floor < high);
  const curves = samples.map(({ ratios, ...look }) => ({
    ...look,
    points: cumulativeSteps(ratios, low, high),
  }));
  return {
    model: {
      id: "row-distribution",
      title: "Distribution of quads",
      summary: `the head was slower in ${formatValue(slowerShare, "percent")} of ${plural(quadRatios.length, "quad")} for ${id}`,
      kind: "lines",
      x: changeAxis(low, high),
      y: shareAxis("cumulative share of quads"),
      series: [
        ...curves,
        ...floors.map((x) => ({ label: "floor", style: FLOOR_STYLE, points: verticalLine(x) })),
      ],
    },
    table: tableOf("Quantiles of the changes", curves, [
      ["Sample", ({ label }) => label],
      ...SHOWN_QUANTILES.map((share): ColumnDefinition<LineSeries> => [
        formatValue(share, "percent"),
        ({ points }) => formatValue(whereReached(points, share), "change"),
      ]),
    ]),
  };
}

/** Where a cumulative curve reaches a share. If it runs level at that share, the middle of its log ratios. */
function whereReached(points: LineSeries["points"], share: number): number {
  const [from] = points.find(([, y]) => y >= share)!;
  const [to] = points.findLast(([, y]) => y <= share)!;
  return changeOf((Math.log1p(from) + Math.log1p(to)) / 2);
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
  const quadRatios = ascending(rounds.flatMap(({ quads }) => quads.map(quadLogRatio)));
  const yBounds = boundsWithFloor(quadRatios, verdict.floor);
  const ordinaryQuads: ScatterPoint[] = [];
  const confirmationQuads: ScatterPoint[] = [];
  const medians: ScatterPoint[] = [];
  for (const [index, round] of rounds.entries()) {
    const roundNumber = index + 1;
    const quadSeries = round.confirms ? confirmationQuads : ordinaryQuads;
    quadSeries.push(...quadPoints(round, roundNumber));
    const name = `round ${roundNumber}: median`;
    medians.push(changePoint(roundNumber, roundLogRatio(round), name));
  }
  const slowerCount = rounds.filter((round) => roundLogRatio(round) > 0).length;
  const xBounds = [0.5, rounds.length + 0.5] as const;
  return {
    model: {
      id: "row-differences",
      title: "Every quad in time order",
      summary: `The head was slower in ${slowerCount} of ${plural(rounds.length, "round")}`,
      kind: "scatter",
      isFine: true,
      x: { label: "round", format: "count", scale: "linear", min: xBounds[0], max: xBounds[1] },
      y: changeAxis(...yBounds),
      series: [
        { label: "quads", style: QUAD_STYLE, points: ordinaryQuads },
        ...(confirmationQuads.length === 0
          ? []
          : [
              { label: "confirmation quads", style: CONFIRMATION_STYLE, points: confirmationQuads },
            ]),
        { label: "round medians", style: MEDIAN_STYLE, points: medians, isLarge: true },
      ],
      lines: [0, ...floorsOf(verdict)].map((y) => ({
        label: "no change, and the floor",
        style: FLOOR_STYLE,
        isReference: true,
        points: xBounds.map((x): [number, number] => [x, y]),
      })),
    },
    table: roundsTable(row),
  };
}

type Bounds = [low: number, high: number];

/** A point for each quad of a round, spread evenly around the round's number on the x axis. */
function quadPoints({ quads }: MeasuredRound, roundNumber: number): ScatterPoint[] {
  return quads.map((quad, index) => {
    // The middle of the quad's share of the round, between 0 and 1.
    const position = (index + 0.5) / quads.length;
    const x = roundNumber + (position - 0.5) * SPREAD;
    const name = `round ${roundNumber}, quad ${index + 1} (${quad.order})`;
    return changePoint(x, quadLogRatio(quad), name);
  });
}

function changePoint(x: number, logRatio: number, name: string): ScatterPoint {
  const y = changeOf(logRatio);
  return { x, y, words: [name, formatValue(y, "change")] };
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

/** Steps of an empirical distribution, which reach at least from `low` to `high`. */
function cumulativeSteps(values: readonly number[], low: number, high: number): [number, number][] {
  const path: [number, number][] = [[Math.min(low, changeOf(values[0]!)), 0]];
  values.forEach((value, index) => {
    const x = changeOf(value);
    path.push([x, index / values.length], [x, (index + 1) / values.length]);
  });
  return [...path, [Math.max(high, path.at(-1)![0]), 1]];
}

function ascending(values: number[]): number[] {
  return values.sort((a, b) => a - b);
}

/** Axis bounds that cover the middle 96 % of the values, with a margin. */
function boundsWithMargin(sortedLogRatios: readonly number[]): Bounds {
  const low = changeOf(quantile(sortedLogRatios, 0.02));
  const high = changeOf(quantile(sortedLogRatios, 0.98));
  const margin = (high - low) / 2;
  return changeBounds(low - margin, high + margin);
}

/** Axis bounds that cover the middle 96 % of the values and the floor. */
function boundsWithFloor(sortedLogRatios: readonly number[], floor: number): Bounds {
  const low = Math.min(changeOf(quantile(sortedLogRatios, 0.02)), -floor);
  const high = Math.max(changeOf(quantile(sortedLogRatios, 0.98)), floor);
  return changeBounds(low, high);
}

/** Round bounds for an axis of changes. Nothing can fall by more than 100 %. */
function changeBounds(low: number, high: number): Bounds {
  const [min, max] = roundEnds(low, high);
  return [Math.max(-1, min), max];
}
