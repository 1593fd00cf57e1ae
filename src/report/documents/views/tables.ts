/**
 * The tables of a peer sampling report, with one row per overlay. An overlay is the graph of which nodes know which, as
 * one protocol builds it. A trial measures this graph as the rounds pass (`points`), and may then crash many nodes and
 * count the dead links to them (`healing`).
 *
 * A column is written as [title, cell text of a row, "text" or "figure", title in the terminal]. The terminal leaves
 * out a column that has no title for it.
 */
import type { ViewsRecord, ViewTrial } from "../../../records/views/record.js";
import { pairedRatio } from "../../../shared/statistics/interval.js";
import { summarize } from "../../../simulator/metrics/summary.js";
import type { LabelledOverlay } from "./charts.js";
import { halfText, formatValue, type Format } from "../../format.js";
import { ratioCells, type Ratio } from "../../ratio-words.js";
import { tableOf, type CellText, type Table } from "../../table.js";

/** Labels each overlay with its name. Overlays of the same name are told apart by node count, and then by a number. */
export function labelledOverlays(records: readonly ViewsRecord[]): LabelledOverlay[] {
  const all = records.flatMap(({ overlays, nodes }) =>
    overlays.map((overlay) => ({ overlay, nodes })),
  );
  const usesByName = new Map<string, number>();
  return all.map(({ overlay, nodes }, index) => {
    const namesakes = all.filter(({ overlay: { name } }) => name === overlay.name);
    const isSameSize = namesakes.every((other) => other.nodes === nodes);
    const name = isSameSize
      ? overlay.name
      : `${overlay.name}, ${formatValue(nodes, "count")} nodes`;
    const count = (usesByName.get(name) ?? 0) + 1;
    usesByName.set(name, count);
    // `style` selects the colour and dash of the overlay's lines in the charts.
    return { label: count === 1 ? name : `${name} (${count})`, style: index, overlay };
  });
}

export function overlaysTable(overlays: readonly LabelledOverlay[]): Table {
  const beforeCrash = (name: "inDegreeSd" | "clustering" | "pathLength") =>
    meanCell(({ points }) => points.at(-1)![name], "number");
  const dead = meanCell(({ healing }) => healing.at(-1)?.deadLinksPerNode, "number");
  const caption =
    "Overlays before the crash and at the end; means over trials ± standard deviation";
  return tableOf(caption, overlays, [
    ["Overlay", ({ label }) => label, "text", "overlay"],
    ["Trials", ({ overlay }) => String(overlay.trials.length)],
    ["In-degree sd", beforeCrash("inDegreeSd"), "figure", "degree sd"],
    ["Clustering", beforeCrash("clustering"), "figure", "clustering"],
    ["Path length", beforeCrash("pathLength"), "figure", "path"],
    ["Dead links at the end", dead, "figure", "dead links"],
    ["Rounds to heal", healedText, "figure", "healed after"],
    ["Largest component", meanCell(({ healing }) => healing.at(-1)?.largestShare, "percent")],
    ["Memory per node", ({ overlay }) => formatValue(overlay.bytesPerNode, "bytes")],
  ]);
}

export function overlayTimesTable(overlays: readonly LabelledOverlay[]): Table {
  const caption =
    "Time per node per round, before the crash: means over trials ± standard deviation. The ratio is the geometric mean of the trials' ratios";
  // A digest is a hash of the overlay. Equal digests show that WASM and TypeScript computed the same graph.
  const digests = ({ overlay: { digestsEqual } }: LabelledOverlay): string =>
    digestsEqual === null ? "one backend" : digestsEqual ? "equal" : "DIFFER";
  return tableOf(caption, overlays, [
    ["Overlay", ({ label }) => label, "text", "overlay"],
    ["WASM", meanCell(timeOf("wasm"), "nanoseconds"), "figure", "wasm"],
    ["TypeScript", meanCell(timeOf("ts"), "nanoseconds"), "figure", "ts"],
    // Two columns, the ratio and its interval. The last two arguments are their titles in the terminal.
    ...ratioCells("Speed-up", speedUpOf, "ts/wasm", "95 % interval"),
    ["Digests", digests],
  ]);
}

/**
 * The TypeScript time divided by the WASM time, or null unless every trial was timed on both. It is the geometric mean
 * over the trials, because one disturbed trial would dominate an arithmetic mean of ratios.
 */
function speedUpOf({ overlay: { trials } }: LabelledOverlay): Ratio | null {
  const tsTimes = trials.map(timeOf("ts"));
  const wasmTimes = trials.map(timeOf("wasm"));
  const isTimed = (time: number | undefined): time is number => time !== undefined && time > 0;
  if (!tsTimes.every(isTimed) || !wasmTimes.every(isTimed)) return null;
  return pairedRatio(tsTimes, wasmTimes);
}

/** Makes a cell function that prints "mean ± standard deviation" over trials, or a dash if one has no value. */
function meanCell(valueOf: (trial: ViewTrial) => number | undefined, format: Format) {
  return ({ overlay: { trials } }: LabelledOverlay): CellText => {
    const values = trials.flatMap((trial) => valueOf(trial) ?? []);
    if (values.length < trials.length || values.length === 0) return "–";
    const { mean, stddev } = summarize(values);
    const text = formatValue(mean, format);
    if (!stddev) return text;
    // Only the page shows a cell's `detail`, not the terminal.
    const stddevText = halfText(mean!, stddev, format);
    return { text, detail: ` ± ${stddevText}` };
  };
}

/** The first round after the crash without a dead link, or undefined if there is none. */
export const healedRound = ({ healing }: ViewTrial): number | undefined =>
  healing.find(({ deadLinksPerNode }) => deadLinksPerNode === 0)?.round;

/** Makes a function that reads a trial's time on one backend. `arms` holds the result on each backend that ran. */
function timeOf(backend: "wasm" | "ts") {
  return ({ arms }: ViewTrial): number | undefined =>
    arms.find((arm) => arm.backend === backend)?.nsPerNodeRound;
}

function healedText(row: LabelledOverlay): CellText {
  const { trials } = row.overlay;
  if (trials.every(({ healing }) => healing.length === 0)) return "–";
  return trials.map(healedRound).includes(undefined)
    ? "not yet"
    : meanCell(healedRound, "number")(row);
}
