/** The tables and charts of `hearsay bench --run` that have a row for each combination. */
import { capitalised } from "../../../../shared/capital.js";
import { meanInterval } from "../../../../shared/statistics/interval.js";
import { formatBytes } from "../../../../shared/units.js";
import { logAxis, spanAxis, zeroAxis } from "../../../chart-axes.js";
import { withTable } from "../../../chart-table.js";
import type { ChartWithTable, LineSeries } from "../../../chart.js";
import { factorText } from "../../../format.js";
import { BACKEND_LOOKS, FIRST_FREE_STYLE, speedupCell } from "../../../speedups.js";
import { NO_VALUE, tableOf, type ColumnDefinition, type Table } from "../../../table.js";
import { bareValue, groupedBy, inOrder, type Setting } from "../../results.js";
import { hasTypeScriptNodes } from "../../run/runs.js";
import { labelOf } from "../../../measure-words.js";
import { definitionOf, isCost, valueOf, valueText } from "../../run/values.js";
import { nounOf, type Piece } from "../parts.js";
import {
  backendOf,
  efficiencyOf,
  NODES,
  nsPerNode,
  outcomeNames,
  varies,
  WORKERS,
} from "./comparisons.js";
import {
  changeCell,
  meanNs,
  nodesOf,
  pieceName,
  ratioOf,
  timeText,
  trialTimes,
  workersOf,
  type Timed,
} from "./timed.js";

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
export function keyedTable(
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
  const name: Column = ["Time of", (timed) => `A ${nounOf(timed)}`, "text", ""];
  return tableOf(caption, all, [...(keys.length === 0 ? [name] : keys), ...columns]);
}

export const figure = (title: string, text: Column[1]): Column => [title, text, "figure", title];

/** What the simulator costs on each backend. */
export function roundsTable(settings: readonly Setting[], all: readonly Timed[]): Table {
  const { arms } = all[0]!.record;
  const hasSpeedups = all.some(({ speedup }) => speedup !== undefined);
  return keyedTable(
    `Simulating a whole ${nounOf(all[0]!)}, and the simulator's memory`,
    settings,
    all,
    [
      ...arms.map(({ backend }, at) =>
        figure(BACKEND_LOOKS[backend].label, (timed) => timeText(timed, "whole", at)),
      ),
      hasSpeedups && figure("Speed-up", ({ speedup }) => speedupCell(speedup)),
      !all.some(hasTypeScriptNodes) &&
        figure("Memory", ({ variant }) => formatBytes(variant!.memoryBytes)),
    ],
  );
}

/** The measures of replica-sync have labels that are too long for a terminal's columns. */
const SHORT_OUTCOMES: Readonly<Record<string, string>> = {
  timeToEqual: "Equal after",
  repairedShare: "Repaired",
  falsePositiveRate: "False positives",
};

/**
 * The time beside the model's answer, because a design may be faster only by doing less. Where designs vary, it also has
 * the change against the first.
 */
export function outcomesTable(settings: readonly Setting[], all: readonly Timed[]): Table {
  const first = all[0]!;
  const outcomes = outcomeNames(all).map((name) => definitionOf(first.record, name));
  const firstOf = (timed: Timed): Timed => groupOf(timed, [NODES], all)[0]!;
  const hasDesigns =
    settings.some(({ field }) => field !== NODES.field) && !varies(settings, WORKERS);
  const change = (timed: Timed): string =>
    timed === firstOf(timed) ? "" : changeCell(ratioOf(timed, firstOf(timed)));
  const caption = `A ${nounOf(first)} on ${backendOf(first)}${hasDesigns ? " with its 95 % interval against the first setting," : ""} and the model's answer`;
  return keyedTable(caption, settings, all, [
    figure("Time", (timed) => timeText(timed, "whole")),
    hasDesigns && figure("Change", change),
    // What a node sends has its own table.
    ...outcomes
      .filter((measure) => !isCost(measure))
      .map((measure): Column => [
        capitalised(labelOf(measure)),
        (timed) => (valueOf(timed, measure.name) ? valueText(timed, measure.name) : NO_VALUE),
        "figure",
        SHORT_OUTCOMES[measure.name] ?? capitalised(labelOf(measure)),
      ]),
  ]);
}

const groupOf = (
  timed: Timed,
  by: readonly Pick<Setting, "field">[],
  all: readonly Timed[],
): Timed[] => groupedBy(by, all).find((group) => group.includes(timed))!;

/** What more workers gain. Undefined unless their number varies. */
export function workersTable(
  settings: readonly Setting[],
  all: readonly Timed[],
): Table | undefined {
  if (!varies(settings, WORKERS)) return undefined;
  const others = settings.filter(({ field }) => field !== WORKERS.field);
  const fewest = (timed: Timed): Timed => inOrder(WORKERS, groupOf(timed, others, all))[0]!;
  const usesFewer = all.some((each) => workersOf(each) !== each.settings.get(WORKERS.field));
  return keyedTable(
    `Against the fewest workers on ${backendOf(all[0]!)}, with 95 % intervals`,
    settings,
    all,
    [
      usesFewer && figure("Used", (timed) => String(workersOf(timed))),
      figure("Speed-up of the workers", (timed) =>
        timed === fewest(timed) ? "1×" : speedupCell(ratioOf(fewest(timed), timed)),
      ),
      figure("Efficiency", (timed) => {
        const percent = efficiencyOf(timed, fewest(timed));
        return percent === undefined ? NO_VALUE : `${percent} %`;
      }),
    ],
  );
}

/** The time of each part, or undefined if that would only repeat `roundsTable`. If the nodes vary, it is per node. */
export function partsTable(settings: readonly Setting[], all: readonly Timed[]): Table | undefined {
  const isPerNode = varies(settings, NODES);
  const pieces = sharedPieces(all);
  if (!isPerNode && pieces.length === 1) return undefined;
  const what = isPerNode
    ? `Nanoseconds per node and ${nounOf(all[0]!)}`
    : `Time of a ${nounOf(all[0]!)} by part`;
  const columns = pieces.map((piece): Column => [
    piece === "whole" ? SHORT_NAMES.whole : capitalised(pieceName(piece, all[0]!)),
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
  const time = zeroAxis(
    `time ${isPerNode ? "per node and" : "of a"} ${nounOf(all[0]!)}`,
    "nanoseconds",
  );
  const texts = { id: "parts", title: `${capitalised(time.label)}, on ${backendOf(all[0]!)}` };
  if (!isPerNode || settings.length > 1) {
    const parts = shown.map((piece) => ({
      label: capitalised(pieceName(piece, all[0]!)),
      values: all.map((timed) => valueOf(timed, piece)),
    }));
    const rows = all.map(({ label }) => label);
    const summary = "The trials of one size took turns.";
    return withTable({ ...texts, summary, kind: "bars", x: time, rows, parts }, "Combination");
  }
  const series = shown.map((piece, index): LineSeries => {
    const band = inOrder(NODES, all).map((timed) => {
      const value = valueOf(timed, piece);
      const { mean: log, ci95 } = meanInterval(trialTimes(timed, piece).map(Math.log));
      // A time of 0 has no logarithm, and gives no band.
      const [low, high] = ci95.map((end) => value * (Math.exp((end ?? log) - log) || 1));
      return { nodes: nodesOf(timed), value, low: low!, high: high! };
    });
    return {
      label: capitalised(pieceName(piece, all[0]!)),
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
