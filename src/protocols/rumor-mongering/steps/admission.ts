/**
 * Orders the simultaneous calls to a node at random, to decide which calls its connection limit admits and which copy
 * of the rumor arrives first.
 */
import { knewAt, nextMessage, previewInbox } from "../../../../assembly/internal";
import { Call, Judgement, Kind, Node, arrivalRound, c, hasRounds, now, seeded, settings } from "../model";

/** Random streams: the callers that a limit accepts, and the first copy of a tick. */
const ADMISSION = 0x3c000000;
const FIRST_COPY = 0x3d000000;

export function isLimited(): bool {
  return settings.connectionLimit > 0;
}

/** Whether a call is refused: by admitCallers, or on an event clock when the period's connections are used up. */
export function isRefused(node: Node, m: Call): bool {
  if (hasRounds) return m.isRefused;
  if (node.admitted >= settings.connectionLimit) return true;
  node.admitted++;
  return false;
}

/** The next call of an inbox that previewInbox has opened. */
function nextCall(): Call | null {
  let m = nextMessage(c) as Call | null;
  while (m != null && m.kind != Kind.call) m = nextMessage(c) as Call | null;
  return m;
}

/** Marks the calls beyond the limit as refused. The others are a uniform choice of this tick's calls. */
export function admitCallers(): void {
  previewInbox(c);
  // Count each node's calls. The second pass admits each with the probability free connections / calls left.
  for (let m = nextCall(); m != null; m = nextCall()) m.to.openCalls++;
  previewInbox(c);
  for (let m = nextCall(); m != null; m = nextCall()) {
    const node = m.to;
    const free = settings.connectionLimit - node.admitted;
    if (free > 0 && randomFor(m, ADMISSION, node.openCalls) < free) node.admitted++;
    else m.isRefused = true;
    node.openCalls--;
  }
}

/** For each node that lacks the rumor, counts in `bearers` the calls that bring it in this tick. */
export function countArrivingCopies(): void {
  previewInbox(c);
  for (let m = nextCall(); m != null; m = nextCall()) {
    if (m.hasRumor && !m.isRefused && !m.to.isInformed) m.to.bearers++;
  }
}

/**
 * Whether the caller's copy is needed. With judgement=snapshot, every copy is needed whose receiver lacked the rumor at
 * the start of the round. With judgement=sequential only the first copy is needed, and each copy of a tick is equally
 * likely to be the first.
 */
export function isFirstCopy(node: Node, m: Call): bool {
  if (settings.judgement != Judgement.sequential || !hasRounds) {
    return !knewAt(c, node, arrivalRound);
  }
  if (node.bearers == 0) return false;
  const isFirst = randomFor(m, FIRST_COPY, node.bearers) == 0;
  node.bearers = isFirst ? 0 : node.bearers - 1;
  return isFirst;
}

/** A random number below `bound`. Tick and caller identify the call, since a node makes at most one per tick. */
function randomFor(m: Call, purpose: u32, bound: u32): u32 {
  return seeded.below(purpose, now, m.from, bound);
}
