/** The demo adapts to its machine: it uses all cores, and fewer workers or nodes if memory is short. */
import {
  MAIN_ROUND,
  roundBytes,
  roundNodes,
  workersBeside,
  WORKERS_MAX,
  type Machine,
} from "../../shared/main-round.js";
import { formatBytes, formatCount } from "../../shared/units.js";
import type { LoadedSuite } from "../../simulator/scenario/load.js";
import type { SettingsLayer } from "../../simulator/scenario/layer.js";

/**
 * @param flagSettings the settings given as flags. They are applied later, and override those of the returned suite.
 * @returns the suite for this machine, and a line for the user when it has fewer nodes or workers
 */
export function fitDemo(
  suite: LoadedSuite,
  flagSettings: SettingsLayer["settings"],
  machine: Machine,
): { readonly suite: LoadedSuite; readonly note?: string } {
  // The size comes first. Further workers get the memory that it leaves.
  const nodesMax = roundNodes(machine, Number(flagSettings.workers) || 1);
  const nodes = Number(flagSettings.nodes) || nodesMax;
  const workersMax = Math.min(machine.cores, WORKERS_MAX);
  const workers = workersBeside(roundBytes(nodes), machine);
  const scenarios = suite.scenarios.map(({ settings, label }) => ({
    label,
    settings: { ...settings, nodes: Math.min(Number(settings.nodes), nodesMax), workers },
  }));
  const fitted = { ...suite, scenarios };
  // What a flag overrides needs no note.
  const hasFewerNodes = nodesMax < MAIN_ROUND.nodes && flagSettings.nodes === undefined;
  const hasFewerWorkers = workers < workersMax && flagSettings.workers === undefined;
  if (!hasFewerNodes && !hasFewerWorkers) return { suite: fitted };
  const sizeText = (nodeCount: number, workerCount: number): string =>
    `${formatCount(nodeCount)} nodes${hasFewerWorkers ? ` on ${workerCount} workers` : ""}`;
  const fullNodes = hasFewerNodes ? MAIN_ROUND.nodes : nodes;
  const fullWorkers = Number(flagSettings.workers) || workersMax;
  const needed = formatBytes(roundBytes(fullNodes, fullWorkers));
  const free = formatBytes(machine.freeBytes);
  const note = `the demo uses ${sizeText(nodes, workers)}: ${sizeText(fullNodes, fullWorkers)} would need ${needed} of memory, but only ${free} is free`;
  return { suite: fitted, note };
}
