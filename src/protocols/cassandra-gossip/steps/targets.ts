/**
 * Chooses the nodes that a node calls in a period: a live endpoint, perhaps an unreachable one, and perhaps a seed.
 * A choice is null if the node does not make that call.
 */
import { GRAPH, getU32 } from "../../../../assembly/internal";
import { asTracked, nodeOf } from "../../shared/steps/arrivals";
import { coin, pick, pickOther } from "../../shared/steps/coin";
import { isGone, pickUnreachableUntracked } from "../../shared/steps/reach";
import { isSeed, seedNode } from "../../shared/steps/seeds";
import { Node, View, c, settings, sizes } from "../model";
import { REMOVED } from "./versions";

/** Attempts to find a live endpoint. When half of all nodes are down, all 64 fail with a chance of 2^-64. */
const TRIES = 64;
/** Ids of independent random streams. Each is for a coin toss, and the id plus 1 is for the choice of a node. */
const LIVE_STREAM = 0xfb000000;
const UNREACHABLE_STREAM = 0xfb000002;
const SEED_STREAM = 0xfb000004;

/** A uniform choice among the nodes that the node believes to be up. */
export function liveTarget(node: Node, view: View): Node | null {
  if (view.live < 1) return null;
  // If the scenario has a peer graph, the engine picks a neighbour, and there is no second attempt.
  if (getU32(c, GRAPH) == 1) {
    const peers = node.choosePeers();
    return peers.length > 0 && isBelievedUp(node, peers[0], view, LIVE_STREAM) ? peers[0] : null;
  }
  for (let attempt = 0; attempt < TRIES; attempt++) {
    const purpose = LIVE_STREAM | (attempt << 18);
    const peer = pickOther(c, purpose | 1, node) as Node;
    if (isBelievedUp(node, peer, view, purpose)) return peer;
  }
  return null;
}

/**
 * A node stores beliefs only about the tracked nodes, a sample of the endpoints. For any other peer that is really
 * gone, a coin toss (stream `purpose`) decides whether the node has noticed, with probability `view.noticedShare`.
 */
function isBelievedUp(node: Node, peer: Node, view: View, purpose: u32): bool {
  const s = asTracked(peer);
  if (s != null) return node.heard[s].version > REMOVED && !node.downs.has(s);
  return !isGone(c, node, peer) || coin(c, purpose, node) >= view.noticedShare;
}

/**
 * Picks an unreachable endpoint with probability unreachable / (live + 1). Untracked nodes qualify only if they really
 * are gone.
 */
export function unreachableTarget(node: Node, view: View): Node | null {
  if (view.unreachable == 0 || coin(c, UNREACHABLE_STREAM, node) >= view.unreachable / (view.live + 1)) return null;
  let index = Math.floor(coin(c, UNREACHABLE_STREAM | 1, node) * view.unreachable);
  // The lowest indexes stand for the tracked nodes that are believed down, and the rest for untracked nodes.
  if (index >= view.downSubjects) return pickUnreachableUntracked(c, sizes.subjects, node) as Node | null;
  for (const s of node.downs) {
    if (node.heard[s].version <= REMOVED) continue;
    if (index == 0) return nodeOf(s) as Node;
    index--;
  }
  return null;
}

/** Another seed: always when no endpoint is live, otherwise with probability seeds / endpoints. */
export function seedTarget(node: Node, view: View): Node | null {
  const isSeedItself = isSeed(settings.seeds, node);
  const otherSeeds = isSeedItself ? settings.seeds - 1 : settings.seeds;
  if (otherSeeds == 0) return null;
  if (view.live >= 1 && coin(c, SEED_STREAM, node) > otherSeeds / (view.live + view.unreachable)) return null;
  const index = pick(c, SEED_STREAM | 1, node, otherSeeds);
  const skipsItself = isSeedItself && seedNode(settings.seeds, index) >= node;
  return seedNode(settings.seeds, skipsItself ? index + 1 : index) as Node;
}
