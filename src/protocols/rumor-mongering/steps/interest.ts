/**
 * How a node loses interest in the rumor and is "removed": it stops spreading it. Each time that the node sends the
 * rumor is a "contact". A contact is useless if the other node already had the rumor. For a "blind" node, which gets no
 * feedback, every contact counts as useless. The setting `removal` chooses one of two rules:
 * - coin: each useless contact removes the node with the probability 1 / k;
 * - counter: `node.counter` counts the rounds with only useless contacts, and the node is removed when it reaches k.
 *
 * A node notes the outcomes of its contacts as flags in `node.contacts`, and acts on them in its next turn.
 */
import { Interest, Minimization, Node, Removal, now, seeded, settings } from "../model";

/** Counter of a removed node. */
export const REMOVED = 255;
/** Random stream for the coin. */
const COIN = 0x3a000000;
/** A multiplicative hash constant. It scatters the bits of the tick, so that tick and peer can share one key word. */
const TICK_MIXER = 0x9e3779b1;

/**
 * `node` learns the result of a contact in which it sent the rumor.
 * @param wasNeeded the other node lacked the rumor; a blind node ignores this
 * @param otherCounter the other node's counter, or null if that node is not spreading the rumor or did not reply
 */
export function noteContact(node: Node, other: Node, wasNeeded: bool, otherCounter: u32 | null): void {
  const contacts = node.contacts;
  if (wasNeeded && settings.interest != Interest.blind) contacts.wasUseful = true;
  else if (settings.removal == Removal.coin) {
    // Each contact gets its own coin: the draw is keyed by the tick and both nodes.
    const contactKey: u32 = (now * TICK_MIXER) ^ other;
    if (seeded.below(COIN, contactKey, node, settings.k) == 0) contacts.lostInterest = true;
  } else if (otherCounter == null || !isSpared(node, otherCounter)) contacts.wasUseless = true;
}

/**
 * Whether the variant "minimization" applies. In it, two spreading nodes that meet compare their counters, and the
 * contact is useless only for the one with the smaller counter (or the larger, as configured). In a tie it is for both.
 */
export function comparesCounters(): bool {
  if (settings.minimization == Minimization.off) return false;
  return settings.removal != Removal.coin && settings.interest != Interest.blind;
}

/** Whether minimization spares this node, because only the other node's counter is to advance. */
function isSpared(node: Node, otherCounter: u32): bool {
  if (!comparesCounters()) return false;
  return settings.minimization == Minimization.smaller ? node.counter > otherCounter : node.counter < otherCounter;
}

/** Updates a node's interest from its contacts since the last turn. Called before the node acts. */
export function updateInterest(node: Node): void {
  const contacts = node.contacts;
  // `contacts.all` reads or clears all flags at once. `activeRounds`, unless 0, also limits how long a node spreads.
  if (contacts.all == 0 && settings.activeRounds == 0) return;
  if (node.counter != REMOVED && node.isInformed) {
    if (contacts.wasUseful) {
      if (settings.counterReset) node.counter = 0;
    } else if (contacts.wasUseless) node.counter++;
    const hasReachedK = settings.removal != Removal.coin && node.counter >= settings.k;
    const hasSpreadLongEnough = settings.activeRounds > 0 && node.informedFor >= settings.activeRounds;
    if (hasReachedK || hasSpreadLongEnough || contacts.lostInterest) node.counter = REMOVED;
  }
  contacts.all = 0;
}
