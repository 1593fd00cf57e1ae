/**
 * Rumor mongering (Demers et al. 1987).
 * - Infective nodes spread the rumor, and are removed when they lose interest.
 * - Removed nodes keep the rumor but no longer spread it.
 * - Each time that a node sends the rumor is a "contact". The receiver's verdict says whether the copy was needed.
 * - Normally only unneeded contacts cost interest, which `node.counter` records. A "blind" node ignores verdicts: every
 *   contact costs interest, and it notes each as soon as it sends the rumor.
 * - Under a connection limit a call can be refused, and the caller then "hunts" for another peer. A refused call is no
 *   contact, so under a limit even a blind caller waits for the reply before it notes one.
 *
 * A call goes like this. All four kinds of messages have the type `Call`.
 *
 *     caller --call-----> callee    pushes the rumor (`hasRumor`), asks for it, or both
 *     caller <--answer--- callee    a refusal, or the verdict on the push
 *       or
 *     caller <--rumor---- callee    the pulled rumor, and the verdict on the push if there was one
 *     caller --feedback-> callee    the verdict on the pulled rumor
 *
 * The field `hasRumor` means "this call pushes". Replies leave it false: their kind says if they carry the rumor.
 */
import { SENT, countSent, knewAt } from "../../../assembly/internal";
import {
  Call, Interest, Judgement, Mode, Node, Verdict, arrivalRound, c, hasRounds, round, settings, stayActive,
} from "./model";
import { admitCallers, countArrivingCopies, isNeededCopy, isLimited, isRefused } from "./steps/admission";
import { otherPeer } from "./steps/hunt";
import { REMOVED, comparesCounters, updateInterest, noteContact } from "./steps/interest";

export function onTurn(node: Node): void {
  // `admitted` counts the calls that the node has accepted against its connection limit.
  if (isLimited()) node.admitted = 0;
  updateInterest(node);
  const isInfective = isInfectiveIn(node, round);
  if (isInfective) stayActive();
  else if (settings.mode == Mode.push) return;
  for (const peer of node.choosePeers()) call(node, peer, isInfective, 0);
}

/** @param attempt how often the node has already been refused in this round */
function call(node: Node, peer: Node, isInfective: bool, attempt: u32): void {
  const hasRumor = isInfective && settings.mode != Mode.pull;
  // A push that cannot be refused counts at once: for the engine as a sent copy of the rumor (`isCopy`), and for a
  // blind node as a contact. Under a limit, onCall counts the copy and onAnswer notes the contact.
  const isCopy = hasRumor && !isLimited();
  if (isCopy && isBlind()) noteContact(node, peer, /* wasNeeded */ false, /* otherCounter */ null);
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

  let verdict = Verdict.none;
  if (m.hasRumor) {
    if (isLimited()) countSent(c, SENT);
    const isNeeded = isNeededCopy(node, m);
    verdict = takeRumor(node, m, isInfective, isNeeded);
  }
  const repliesWithRumor = isInfective && settings.mode != Mode.push;
  if (repliesWithRumor) {
    if (isBlind()) noteContact(node, m.from, /* wasNeeded */ false, /* otherCounter */ null);
    m.reply.rumor({ hops, counter, hasRumor: false, verdict, isRefused: false, isInfective, attempt: 0 });
  } else if (m.hasRumor && (isLimited() || !isBlind())) {
    // A push needs an answer if it could have been refused, or if the caller heeds verdicts.
    m.reply.answer({ hops, counter, hasRumor: false, verdict, isRefused: false, isInfective, attempt: 0 });
  }
}

/**
 * Hunts after a refusal. Otherwise a verdict on a push is noted as a contact, if the push could have been refused or
 * the node heeds verdicts. In the remaining case, `call` has already noted it.
 */
export function onAnswer(node: Node, m: Call): void {
  if (m.isRefused) hunt(node, m);
  else if (m.verdict != Verdict.none && (isLimited() || !isBlind())) onFeedback(node, m);
}

/** A `rumor` is an answer that also carries the rumor. */
export function onRumor(node: Node, m: Call): void {
  onAnswer(node, m);
  const isInfective = isInfectiveIn(node, arrivalRound);
  const hops = isInfective ? node.hops : 0;
  const counter = isInfective ? node.counter : 0;
  // The setting `judgement` says which copies are needed. "sequential": only the first that the node receives.
  // "snapshot": all that arrive in the round in which it learns the rumor.
  const knew = settings.judgement == Judgement.sequential ? node.isInformed : knewAt(c, node, arrivalRound);
  const verdict = takeRumor(node, m, isInfective, /* isNeeded */ !knew);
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
  // In the variant "minimization", two infective nodes compare their counters to decide which of them loses interest.
  // That can be the receiver, so it notes the contact too.
  if (isInfective && comparesCounters()) noteContact(node, m.from, /* wasNeeded */ false, counterIn(m));
  return Verdict.known;
}

/** The sender's counter of useless contacts, or null if the sender is not infective. */
function counterIn(m: Call): u32 | null {
  return m.isInfective ? m.counter : null;
}

/** Whether the node is not removed, and knew the rumor when the round began. On an event clock, it must know it now. */
function isInfectiveIn(node: Node, roundNumber: u32): bool {
  return node.counter != REMOVED && knewAt(c, node, roundNumber);
}

function isBlind(): bool {
  return settings.interest == Interest.blind;
}

// --- Engine hooks and measures

/**
 * On a round clock, calls arrive together. These passes over the inbox let chance, and not the order in memory, decide
 * which calls a connection limit accepts, and which copy of the rumor counts as the first.
 */
export function beforeMessages(): void {
  if (!hasRounds) return;
  if (isLimited()) admitCallers();
  if (settings.judgement == Judgement.sequential) countArrivingCopies();
}
