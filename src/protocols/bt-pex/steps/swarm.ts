/** The members of the swarm, and the answers of the tracker. */
import { fixedBelow, fixedWord, seededNode } from "../../shared/steps/keyed-random";
import { isInSession } from "../../shared/steps/presence";
import { Node, now, settings, ticks } from "../model";
import { learn, slotWith } from "./peers";

const NAME_STREAM: u32 = 0x70000000;
const COMING_STREAM: u32 = 0x72000000;
const REACHABLE_STREAM: u32 = 0x73000000;
const TRACKER_STREAM: u32 = 0x80000001;
const WORDS: f64 = 4294967296.0;
/** Attempts to pick a peer that is in the swarm. */
const TRIES: u32 = 16;

/** The smallest name in a part of the swarm identifies that part. */
export function nameOf(node: Node): u32 {
  return fixedWord(node, NAME_STREAM);
}
/** The tick at which a peer comes for the first time. */
export function comingTick(node: Node): u32 {
  return 1 + fixedBelow(node, COMING_STREAM, ticks(settings.joinMs) + 1);
}
/** False for a peer behind a router that accepts no connections. */
export function isReachable(node: Node): bool {
  return fixedWord(node, REACHABLE_STREAM) >= settings.unreachable * WORDS;
}
function isTrackerLost(): bool {
  return settings.trackerLostMs > 0 && now >= ticks(settings.trackerLostMs);
}

/** A peer asks the tracker for others, or the DHT once the tracker is lost. */
export function askForPeers(node: Node): void {
  const wanted = isTrackerLost() ? settings.dhtPeers : settings.trackerPeers;
  node.announcedAt = now;
  for (let i = 0; i < wanted; i++) {
    for (let attempt = 0; attempt < TRIES; attempt++) {
      const peer = seededNode(TRACKER_STREAM, now ^ ((i * TRIES + attempt) << 20), node) as Node;
      if (peer == node || now < comingTick(peer) || !isInSession(peer, now)) continue;
      if (slotWith(node, peer) == null) learn(node, peer, true);
      break;
    }
  }
}
