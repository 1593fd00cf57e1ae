/** The tables of a peer sampling report, with one row per overlay. */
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
  const seen = new Map<string, number>();
  return all.map(({ overlay, nodes }, style) => {
    const namesakes = all.filter(({ overlay: { name } }) => name === overlay.name);
    const isSameSize = namesakes.every((other) => other.nodes === nodes);
    const name = isSameSize
      ? overlay.name
      : `${overlay.name}, ${formatValue(nodes, "count")} nodes`;
    const count = (seen.get(name) ?? 0) + 1;
    seen.set(name, count);
    return { label: count === 1 ? name : `${name} (${count})`, style, overlay };
  });
}

export function overlaysTable(overlays: readonly LabelledOverlay[]): Table {
  const last = (name: "inDegreeSd" | "clustering" | "pathLength") =>
    meanCell(({ points }) => points.at(-1)![name], "number");
  const dead = meanCell(({ healing }) => healing.at(-1)?.deadLinksPerNode, "number");
  const caption =
    "Overlays before the crash and at the end; means over trials ± standard deviation";
  return tableOf(caption, overlays, [
    ["Overlay", ({ label }) => label, "text", "overlay"],
    ["Trials", ({ overlay }) => String(overlay.trials.length)],
    ["In-degree sd", last("inDegreeSd"), "figure", "degree sd"],
    ["Clustering", last("clustering"), "figure", "clustering"],
    ["Path length", last("pathLength"), "figure", "path"],
    ["Dead links at the end", dead, "figure", "dead links"],
    ["Rounds to heal", healedText, "figure", "healed after"],
    ["Largest component", meanCell(({ healing }) => healing.at(-1)?.largestShare, "percent")],
    ["Memory per node", ({ overlay }) => formatValue(overlay.bytesPerNode, "bytes")],
  ]);
}

export function overlayTimesTable(overlays: readonly LabelledOverlay[]): Table {
  const caption =
    "Time per node per round, before the crash: means over trials ± standard deviation. The ratio is the geometric mean of the trials' ratios";
  const digests = ({ overlay: { digestsEqual } }: LabelledOverlay): string =>
    digestsEqual === null ? "one backend" : digestsEqual ? "equal" : "DIFFER";
  return tableOf(caption, overlays, [
    ["Overlay", ({ label }) => label, "text", "overlay"],
    ["WASM", meanCell(timeOf("wasm"), "nanoseconds"), "figure", "wasm"],
    ["TypeScript", meanCell(timeOf("ts"), "nanoseconds"), "figure", "ts"],
    ...ratioCells("Speed-up", ratioOf, "ts/wasm", "95 % interval"),
    ["Digests", digests],
  ]);
}

/** The geometric mean and its interval: in an arithmetic mean of ratios one disturbed trial would dominate. */
function ratioOf({ overlay: { trials } }: LabelledOverlay): Ratio | null {
  const [ts, wasm] = [timeOf("ts"), timeOf("wasm")].map((of) => trials.map((one) => of(one) ?? 0));
  return [...ts!, ...wasm!].every((time) => time > 0) ? pairedRatio(ts!, wasm!) : null;
}

/** A mean with its standard deviation over trials; a dash where any trial has no value. */
function meanCell(of: (trial: ViewTrial) => number | undefined, format: Format) {
  return ({ overlay: { trials } }: LabelledOverlay): CellText => {
    const values = trials.flatMap((trial) => of(trial) ?? []);
    if (values.length < trials.length || values.length === 0) return "–";
    const { mean, stddev } = summarize(values);
    const text = formatValue(mean, format);
    return stddev ? { text, detail: ` ± ${halfText(mean!, stddev, format)}` } : text;
  };
}

/** The first round after the crash without a dead link, or undefined if there is none. */
export const healedRound = ({ healing }: ViewTrial): number | undefined =>
  healing.find(({ deadLinksPerNode }) => deadLinksPerNode === 0)?.round;

function timeOf(backend: "wasm" | "ts") {
  return ({ arms: variants }: ViewTrial): number | undefined =>
    variants.find((variant) => variant.backend === backend)?.nsPerNodeRound;
}

function healedText(row: LabelledOverlay): CellText {
  const { trials } = row.overlay;
  if (trials.every(({ healing }) => healing.length === 0)) return "–";
  return trials.map(healedRound).includes(undefined)
    ? "not yet"
    : meanCell(healedRound, "number")(row);
}
