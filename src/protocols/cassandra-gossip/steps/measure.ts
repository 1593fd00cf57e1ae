/**
 * Measures failure verdicts, and how far node 0's version has spread. Each shard calls `measure` once per step, a tenth
 * of a gossip period, and adds its part to the step's counters (`cells`). The cells named "first…" describe node 0:
 * - firstVersion: its own current version.
 * - firstKnown: the oldest version of it that any other running node holds, so the version that all of them know.
 * - firstBelievers: the number of nodes that believe it to be down.
 * - firstDown: 1 while an outage keeps it down.
 */
import { believersOf } from "../../../../assembly/internal";
import { VERSION_MASK, measureVerdicts } from "../../shared/steps/arrivals";
import { addTallies, c, cells, lastCells, nodes, now, period, shard, sizes } from "../model";

/** Larger clusters measure the spread once per period instead of every step, because it reads a cache line per node. */
const EVERY_STEP_NODES_MAX = 131072;
const STEPS_PER_PERIOD = 10;

export function measure(): void {
  measureVerdicts();
  addTallies();
  // Nodes keep beliefs about `sizes.subjects` tracked nodes, of which node 0 has the index 0.
  cells.firstBelievers += believersOf(c, sizes.subjects, 0);
  const isLarge = nodes.length > EVERY_STEP_NODES_MAX;
  // A large cluster repeats the previous value (`lastCells`) if the next tick is a step or more into its period.
  // With a period of 100 ticks, it skips the steps that end at ticks 9, 19, … 89, and measures at tick 99.
  const isSkipped = isLarge && ((now + 1) % period) * STEPS_PER_PERIOD >= period;
  cells.firstKnown = Math.min(cells.firstKnown, isSkipped ? lastCells.firstKnown : oldestVersion());
  // Only the first shard, which contains node 0, reports that node's own state.
  if (!shard.isFirst) return;
  const nodeZero = nodes[0];
  if (!nodeZero.isUp) cells.firstDown++;
  if (nodeZero.isUp) cells.firstVersion = Math.max(cells.firstVersion, nodeZero.heard[0].version);
}

/** The oldest version of node 0 (`heard[0]`) at this shard's other nodes that are up; Infinity without such nodes. */
function oldestVersion(): f64 {
  // VERSION_MASK, the largest possible version, stands for "none found yet".
  let oldest = VERSION_MASK;
  for (const node of shard.upNodes) if (node != 0) oldest = Math.min(oldest, node.heard[0].version);
  return oldest < VERSION_MASK ? oldest : Infinity;
}
