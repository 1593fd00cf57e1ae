/** Ballots, the entries that a node remembers, and the timer of an acceptor. */
import { NO_ALARM, setAlarm } from "../../shared/steps/alarms";
import { requestTick, ticksOf } from "../../shared/steps/decisions";
import { Acceptor, Node, Slot, acceptors, now, settings } from "../model";

/** Caps the timeout multiplier, which grows with an acceptor's distance from the leader in the ballot rotation. */
const RANK_MAX = 8;

export function majority(): u32 {
  return Math.floor(acceptors.length / 2) + 1;
}

/** Ballots are numbered from 1, and belong to the acceptors in turn. */
export function leaderOf(ballot: u32): Acceptor {
  return acceptors[(ballot - 1) % acceptors.length];
}
/** The lowest ballot that belongs to this acceptor and is above the ballot that it has promised. */
export function nextBallot(acceptor: Acceptor): u32 {
  const size = acceptors.length;
  return acceptor.promised + 1 + ((acceptor + size - (acceptor.promised % size)) % size);
}
/** Restarts the acceptor's decision timeout. Acceptors later in the ballot rotation wait longer. */
export function restartTimeout(acceptor: Acceptor): void {
  if (acceptor.decided >= settings.entries) {
    setAlarm(acceptor, NO_ALARM);
    return;
  }
  const rank = Math.min(nextBallot(acceptor) - acceptor.promised, RANK_MAX);
  setAlarm(acceptor, Math.max(now, requestTick(acceptor.decided)) + rank * ticksOf(settings.ballotTimeout));
}

/** Whether an entry is in progress. Earlier entries are decided, and later ones must wait. */
export function isUnderWay(node: Node, entry: u32): bool {
  return entry >= node.decided && entry < node.decided + settings.window;
}
/** A node remembers the entries in progress and as many decided ones, so that it passes each message on once. */
export function isRemembered(node: Node, entry: u32): bool {
  return entry + settings.window >= node.decided && entry < node.decided + settings.window;
}
/** The node's state for a log entry, in a ring buffer. A slot that holds another entry is cleared and taken over. */
export function slotOf(node: Node, entry: u32): Slot {
  const slot = node.slots[entry % node.slots.length];
  if (slot.entry == entry) return slot;
  slot.clear();
  slot.entry = entry;
  return slot;
}
