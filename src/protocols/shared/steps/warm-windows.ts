/**
 * Gives the nodes of a running cluster full windows of heartbeat intervals. A real window takes up to half an hour to
 * fill, and until then a crash is noticed late.
 *
 * The usual interval depends on the size of the cluster, the protocol and the network, so it is measured: in the first
 * periods, the nodes of a shard pool their intervals in `shard.usual`, and fill their windows with its mean and
 * variance. From then on each window follows its own intervals. A node that restarts has lost `isWarming`, so it
 * starts with empty windows, as a real one does.
 */
import { LOSS_BELOW, getU32 } from "../../../../assembly/internal";
import { Node, c, shard, sizes } from "./arrival.model";
import { FIRST_VERSION, hasFault, hasFullWindow, nodeOf } from "./arrivals";
import { isGone } from "./reach";

/** The intervals per window after which the start of the trial no longer biases the pool. */
const SAMPLES_PER_WINDOW = 6;
/** With fewer than these, the pool holds mostly short intervals, and its mean would cause false alarms. */
const SAMPLES_PER_WINDOW_MIN = 2;
/** A small cluster pools this many, which give the mean to about 1 %, unless a fault comes first. */
const SAMPLES_MIN: f64 = 5000;

export function startWarm(): void {
  shard.usual.lossBelow = getU32(c, LOSS_BELOW);
  for (const node of shard.nodes) node.isWarming = true;
}

/** Part of a node's turn. `own` is its index among the tracked nodes, or null if it is not tracked. */
export function warmUp(node: Node, own: u32 | null): void {
  if (!node.isWarming) return;
  const usual = shard.usual;
  if (!usual.isClosed) usual.isClosed = hasEnoughSamples();
  if (usual.weight == 0) return;
  const mean = usual.sum / usual.weight;
  const sum: u32 = Math.round(sizes.windowSize * mean);
  const squares = sizes.windowSize * (usual.squares / usual.weight - mean * mean) + (1.0 * sum * sum) / sizes.windowSize;
  const isYoung = !usual.isClosed && usual.count < SAMPLES_PER_WINDOW_MIN * windowCount();
  let isWaiting = !usual.isClosed;
  for (let s = 0; s < sizes.subjects; s++) {
    if (s == own || (usual.isClosed && hasFullWindow(node, s))) continue;
    // The first heartbeats take long to cross a large cluster, and a full window would take that for a crash.
    const isEarly = isYoung || node.heard[s].version <= FIRST_VERSION;
    const window = node.windows[s];
    if (window.count == 0 || (isEarly && !isGone(c, node, nodeOf(s)))) {
      isWaiting = true;
      continue;
    }
    window.sum = sum;
    window.count = sizes.windowSize;
    if (sizes.squared > 0) node.squares[s] = squares;
  }
  node.isWarming = isWaiting;
}

/** Whether a window is still to be filled, and no fault has begun. An alarm would then come only from its few samples. */
export function awaitsWarmUp(node: Node, s: u32): bool {
  return node.isWarming && !shard.usual.hadFault && !hasFullWindow(node, s);
}

/** The intervals of a fault are not the usual ones, so the pool takes as few of them as it can. */
function hasEnoughSamples(): bool {
  const usual = shard.usual;
  if (hasFault()) usual.hadFault = true;
  else if (usual.hadFault) return true;
  const wanted = Math.max(SAMPLES_PER_WINDOW * windowCount(), usual.hadFault ? 0.0 : SAMPLES_MIN);
  return usual.count >= Math.min(wanted, sizes.windowSize * windowCount());
}

function windowCount(): f64 {
  return 1.0 * (shard.end - shard.first) * sizes.subjects;
}
