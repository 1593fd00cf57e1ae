/** What `hearsay views` prints at its end: one row per overlay, means over its trials. */
import type { Overlay, ViewsRecord, ViewTrial } from "../../records/views/record.js";
import { trimmed } from "../../shared/units.js";
import { renderTable } from "../terminal/table.js";
import { figureColumns } from "../../report/table.js";

const COLUMNS = figureColumns(
  "overlay",
  "degree sd",
  "clustering",
  "path",
  "dead",
  "healed",
  "wasm ns",
  "ts",
);

export function renderViewsSummary(record: ViewsRecord): string {
  if (record.overlays.length === 0) return "no trial had ended";
  const rows = record.overlays.map(row);
  return [
    renderTable(COLUMNS, rows),
    "degree sd, clustering, path: before the crash; dead: links a node at the end;",
    "healed: rounds until none is dead; wasm ns: a node and round; ts: times as long",
    ...(record.pathSources === undefined || record.pathSources >= 20
      ? []
      : [`path: from ${record.pathSources} drawn nodes to all others, as there are many`]),
    agreement(record),
  ].join("\n");
}

function agreement({ overlays }: ViewsRecord): string {
  const differing = overlays.filter(({ digestsEqual }) => digestsEqual === false);
  if (differing.length > 0)
    return `DIGESTS DIFFER: ${differing.map(({ name }) => name).join(", ")}`;
  const isCompared = overlays.some(({ digestsEqual }) => digestsEqual === true);
  return isCompared ? "digests: equal on both backends" : "digests: one backend, none compared";
}

function row({ name, trials }: Overlay): string[] {
  const mean = (of: (trial: ViewTrial) => number | undefined): string => {
    const values = trials.flatMap((trial) => of(trial) ?? []);
    return values.length < trials.length || values.length === 0
      ? "-"
      : trimmed(values.reduce((sum, value) => sum + value, 0) / values.length);
  };
  const ns = (backend: "wasm" | "ts") => (trial: ViewTrial) =>
    trial.arms.find((arm) => arm.backend === backend)?.nsPerNodeRound;
  // Of the ratios' logarithms: one disturbed trial would make a mean of ratios its own.
  const logs = trials.flatMap((trial) => {
    const [ts = 0, wasm = 0] = [ns("ts")(trial), ns("wasm")(trial)];
    return ts > 0 && wasm > 0 ? Math.log(ts / wasm) : [];
  });
  const isWhole = logs.length === trials.length && logs.length > 0;
  const ratio = isWhole
    ? trimmed(Math.exp(logs.reduce((sum, log) => sum + log, 0) / logs.length))
    : "-";
  return [
    name,
    mean(({ points }) => points.at(-1)!.inDegreeSd),
    mean(({ points }) => points.at(-1)!.clustering),
    mean(({ points }) => points.at(-1)!.pathLength),
    mean(({ healing }) => healing.at(-1)?.deadLinksPerNode),
    mean(({ healing }) => healing.find(({ deadLinksPerNode }) => deadLinksPerNode === 0)?.round),
    mean(ns("wasm")),
    ratio === "-" ? ratio : `${ratio}x`,
  ];
}
