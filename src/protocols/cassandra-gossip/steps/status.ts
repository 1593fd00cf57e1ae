/**
 * The status check that a node runs once per one-second period (Gossiper.doStatusCheck).
 * - It marks an endpoint as down when its phi, a suspicion level that grows with silence, exceeds the threshold.
 * - With `clientTimeout`, endpoints are gossip-only members, and it removes those that stay silent for that long.
 * - A node that has just been paused itself does neither for 5 s.
 *
 * A node stores beliefs only about a sample of the endpoints: the tracked nodes, or "subjects". `s` is the index of
 * one, and `own` is the node's own index, or null if it is not tracked. "Down" is a node's belief (`node.downs`).
 * "Gone" is the truth: the endpoint has failed, or is behind a partition.
 */
import { MORTAL, PAUSING_OUTAGES, TIMER_KIND, getU32 } from "../../../../assembly/internal";
import {
  PERIOD_UNITS, believeDown, clearWindow, hear, isAnyOverdue, isOverdue, isPast, meanOf, nodeOf, notePhi,
  sampledTracked, silenceOf,
} from "../../shared/steps/arrivals";
import { LN_10, phiExponential } from "../../shared/steps/phi";
import { countUnreachable, isFullyConnected, isGone } from "../../shared/steps/reach";
import { Node, View, c, nodes, now, period, settings, shard, sizes } from "../model";
import { REMOVED, findKnown } from "./versions";

/** The version of an endpoint that the node has not heard of. UNKNOWN < REMOVED < all real versions. */
const UNKNOWN = 0;
/**
 * `time` counts 256ths of a period (PERIOD_UNITS). The timestamps of `wasPaused` must fit in 16 bits, so they count
 * eighths of a period, modulo 2^15. They start at 1, which leaves 0 for NO_TIMESTAMP.
 */
const UNITS_PER_EIGHTH = 32;
const EIGHTHS_MASK = 0x7fff;
const NO_TIMESTAMP = 0;
export const FIRST_TIMESTAMP = 1;
/** No verdicts for 5 s after a pause of more than 5 s. */
const PAUSE_EIGHTHS = 40;

/**
 * Marks overdue endpoints as down.
 * @returns the node's view: how many of all endpoints it believes `live` and `unreachable`; valid during its turn
 */
export function checkStatus(node: Node, own: u32 | null, time: u32): View {
  // Phi exceeds the threshold after a silence of this many mean heartbeat intervals.
  const limit = settings.threshold * LN_10;
  if (getU32(c, MORTAL) == 1 && node.checked == NO_TIMESTAMP && now >= period) loadSavedEndpoints(node, own);
  const mayJudge = !wasPaused(node, time) && !isPast();
  const otherSubjects = own == null ? sizes.subjects : sizes.subjects - 1;
  // One exchange of gossip tells a node of all endpoints. So it knows the cluster once it knows a tracked node other
  // than itself. If no other node is tracked, assume that it does.
  // `sizes.subjects - otherSubjects` discounts the node's own entry: it is 1 if the node is tracked, and 0 if not.
  const knowsCluster = otherSubjects == 0 || findKnown(node).count() > sizes.subjects - otherSubjects;
  if (mayJudge && isAnyOverdue(node, time, limit)) {
    for (let s = 0; s < sizes.subjects; s++) if (isOverdue(node, s, time, limit)) believeDown(node, s);
  }
  // Start from the view of a healthy cluster, and scan the tracked nodes only if it may differ.
  const view = shard.view;
  view.downSubjects = 0;
  view.noticedShare = 1;
  view.unreachable = 0;
  if (!isFullyConnected(c) || !node.downs.isEmpty() || settings.clientTimeout > 0) updateView(node, own, time, mayJudge, view);
  if (!knowsCluster) view.unreachable = 0;
  view.live = knowsCluster ? nodes.length - 1 - view.unreachable : 0.0;
  samplePhi(node, own, time);
  return view;
}

/**
 * After a restart, the members of the ring are down until they answer an ECHO (Gossiper.addSavedEndpoint). Those that
 * can be reached do so within moments, which is no alarm, so only the others are marked.
 */
function loadSavedEndpoints(node: Node, own: u32 | null): void {
  if (settings.clientTimeout > 0) return;
  for (let s = 0; s < sizes.subjects; s++) if (s != own && isGone(c, node, nodeOf(s))) believeDown(node, s);
}

/** Removes silent members, and estimates from the tracked nodes how many endpoints the node believes unreachable. */
function updateView(node: Node, own: u32 | null, time: u32, mayJudge: bool, view: View): void {
  const timeout = settings.clientTimeout * PERIOD_UNITS;
  let goneSubjects = 0;
  let noticedSubjects = 0;
  for (let s = 0; s < sizes.subjects; s++) {
    if (s == own) continue;
    const isReallyGone = !isFullyConnected(c) && isGone(c, node, nodeOf(s));
    if (isReallyGone) goneSubjects++;
    if (node.heard[s].version <= REMOVED) {
      endQuarantine(node, s, time);
      continue;
    }
    if (timeout > 0 && mayJudge && silenceOf(node, s, time) > timeout) remove(node, s, time);
    if (!node.downs.has(s)) continue;
    view.downSubjects++;
    if (isReallyGone) noticedSubjects++;
  }
  // `countUnreachable` counts all nodes that really are gone. Assume that the node has noticed the same share of the
  // untracked ones as of the tracked ones.
  if (goneSubjects > 0) view.noticedShare = noticedSubjects / goneSubjects;
  const goneUntracked = Math.max(0.0, countUnreachable(c, shard.reach, node) - goneSubjects);
  view.unreachable = view.downSubjects + goneUntracked * view.noticedShare;
}

/** Forgets the endpoint's heartbeat intervals (its "window"), and stores REMOVED as its version, with the time. */
function remove(node: Node, s: u32, time: u32): void {
  believeDown(node, s);
  clearWindow(node, s);
  hear(node, s, REMOVED, time);
}

/** Accepts gossip about a removed endpoint again after its quarantine, when stale gossip should have died out. */
function endQuarantine(node: Node, s: u32, time: u32): void {
  if (node.heard[s].version != REMOVED) return;
  const sinceRemoval = silenceOf(node, s, time);
  if (sinceRemoval > settings.quarantine * PERIOD_UNITS) hear(node, s, UNKNOWN, /* time */ 0);
}

/**
 * Whether the node has noticed a pause of its own within the last 5 s. A pause is a gap of more than 5 s between two
 * calls. The node stores two timestamps:
 * - `node.checked`: the last call.
 * - `node.stood`: the call that found that the node had stood still. It is reset to NO_TIMESTAMP after 5 s.
 */
function wasPaused(node: Node, time: u32): bool {
  // A gap needs nodes that go down (MORTAL), nodes that are paused (PAUSING_OUTAGES), or turns at random times
  // (TIMER_KIND other than 0). Without these, each node checks in every period, and nothing needs to be stored.
  if (getU32(c, MORTAL) == 0 && getU32(c, PAUSING_OUTAGES) == 0 && getU32(c, TIMER_KIND) == 0) return false;
  const timestamp = (Math.floor(time / UNITS_PER_EIGHTH) & EIGHTHS_MASK) + FIRST_TIMESTAMP;
  const endsPause = node.checked != NO_TIMESTAMP && ((timestamp - node.checked) & EIGHTHS_MASK) > PAUSE_EIGHTHS;
  if (endsPause) node.stood = timestamp;
  node.checked = timestamp;
  // Without a recent pause this value means nothing, but then `node.stood` stays NO_TIMESTAMP either way.
  const eighthsSincePause = (timestamp - node.stood) & EIGHTHS_MASK;
  if (eighthsSincePause >= PAUSE_EIGHTHS) node.stood = NO_TIMESTAMP;
  return node.stood != NO_TIMESTAMP;
}

/** For the measures only: records the phi of one tracked node per period, in rotation, if it is up and known. */
function samplePhi(node: Node, own: u32 | null, time: u32): void {
  const s = sampledTracked(node, time);
  if (s == own || node.heard[s].version <= REMOVED || node.windows[s].count == 0) return;
  if (node.downs.has(s) || isGone(c, node, nodeOf(s))) return;
  notePhi(node, s, phiExponential(silenceOf(node, s, time), meanOf(node, s)));
}
