/**
 * Each peer's fixed random traits (join time, reachability, election id), and the answers of the tracker. Traits are
 * not stored: `fixedWord` and `fixedBelow` return the same random number for a peer and stream throughout a trial.
 */
import { fixedBelow, fixedWord, seededNode } from "../../shared/steps/keyed-random";
import { isInSession } from "../../shared/steps/presence";
import { Node, now, settings, ticks } from "../model";
import { addCandidate, slotWith } from "./peers";

const ELECTION_ID_STREAM: u32 = 0x70000000;
const JOIN_STREAM: u32 = 0x72000000;
const REACHABLE_STREAM: u32 = 0x73000000;
const TRACKER_STREAM: u32 = 0x80000001;
const TWO_TO_32: f64 = 4294967296.0;
/** Attempts to pick a peer that is in the swarm. */
const TRIES: u32 = 16;

/** A random id. The peer with the smallest one leads its connected component; see exchange.ts. */
export function electionIdOf(node: Node): u32 {
  return fixedWord(node, ELECTION_ID_STREAM);
}
/** The tick at which a peer joins for the first time. */
export function firstJoinTick(node: Node): u32 {
  return 1 + fixedBelow(node, JOIN_STREAM, ticks(settings.joinMs) + 1);
}
/** False for a peer behind a router that accepts no connections. */
export function isReachable(node: Node): bool {
  return fixedWord(node, REACHABLE_STREAM) >= settings.unreachable * TWO_TO_32;
}
function isTrackerLost(): bool {
  return settings.trackerLostMs > 0 && now >= ticks(settings.trackerLostMs);
}

/**
 * A peer asks the tracker for others, or the DHT once the tracker is lost. No message is simulated: the peer at once
 * stores random members of the swarm as candidates to dial, except those that already have one of its connection slots.
 */
export function askForPeers(node: Node): void {
  const wanted = isTrackerLost() ? settings.dhtPeers : settings.trackerPeers;
  node.announcedAt = now;
  for (let i = 0; i < wanted; i++) {
    for (let attempt = 0; attempt < TRIES; attempt++) {
      // `seededNode` hashes its arguments. The key combines the tick (low bits) with the draw's index (high bits).
      const drawIndex = i * TRIES + attempt;
      const peer = seededNode(TRACKER_STREAM, now ^ (drawIndex << 20), node) as Node;
      // Try again if the peer is the node itself, has not joined yet, or is away because of churn.
      if (peer == node || now < firstJoinTick(peer) || !isInSession(peer, now)) continue;
      if (slotWith(node, peer) == null) addCandidate(node, peer, /* isFromTracker */ true);
      break;
    }
  }
}
