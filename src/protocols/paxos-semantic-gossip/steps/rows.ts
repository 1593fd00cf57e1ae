/**
 * Helpers for both phases of Paxos: who owns a ballot, when an acceptor times out, and which log entries a node keeps.
 * The acceptors are the nodes with the lowest numbers. A node knows the decisions of the first `node.decided` entries.
 */
import { NO_ALARM, setAlarm } from "../../shared/steps/alarms";
import { requestTick, ticksOf } from "../../shared/steps/decisions";
import { memberInTurn, turnOf } from "../../shared/steps/succession";
import { Acceptor, Node, Slot, acceptors, now, settings } from "../model";

/** An acceptor waits at most this many times `ballotTimeout`. */
const TIMEOUTS_MAX = 8;

export function majority(): u32 {
  return Math.floor(acceptors.length / 2) + 1;
}

/** Ballots belong to the acceptors in turn. With three acceptors, acceptor 0 owns the ballots 1, 4, 7 and so on. */
export function leaderOf(ballot: u32): Acceptor {
  return memberInTurn(ballot - 1) as Acceptor;
}
/** The lowest ballot that belongs to this acceptor and is above the ballot that it has promised. */
export function nextBallot(acceptor: Acceptor): u32 {
  const size = acceptors.length;
  // The ballot `promised + 1` has the turn `nextTurn`. Skip one ballot for each acceptor from there to this one.
  const nextTurn = acceptor.promised % size;
  const skipped = (turnOf(acceptor) + size - nextTurn) % size;
  return acceptor.promised + 1 + skipped;
}
/**
 * Sets the tick at which the acceptor starts its own ballot, unless an entry is decided before. The owner of the next
 * ballot waits one `ballotTimeout`, the owner of the ballot after it two, and so on, so that they rarely compete.
 */
export function restartTimeout(acceptor: Acceptor): void {
  const isAllDecided = acceptor.decided >= settings.entries;
  if (isAllDecided) {
    setAlarm(acceptor, NO_ALARM);
    return;
  }
  const timeouts = Math.min(nextBallot(acceptor) - acceptor.promised, TIMEOUTS_MAX);
  // The wait does not begin until a client has requested the first undecided entry.
  const waitStart = Math.max(now, requestTick(acceptor.decided));
  setAlarm(acceptor, waitStart + timeouts * ticksOf(settings.ballotTimeout));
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
