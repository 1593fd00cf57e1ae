/**
 * Decides two things about the calls that a node receives: which of them its connection limit admits, and which copy of
 * the rumor counts as the one that informed it.
 *
 * On an event clock, the order of arrival decides. On a round clock (`hasRounds`), calls arrive in the same tick, so
 * chance must decide. Extra passes over the shard's inbox prepare this, before the calls are handled.
 */
import { knewAt, nextMessage, previewInbox } from "../../../../assembly/internal";
import { Call, Judgement, Kind, Node, arrivalRound, c, hasRounds, now, seeded, settings } from "../model";

/** Random streams: the callers that a limit accepts, and the first copy of a tick. */
const ADMISSION = 0x3c000000;
const FIRST_COPY = 0x3d000000;

export function isLimited(): bool {
  return settings.connectionLimit > 0;
}

/**
 * Whether the connection limit refuses a call. On a round clock, admitCallers has already marked the call. On an event
 * clock this function decides, and counts an admitted call in `node.admitted`, which the node resets in each turn.
 */
export function isRefused(node: Node, m: Call): bool {
  if (hasRounds) return m.isRefused;
  if (node.admitted >= settings.connectionLimit) return true;
  node.admitted++;
  return false;
}

/** The next call in the inbox, or null at its end. previewInbox starts such a pass, which consumes no messages. */
function nextCall(): Call | null {
  let m = nextMessage(c) as Call | null;
  while (m != null && m.kind != Kind.call) m = nextMessage(c) as Call | null;
  return m;
}

/** Marks the calls beyond the limit as refused. The others are a uniform choice of this tick's calls. */
export function admitCallers(): void {
  // First pass: count in `openCalls` the calls to each node that await a decision.
  previewInbox(c);
  for (let m = nextCall(); m != null; m = nextCall()) m.to.openCalls++;
  // Second pass: admit each call with the probability free / openCalls (selection sampling).
  previewInbox(c);
  for (let m = nextCall(); m != null; m = nextCall()) {
    const node = m.to;
    const free = settings.connectionLimit - node.admitted;
    if (free > 0 && randomFor(m, ADMISSION, node.openCalls) < free) node.admitted++;
    else m.isRefused = true;
    node.openCalls--;
  }
}

/** Counts the "bearers" of each node that lacks the rumor: the admitted calls that bring it the rumor in this tick. */
export function countArrivingCopies(): void {
  previewInbox(c);
  for (let m = nextCall(); m != null; m = nextCall()) {
    if (m.hasRumor && !m.isRefused && !m.to.isInformed) m.to.bearers++;
  }
}

/**
 * Whether the copy of the rumor in a call counts as needed. Call this once for each copy. On a round clock, the setting
 * `judgement` chooses the rule:
 * - snapshot: every copy is needed whose receiver lacked the rumor at the start of the round;
 * - sequential: only one copy is needed, that of a random bearer.
 *
 * On an event clock, a copy is needed if its receiver lacks the rumor now, which is what `knewAt` tests there.
 */
export function isNeededCopy(node: Node, m: Call): bool {
  if (settings.judgement != Judgement.sequential || !hasRounds) {
    return !knewAt(c, node, arrivalRound);
  }
  // `bearers` counts the copies that can still be chosen. Each is chosen with the probability 1 / bearers, which gives
  // all the same chance. Once one is chosen, none is left.
  if (node.bearers == 0) return false;
  const isFirst = randomFor(m, FIRST_COPY, node.bearers) == 0;
  node.bearers = isFirst ? 0 : node.bearers - 1;
  return isFirst;
}

/** A random number below `bound`. Tick and caller identify the call, since a node makes at most one per tick. */
function randomFor(m: Call, purpose: u32, bound: u32): u32 {
  return seeded.below(purpose, now, m.from, bound);
}
