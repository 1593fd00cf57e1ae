/**
 * How a node loses interest in the rumor and is "removed" (stops spreading it): by a coin with probability 1 / k per
 * useless contact, or when its counter of useless rounds reaches k. It notes the outcomes as flags in `node.contacts`
 * (`all` overlays them), and evaluates them at its next turn.
 */
import { Interest, Minimization, Node, Removal, now, seeded, settings } from "../model";

/** Counter of a removed node. */
export const REMOVED = 255;
/** Random stream for the coin. */
const COIN = 0x3a000000;

/**
 * `node` learns the result of a contact in which it sent the rumor.
 * @param wasNeeded the other node lacked the rumor; a blind node ignores this
 * @param otherCounter the other node's counter, or null if that node is not infective or sent nothing
 */
export function noteContact(node: Node, other: Node, wasNeeded: bool, otherCounter: u32 | null): void {
  const contacts = node.contacts;
  if (wasNeeded && settings.interest != Interest.blind) contacts.wasUseful = true;
  else if (settings.removal == Removal.coin) {
    if (seeded.below(COIN, (now * 0x9e3779b1) ^ other, node, settings.k) == 0) contacts.lostInterest = true;
  } else if (otherCounter == null || !isSpared(node, otherCounter)) contacts.wasUseless = true;
}

export function comparesCounters(): bool {
  if (settings.minimization == Minimization.off) return false;
  return settings.removal != Removal.coin && settings.interest != Interest.blind;
}

/**
 * Minimization: when two infective nodes meet, only the one with the smaller (or, if configured, larger) counter
 * increments it.
 */
function isSpared(node: Node, otherCounter: u32): bool {
  if (!comparesCounters()) return false;
  return settings.minimization == Minimization.smaller ? node.counter > otherCounter : node.counter < otherCounter;
}

/** Updates a node's interest from its contacts since the last turn. Called before the node acts. */
export function updateInterest(node: Node): void {
  const contacts = node.contacts;
  if (contacts.all == 0 && settings.activeRounds == 0) return;
  if (node.counter != REMOVED && node.isInformed) {
    if (contacts.wasUseful) {
      if (settings.counterReset) node.counter = 0;
    } else if (contacts.wasUseless) node.counter++;
    const isSpent = settings.removal != Removal.coin && node.counter >= settings.k;
    const isOld = settings.activeRounds > 0 && node.informedFor >= settings.activeRounds;
    if (isSpent || isOld || contacts.lostInterest) node.counter = REMOVED;
  }
  contacts.all = 0;
}
