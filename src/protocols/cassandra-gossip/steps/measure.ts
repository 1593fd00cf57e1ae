/** Measures failure verdicts, and how far node 0's version has spread. */
import { believersOf, isDownNow } from "../../../../assembly/internal";
import { VERSION_MASK, measureVerdicts } from "../../shared/steps/arrivals";
import { addTallies, c, cells, lastCells, nodes, now, period, shard, sizes } from "../model";

/** Larger clusters measure the spread once per period instead of every step, because it reads a cache line per node. */
const EVERY_STEP_NODES_MAX = 131072;
const STEPS_PER_PERIOD = 10;

export function measure(): void {
  measureVerdicts();
  addTallies();
  cells.firstBelievers += believersOf(c, sizes.subjects, 0);
  // In a large cluster, skip all steps but the one at the boundary between two periods.
  const isSkipped = nodes.length > EVERY_STEP_NODES_MAX && ((now + 1) % period) * STEPS_PER_PERIOD >= period;
  cells.firstKnown = Math.min(cells.firstKnown, isSkipped ? lastCells.firstKnown : oldestVersion());
  if (!shard.isFirst) return;
  const first = nodes[0];
  cells.firstDown += isDownNow(c, first);
  if (first.isUp) cells.firstVersion = Math.max(cells.firstVersion, first.heard[0].version);
}

/** The oldest version of node 0 at the other nodes that are up; Infinity without such nodes. */
function oldestVersion(): f64 {
  let oldest = VERSION_MASK;
  for (const node of shard.upNodes) if (node != 0) oldest = Math.min(oldest, node.heard[0].version);
  return oldest < VERSION_MASK ? oldest : Infinity;
}
