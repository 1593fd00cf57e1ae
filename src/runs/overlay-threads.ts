/** Builds a large overlay on as many threads as its trials have workers. The views equal those from one thread. */
import { availableParallelism } from "node:os";
import { buildRunNetwork, SLOW_OVERLAY_NODES } from "../simulator/network/build.js";
import type { BuildNetwork } from "../simulator/network/shared-networks.js";
import { overlayOnThreads } from "../workers/overlay-pool.js";

/** `buildRunNetwork`, with threads for an overlay that takes much longer to build than they take to start. */
export const buildWithWorkers: BuildNetwork = (spec, nodes, seed, options) => {
  const workers = Math.min(options?.workers ?? 1, availableParallelism());
  if (workers === 1 || nodes < SLOW_OVERLAY_NODES)
    return buildRunNetwork(spec, nodes, seed, options);
  return buildRunNetwork(spec, nodes, seed, {
    ...options,
    firstOverlay: (...overlay) => overlayOnThreads(workers, ...overlay),
  });
};
