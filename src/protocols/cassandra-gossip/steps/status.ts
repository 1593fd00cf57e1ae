/**
 * Gossiper.doStatusCheck: an endpoint with a phi above the threshold is down. A gossip-only member that stays silent is
 * removed. A node that has just been paused itself gives no verdict for 5 s.
 * Only a sample of the endpoints is simulated (the tracked nodes, or "subjects"). `s` is the index of one, and `own` is
 * the node's own index, or null. A version of 0 means unknown, so `version <= REMOVED` means unknown or removed.
 */
import { MORTAL, PAUSING_OUTAGES, TIMER_KIND, getU32 } from "../../../../assembly/internal";
import {
  PERIOD_UNITS, believeDown, clearWindow, hear, isAnyOverdue, isOverdue, meanOf, nodeOf, notePhi, sampledTracked,
  silenceOf,
} from "../../shared/steps/arrivals";
import { LN_10, phiExponential } from "../../shared/steps/phi";
import { countUnreachable, isFullyConnected, isGone } from "../../shared/steps/reach";
import { Node, View, c, nodes, settings, shard, sizes } from "../model";
import { REMOVED, findKnown } from "./versions";

/** Pause timestamps are in eighths of a period, modulo 2^15, plus 1 so that 0 means "none". */
const UNITS_PER_EIGHTH = 32;
const EIGHTHS_MASK = 0x7fff;
/** No verdicts for 5 s after a pause of more than 5 s. */
const PAUSE_EIGHTHS = 40;

/**
 * Marks overdue endpoints as down.
 * @returns the node's view of the cluster, valid during its turn
 */
export function checkStatus(node: Node, own: u32 | null, time: u32): View {
  // Phi exceeds the threshold after a silence of this many mean heartbeat intervals.
  const limit = settings.threshold * LN_10;
  const mayJudge = !wasPaused(node, time);
  const otherSubjects = own == null ? sizes.subjects : sizes.subjects - 1;
  // A node that knows any endpoint besides itself has had an exchange, so it knows all endpoints. The subtraction
  // gives its own entry: 1 if it is tracked, or else 0. With no other tracked node to tell by, assume that it does.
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

/** Removes silent members, and counts the unreachable endpoints. */
function updateView(node: Node, own: u32 | null, time: u32, mayJudge: bool, view: View): void {
  const timeout = settings.clientTimeout * PERIOD_UNITS;
  let gone = 0;
  let noticed = 0;
  for (let s = 0; s < sizes.subjects; s++) {
    if (s == own) continue;
    const isReallyGone = !isFullyConnected(c) && isGone(c, node, nodeOf(s));
    if (isReallyGone) gone++;
    if (node.heard[s].version <= REMOVED) {
      endQuarantine(node, s, time);
      continue;
    }
    if (timeout > 0 && mayJudge && silenceOf(node, s, time) > timeout) remove(node, s, time);
    if (!node.downs.has(s)) continue;
    view.downSubjects++;
    if (isReallyGone) noticed++;
  }
  // Assume that the node has noticed the same share of the other dead nodes as of the tracked nodes.
  if (gone > 0) view.noticedShare = noticed / gone;
  view.unreachable = view.downSubjects + Math.max(0.0, countUnreachable(c, shard.reach, node) - gone) * view.noticedShare;
}

function remove(node: Node, s: u32, time: u32): void {
  believeDown(node, s);
  clearWindow(node, s);
  hear(node, s, REMOVED, time);
}

/** Accepts gossip about a removed endpoint again after its quarantine, when stale gossip should have died out. */
function endQuarantine(node: Node, s: u32, time: u32): void {
  if (node.heard[s].version != REMOVED) return;
  if (silenceOf(node, s, time) > settings.quarantine * PERIOD_UNITS) hear(node, s, 0, 0); // Unknown again.
}

/**
 * Whether the node has noticed a pause of its own within the last 5 s. A pause is a gap of more than 5 s between two
 * calls. Two timestamps track this: `node.checked` is the last call, and `node.stood` the call that ended a pause.
 */
function wasPaused(node: Node, time: u32): bool {
  // A gap needs nodes that go down (MORTAL), nodes that are paused (PAUSING_OUTAGES), or turns at random times
  // (TIMER_KIND other than 0). Without these, each node checks in every period, and nothing needs to be stored.
  if (getU32(c, MORTAL) == 0 && getU32(c, PAUSING_OUTAGES) == 0 && getU32(c, TIMER_KIND) == 0) return false;
  const eighths = (Math.floor(time / UNITS_PER_EIGHTH) & EIGHTHS_MASK) + 1;
  // A long gap since the last call: a pause has just ended.
  if (node.checked != 0 && ((eighths - node.checked) & EIGHTHS_MASK) > PAUSE_EIGHTHS) node.stood = eighths;
  node.checked = eighths;
  // The pause is forgotten 5 s after its end.
  if (((eighths - node.stood) & EIGHTHS_MASK) >= PAUSE_EIGHTHS) node.stood = 0;
  return node.stood != 0;
}

/** Records the phi of the next tracked node in turn, if it is up and known. */
function samplePhi(node: Node, own: u32 | null, time: u32): void {
  const s = sampledTracked(node, time);
  if (s == own || node.heard[s].version <= REMOVED || node.windows[s].count == 0) return;
  if (node.downs.has(s) || isGone(c, node, nodeOf(s))) return;
  notePhi(node, s, phiExponential(silenceOf(node, s, time), meanOf(node, s)));
}
