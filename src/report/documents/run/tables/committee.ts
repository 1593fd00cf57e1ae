/** Extra table columns for consensus runs: committee size, loss rate and latency. */
import type { Run } from "../runs.js";
import { formatShare, trimmed } from "../../../../shared/units.js";
import type { ColumnDefinition } from "../../../table.js";

/** The parameters that can set the committee size. */
const SIZES = ["voters", "validators", "acceptors", "producers"] as const;

function sizeOf({ record: { scenario } }: Run): number | undefined {
  const size = SIZES.map((name) => scenario.parameters[name]).find((value) => value !== undefined);
  return size === undefined ? undefined : Math.min(Number(size), scenario.nodes);
}

/** The three columns, each as a heading and a function for a run's cell. Empty unless a run has a committee. */
export function committeeCells(runs: readonly Run[]): ColumnDefinition<Run>[] {
  if (runs.every((run) => sizeOf(run) === undefined)) return [];
  const loss = ({ record }: Run): number => Number(record.scenario.network["lossRatio"] ?? 0);
  return [
    ["Committee", (run) => String(sizeOf(run) ?? "–")],
    ["Loss", (run) => (loss(run) === 0 ? "none" : formatShare(loss(run)))],
    ["Latency", ({ record }) => latencyText(record.scenario.network)],
  ];
}

function latencyText(network: Run["record"]["scenario"]["network"]): string {
  const { latency = "none", latencyMs, latencyMsMin, latencyMsMax } = network;
  if (latencyMsMin !== undefined) return `${String(latencyMsMin)} to ${String(latencyMsMax)} ms`;
  return latencyMs === undefined ? String(latency) : `${trimmed(Number(latencyMs))} ms`;
}
