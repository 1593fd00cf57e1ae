/** The demo adapts to its machine: it uses all cores, and fewer nodes if memory is short. */
import { formatBytes, formatCount } from "../../shared/units.js";
import type { LoadedSuite } from "../../simulator/scenario/load.js";
import type { SettingsLayer } from "../../simulator/scenario/layer.js";

export interface Machine {
  readonly cores: number;
  readonly freeBytes: number;
}

/** A round of a million nodes has 16 shards, so more threads have no work. */
const WORKERS_MAX = 16;
/** These two estimate the process's peak memory: Node itself, the report page, and one memory for each backend. */
const FIXED_BYTES = 400e6;
const BYTES_PER_NODE = 2000;
/** The node counts to try, largest first. */
const SIZES = [1e6, 5e5, 2e5, 1e5, 5e4, 2e4, 1e4];

/**
 * @param flagSettings the settings given as flags. They are applied later, and override those of the returned suite.
 * @returns the suite for this machine, and a line for the user when it has fewer nodes
 */
export function fitDemo(
  suite: LoadedSuite,
  flagSettings: SettingsLayer["settings"],
  { cores, freeBytes }: Machine,
): { readonly suite: LoadedSuite; readonly note?: string } {
  const workers = Math.min(cores, WORKERS_MAX);
  const bytesOf = (nodes: number): number => FIXED_BYTES + nodes * BYTES_PER_NODE;
  const nodesMax = SIZES.find((nodes) => bytesOf(nodes) <= freeBytes) ?? SIZES.at(-1)!;
  const scenarios = suite.scenarios.map(({ settings, label }) => ({
    label,
    settings: { ...settings, nodes: Math.min(Number(settings.nodes), nodesMax), workers },
  }));
  const fitted = { ...suite, scenarios };
  // No note is needed if the full size fits, or if --nodes will override the size.
  if (nodesMax === SIZES[0] || flagSettings.nodes !== undefined) return { suite: fitted };
  const [needed, free] = [bytesOf(SIZES[0]!), freeBytes].map(formatBytes);
  const note = `the demo uses ${formatCount(nodesMax)} nodes: ${formatCount(SIZES[0]!)} nodes would need ${needed} of memory, but only ${free} is free`;
  return { suite: fitted, note };
}
