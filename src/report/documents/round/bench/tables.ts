/** The tables and charts of `hearsay bench --run` that have a row for each combination. */
import { capitalised } from "../../../../shared/capital.js";
import { meanInterval } from "../../../../shared/statistics/interval.js";
import { mean } from "../../../../shared/statistics/sum.js";
import { formatBytes } from "../../../../shared/units.js";
import { logAxis, spanAxis, zeroAxis } from "../../../chart-axes.js";
import { withTable } from "../../../chart-table.js";
import type { ChartWithTable, LineSeries } from "../../../chart.js";
import { factorText } from "../../../format.js";
import { BACKEND_LOOKS, FIRST_FREE_STYLE, speedupCell } from "../../../speedups.js";
import { NO_VALUE, tableOf, type ColumnDefinition, type Table } from "../../../table.js";
import { bareValue, groupedBy, inOrder, type Setting } from "../../results.js";
import { hasTypeScriptNodes } from "../../run/runs.js";
import {
  backendOf,
  efficiencyOf,
  NODES,
  nsPerNode,
  timeRatio,
  varies,
  WORKERS,
} from "./comparisons.js";
import {
  changeCell,
  meanNs,
  nodesOf,
  PIECE_NAMES,
  timeText,
  trialTimes,
  workersOf,
} from "./timed.js";
import type { Piece, Timed } from "./timed.js";

type Column = ColumnDefinition<Timed>;

/** For a terminal's columns. */
const SHORT_NAMES: Readonly<Record<Piece, string>> = {
  sampling: "Sampling",
  dedup: "Dedup",
  merkleDiff: "Diffing",
  merkleUpdate: "Updating",
  model: "Model",
  whole: "Total",
};

/** The pieces that all combinations have. */
const sharedPieces = (all: readonly Timed[]): Piece[] =>
  all[0]!.pieces.filter((piece) => all.every(({ pieces }) => pieces.includes(piece)));

/** A table whose rows begin with the values of the settings. */
function keyedTable(
  caption: string,
  settings: readonly Setting[],
  all: readonly Timed[],
  columns: readonly (Column | false)[],
): Table {
  const keys = settings.map((setting): Column => [
    setting.name,
    (timed) => bareValue(setting, timed.settings.get(setting.field)!),
    "text",
    setting.name,
  ]);
  const name: Column = ["Time of", () => "A round", "text", ""];
  return tableOf(caption, all, [...(keys.length === 0 ? [name] : keys), ...columns]);
}

const figure = (title: string, text: Column[1]): Column => [title, text, "figure", title];

/** The whole round on each backend. A design's round may be cheaper because it needs more of them, so they are counted. */
export function roundsTable(settings: readonly Setting[], all: readonly Timed[]): Table {
  const { arms } = all[0]!.record;
  const hasSpeedups = all.some(({ speedup }) => speedup !== undefined);
  return keyedTable("Time of a whole round; rounds and memory of a trial", settings, all, [
    ...arms.map(({ backend }, at) =>
      figure(BACKEND_LOOKS[backend].label, (timed) => timeText(timed, "whole", at)),
    ),
    hasSpeedups && figure("Speed-up", ({ speedup }) => speedupCell(speedup)),
    figure("Rounds", ({ trials }) => mean(trials.map(({ rounds }) => rounds)).toFixed(1)),
    !all.some(hasTypeScriptNodes) &&
      figure("Memory", ({ variant }) => formatBytes(variant!.memoryBytes)),
  ]);
}

/** What more workers gain, or else how each design differs from the first. Undefined if only the nodes vary. */
export function ratiosTable(
  settings: readonly Setting[],
  all: readonly Timed[],
): Table | undefined {
  const on = `on ${backendOf(all[0]!)}, with 95 % intervals`;
  const groupOf = (timed: Timed, by: readonly Pick<Setting, "field">[]): Timed[] =>
    groupedBy(by, all).find((group) => group.includes(timed))!;
  if (varies(settings, WORKERS)) {
    const others = settings.filter(({ field }) => field !== WORKERS.field);
    const fewest = (timed: Timed): Timed => inOrder(WORKERS, groupOf(timed, others))[0]!;
    const usesFewer = all.some((each) => workersOf(each) !== each.settings.get(WORKERS.field));
    return keyedTable(`Against the fewest workers ${on}`, settings, all, [
      usesFewer && figure("Used", (timed) => String(workersOf(timed))),
      figure("Speed-up of the workers", (timed) =>
        timed === fewest(timed) ? "1×" : speedupCell(timeRatio(fewest(timed), timed)),
      ),
      figure("Efficiency", (timed) => `${Math.round(100 * efficiencyOf(timed, fewest(timed)))} %`),
    ]);
  }
  if (settings.every(({ field }) => field === NODES.field)) return undefined;
  const first = (timed: Timed): Timed => groupOf(timed, [NODES])[0]!;
  const later = all.filter((timed) => timed !== first(timed));
  return keyedTable(`Against the first setting ${on}`, settings, later, [
    figure("Time of a round", (timed) => changeCell(timeRatio(timed, first(timed)))),
  ]);
}

/** The time of each part, or undefined if that would only repeat `roundsTable`. If the nodes vary, it is per node. */
export function partsTable(settings: readonly Setting[], all: readonly Timed[]): Table | undefined {
  const isPerNode = varies(settings, NODES);
  const pieces = sharedPieces(all);
  if (!isPerNode && pieces.length === 1) return undefined;
  const what = isPerNode ? "Nanoseconds per node and round" : "Time of a round by part";
  const columns = pieces.map((piece): Column => [
    piece === "whole" ? SHORT_NAMES.whole : capitalised(PIECE_NAMES[piece]),
    (timed) => (isPerNode ? nsPerNode(timed, piece).toFixed(1) : timeText(timed, piece)),
    piece === "whole" ? "deciding" : "figure",
    SHORT_NAMES[piece],
  ]);
  const table = keyedTable(`${what} on ${backendOf(all[0]!)}`, settings, all, columns);
  if (!isPerNode || settings.length > 1) return table;
  const sizes = inOrder(NODES, all);
  const growth = pieces
    .map((piece) => nsPerNode(sizes.at(-1)!, piece) / nsPerNode(sizes[0]!, piece))
    .map((factor) => (Number.isFinite(factor) ? `${factorText(factor)}×` : NO_VALUE));
  return { ...table, rows: [...table.rows, ["growth", ...growth]] };
}

/** A line for each part if only the nodes vary, and otherwise a stacked bar for each combination. */
export function partsChart(settings: readonly Setting[], all: readonly Timed[]): ChartWithTable {
  const pieces = sharedPieces(all);
  const shown = pieces.length > 1 ? pieces.filter((piece) => piece !== "whole") : pieces;
  const isPerNode = varies(settings, NODES);
  const valueOf = isPerNode ? nsPerNode : meanNs;
  const time = zeroAxis(isPerNode ? "time per node and round" : "time of a round", "nanoseconds");
  const texts = { id: "parts", title: `${capitalised(time.label)}, on ${backendOf(all[0]!)}` };
  if (!isPerNode || settings.length > 1) {
    const parts = shown.map((piece) => ({
      label: capitalised(PIECE_NAMES[piece]),
      values: all.map((timed) => valueOf(timed, piece)),
    }));
    const rows = all.map(({ label }) => label);
    const summary = "The trials of one size took turns.";
    return withTable({ ...texts, summary, kind: "bars", x: time, rows, parts }, "Combination");
  }
  const series = shown.map((piece, index): LineSeries => {
    const band = inOrder(NODES, all).map((timed) => {
      const value = valueOf(timed, piece);
      const { mean: log, ci95 } = meanInterval(trialTimes(timed.record, piece).map(Math.log));
      // A time of 0 has no logarithm, and gives no band.
      const [low, high] = ci95.map((end) => value * (Math.exp((end ?? log) - log) || 1));
      return { nodes: nodesOf(timed), value, low: low!, high: high! };
    });
    return {
      label: capitalised(PIECE_NAMES[piece]),
      style: FIRST_FREE_STYLE + index,
      points: band.map(({ nodes, value }) => [nodes, value]),
      band: band.map(({ nodes, low, high }) => [nodes, low, high]),
    };
  });
  const summary = "A flat line costs the same per node at any size. Bands are 95\u00a0% intervals.";
  const x = spanAxis("nodes", "nodes", all.map(nodesOf));
  // On a log scale, the part that grows by the largest factor has the steepest line.
  const times = series.flatMap(({ points }) => points.map(([, ns]) => ns));
  const y = times.includes(0) ? time : logAxis(time.label, time.format, times);
  return withTable({ ...texts, summary, kind: "lines", x, y, series });
}
