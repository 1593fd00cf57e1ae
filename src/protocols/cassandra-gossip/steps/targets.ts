/**
 * Chooses the nodes that a node calls in a period: a live endpoint, perhaps an unreachable one, and perhaps a seed.
 * A choice is null if the node does not make that call.
 *
 * A node stores beliefs only about a sample of the endpoints, the tracked nodes; `s` is the index of one. Its `view`
 * estimates how many of all endpoints it believes `live` and `unreachable`. An endpoint is "gone" if it really has
 * failed or is behind a partition, whatever the node believes.
 */
import { GRAPH, RETRY_SHIFT, getU32 } from "../../../../assembly/internal";
import { asTracked, nodeOf } from "../../shared/steps/arrivals";
import { coin, pick, pickOther } from "../../shared/steps/coin";
import { isGone, pickUnreachableUntracked } from "../../shared/steps/reach";
import { isSeed, seedNode } from "../../shared/steps/seeds";
import { Node, View, c, settings, sizes } from "../model";
import { REMOVED } from "./versions";

/** Attempts to find a live endpoint. When half of all nodes are down, all 64 fail with a chance of 2^-64. */
const TRIES = 64;
/** Ids of independent random streams. Each is for a `coin`, a random number from 0 to 1. */
const LIVE_STREAM = 0xfb000000;
const UNREACHABLE_STREAM = 0xfb000002;
const SEED_STREAM = 0xfb000004;
/** With this bit, a stream's id names a second stream, which chooses the node to call. */
const CHOICE_BIT = 1;

/** A uniform choice among the nodes that the node believes to be up. */
export function liveTarget(node: Node, view: View): Node | null {
  if (view.live < 1) return null;
  // GRAPH is 1 if the scenario has a peer graph. The engine then picks a neighbour, and there is no second attempt.
  if (getU32(c, GRAPH) == 1) {
    const peers = node.choosePeers();
    return peers.length > 0 && isBelievedUp(node, peers[0], view, LIVE_STREAM) ? peers[0] : null;
  }
  for (let attempt = 0; attempt < TRIES; attempt++) {
    // Each attempt has its own stream: RETRY_SHIFT is the position of the attempt's number in a stream's id.
    const stream = LIVE_STREAM | (attempt << RETRY_SHIFT);
    const peer = pickOther(c, stream | CHOICE_BIT, node) as Node;
    if (isBelievedUp(node, peer, view, stream)) return peer;
  }
  return null;
}

/**
 * For a tracked peer, this is the stored belief. An untracked peer is believed up unless it is gone and the node has
 * noticed that, which a coin decides with probability `view.noticedShare`.
 */
function isBelievedUp(node: Node, peer: Node, view: View, stream: u32): bool {
  const s = asTracked(peer);
  // A version up to REMOVED means that the node has not heard of the endpoint, or has removed it.
  if (s != null) return node.heard[s].version > REMOVED && !node.downs.has(s);
  return !isGone(c, node, peer) || coin(c, stream, node) >= view.noticedShare;
}

/**
 * Picks an unreachable endpoint with probability unreachable / (live + 1). Untracked nodes qualify only if they really
 * are gone.
 */
export function unreachableTarget(node: Node, view: View): Node | null {
  if (view.unreachable == 0 || coin(c, UNREACHABLE_STREAM, node) >= view.unreachable / (view.live + 1)) return null;
  let index = Math.floor(coin(c, UNREACHABLE_STREAM | CHOICE_BIT, node) * view.unreachable);
  // The first `view.downSubjects` indexes stand for the tracked nodes that are believed down (`node.downs`, without
  // the removed ones). The rest stand for untracked nodes.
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
  const index = pick(c, SEED_STREAM | CHOICE_BIT, node, otherSeeds);
  // `index` counts only the other seeds, in order of id. So a seed adds 1 to it from its own position on.
  const skipsItself = isSeedItself && seedNode(settings.seeds, index) >= node;
  return seedNode(settings.seeds, skipsItself ? index + 1 : index) as Node;
}
