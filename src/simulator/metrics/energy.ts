/** Energy that nodes used, from the time that they were awake and the bytes that they sent. */
import type { Metrics } from "./counts.js";

/**
 * - joulesPerNode: mean over all nodes, until the end of the trial
 * - joulesPerReached: the energy of all nodes divided by the nodes that know the news at the end; null when none does
 * @param ms length of the trial
 * @param reached nodes that know at its end
 */
export function energyMetrics(
  energy: Readonly<Record<"awakeShare" | "awakeMilliwatts" | "sendMicrojoules", number>>,
  { bytesPerNode }: Metrics,
  { ms, nodes, reached }: { readonly ms: number; readonly nodes: number; readonly reached: number },
): Metrics {
  const { awakeShare, awakeMilliwatts, sendMicrojoules } = energy;
  const joulesPerNode = (awakeMilliwatts * awakeShare * ms + sendMicrojoules * bytesPerNode!) / 1e6;
  return {
    joulesPerNode,
    joulesPerReached: reached > 0 ? (joulesPerNode * nodes) / reached : null,
  };
}
