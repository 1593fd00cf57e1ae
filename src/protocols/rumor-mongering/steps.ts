/**
 * Rumor mongering (Demers et al. 1987).
 * - Infective nodes spread the rumor, and are removed when they lose interest.
 * - Removed nodes keep the rumor but no longer spread it.
 * - A `call` pushes the rumor or asks for it. The reply is a `rumor` if it carries the rumor, or else an `answer`.
 *   `feedback` replies to a `rumor`. Each reply has a verdict: whether the copy that it answers was needed.
 *   All four have the type `Call`. `hasRumor` marks a call that pushes, and is false in every reply, even a `rumor`.
 * - With feedback only useless contacts cost interest; a "blind" node counts all, as soon as it sends the rumor.
 * - Under a connection limit a call can be refused, and the caller then "hunts" for another peer. A refused call is no
 *   contact, so there even a blind caller waits for the reply before it counts one.
 */
import { SENT, countSent, knewAt } from "../../../assembly/internal";
import {
  Call, Interest, Judgement, Mode, Node, Verdict, arrivalRound, c, hasRounds, round, settings, stayActive,
} from "./model";
import { admitCallers, countArrivingCopies, isFirstCopy, isLimited, isRefused } from "./steps/admission";
import { otherPeer } from "./steps/hunt";
import { REMOVED, comparesCounters, updateInterest, noteContact } from "./steps/interest";

export function onTurn(node: Node): void {
  if (isLimited()) node.admitted = 0;
  updateInterest(node);
  const isInfective = isInfectiveIn(node, round);
  if (isInfective) stayActive();
  else if (settings.mode == Mode.push) return;
  for (const peer of node.choosePeers()) call(node, peer, isInfective, 0);
}

/** Under a connection limit the rumor counts as sent only once the call is accepted. */
function call(node: Node, peer: Node, isInfective: bool, attempt: u32): void {
  const hasRumor = isInfective && settings.mode != Mode.pull;
  const isCopy = hasRumor && !isLimited();
  // A blind node counts the contact at once: as not needed (false), and without the peer's counter (null).
  if (isCopy && isBlind()) noteContact(node, peer, false, null);
  const hops = isInfective ? node.hops : 0;
  const counter = isInfective ? node.counter : 0;
  const verdict = Verdict.none;
  node.send.call(peer, { hops, counter, hasRumor, verdict, isRefused: false, isInfective, attempt }, { isCopy });
}

export function onCall(node: Node, m: Call): void {
  if (isLimited() && isRefused(node, m)) {
    m.reply.answer({
      hops: 0, counter: 0, hasRumor: false, verdict: Verdict.none, isRefused: true, isInfective: m.isInfective,
      attempt: m.attempt,
    });
    return;
  }
  const isInfective = isInfectiveIn(node, arrivalRound);
  const hops = isInfective ? node.hops : 0;
  const counter = isInfective ? node.counter : 0;
  // Take a pushed rumor. It was needed if it is the node's first copy.
  let verdict = Verdict.none;
  if (m.hasRumor) {
    if (isLimited()) countSent(c, SENT);
    verdict = takeRumor(node, m, isInfective, isFirstCopy(node, m));
  }
  // Reply with the rumor if the caller pulls. Otherwise, answer a push if the caller waits for the reply: all callers
  // do, except blind ones without a connection limit.
  if (isInfective && settings.mode != Mode.push) {
    // As in `call`, a blind node counts the contact at once.
    if (isBlind()) noteContact(node, m.from, false, null);
    m.reply.rumor({ hops, counter, hasRumor: false, verdict, isRefused: false, isInfective, attempt: 0 });
  } else if (m.hasRumor && (isLimited() || !isBlind())) {
    m.reply.answer({ hops, counter, hasRumor: false, verdict, isRefused: false, isInfective, attempt: 0 });
  }
}

/** Counts the contact that a verdict reports. Without a connection limit, a blind node has done so in `call`. */
export function onAnswer(node: Node, m: Call): void {
  if (m.isRefused) hunt(node, m);
  else if (m.verdict != Verdict.none && (isLimited() || !isBlind())) onFeedback(node, m);
}

/** An answer that also carries the rumor. */
export function onRumor(node: Node, m: Call): void {
  onAnswer(node, m);
  const isInfective = isInfectiveIn(node, arrivalRound);
  const hops = isInfective ? node.hops : 0;
  const counter = isInfective ? node.counter : 0;
  const knew = settings.judgement == Judgement.sequential ? node.isInformed : knewAt(c, node, arrivalRound);
  const verdict = takeRumor(node, m, isInfective, !knew);
  if (!isBlind()) m.reply.feedback({ hops, counter, hasRumor: false, verdict, isRefused: false, isInfective, attempt: 0 });
}

export function onFeedback(node: Node, m: Call): void {
  noteContact(node, m.from, m.verdict == Verdict.needed, counterIn(m));
}

/** Calls another peer after a refusal, up to `huntLimit` times. */
function hunt(node: Node, m: Call): void {
  const attempt = m.attempt + 1;
  if (attempt > settings.huntLimit) return;
  const isInfective = isInfectiveIn(node, arrivalRound);
  if (settings.mode == Mode.push && !isInfective) return;
  const peer = otherPeer(node, m.from, attempt);
  if (peer != null) call(node, peer, isInfective, attempt);
}

/**
 * Informs the node, and returns the verdict for the sender.
 * @param isInfective whether the node was spreading the rumor before this copy
 * @param isNeeded whether this copy counts as the one that informs the node
 */
function takeRumor(node: Node, m: Call, isInfective: bool, isNeeded: bool): Verdict {
  node.inform(m.hops);
  if (isNeeded) return Verdict.needed;
  // When counters are compared, a contact of two informed nodes may count as useless (false) for the receiver too.
  if (isInfective && comparesCounters()) noteContact(node, m.from, false, counterIn(m));
  return Verdict.known;
}

/** The sender's counter of useless contacts, or null if the sender is not infective. */
function counterIn(m: Call): u32 | null {
  return m.isInfective ? m.counter : null;
}

function isInfectiveIn(node: Node, roundNumber: u32): bool {
  return node.counter != REMOVED && knewAt(c, node, roundNumber);
}

function isBlind(): bool {
  return settings.interest == Interest.blind;
}

// --- Engine hooks and measures

/** The calls of a round arrive together. A random number decides which one comes first, not their order in memory. */
export function beforeMessages(): void {
  if (!hasRounds) return;
  if (isLimited()) admitCallers();
  if (settings.judgement == Judgement.sequential) countArrivingCopies();
}
