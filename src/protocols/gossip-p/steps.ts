/**
 * Probabilistic propagation (Haas, Halpern, Li 2002).
 * - A node that receives the rumor decides once whether it passes it on, to `fanout` peers or to all neighbours.
 * - Within the first hops the probability is 1. Then it falls with the hops of the rumor, its age, the further copies
 *   that the node received while it waited, and the node's degree.
 * - A node that kept silent still passes the rumor on when it has received too few copies.
 */
import {
  Cap, Fate, countOverflow, hasRounds, now, period, round, seeded, settings, stayActive, type Node, type Rumor,
} from "./model.js";

/** The duplicate counter saturates at this value. */
const REPEATS_MAX = 255;
/** Random stream for a node's one decision. */
const DECISION = 0x3e000000;

/**
 * The first copy informs the node. Duplicates are counted in `repeats` while they can still change what the node does.
 */
export function onRumor(node: Node, m: Rumor): void {
  const isFirstCopy = node.inform(m.hops);
  if (isFirstCopy) return;
  const countsDuplicates = settings.copiesMax > 0 || settings.repairCopies > 0 || settings.copyPower != 0;
  if (!countsDuplicates || isDone(node)) return;
  if (node.repeats < REPEATS_MAX) node.repeats++;
  else if (settings.copyPower != 0) countOverflow(Cap.repeats);
}

/**
 * Moves an informed node towards its final fate:
 *
 *     undecided, after `wait` turns:       forwarded if it decides so; else watching, or silent if `repairCopies` is 0
 *     watching, after `repairWait` turns:  forwarded if it has fewer than `repairCopies` duplicates; else silent
 */
export function onTurn(node: Node): void {
  if (!node.isInformed || isDone(node)) return;
  const isWatching = node.fate == Fate.watching;
  const turnsToWait = isWatching ? settings.repairWait : settings.wait;
  if (node.waited < turnsToWait) {
    node.waited++;
    // Keeps the trial running although the node sends nothing.
    stayActive();
  } else {
    const shouldForward = isWatching ? node.repeats < settings.repairCopies : decidesToForward(node);
    if (shouldForward) forward(node);
    else if (isWatching || settings.repairCopies == 0) node.fate = Fate.silent;
    else {
      node.fate = Fate.watching;
      // This turn is the first of the new wait.
      node.waited = 1;
      stayActive();
    }
  }
}

function isDone(node: Node): bool {
  return node.fate == Fate.forwarded || node.fate == Fate.silent;
}

/** The node's one decision. Its random number depends only on the node, so a larger probability only adds forwarding nodes. */
function decidesToForward(node: Node): bool {
  if (node.hops < settings.certainHops) return true;
  // The node has received the first copy and `repeats` duplicates.
  if (settings.copiesMax > 0 && node.repeats + 1 >= settings.copiesMax) return false;
  return seeded.fraction(DECISION, 0, node) < probability(node);
}

/** min(p0, kappa / degree) * hopFactor^hops * e^(-age / ageRounds) / (1 + repeats)^copyPower. */
function probability(node: Node): f64 {
  const p = settings.kappa > 0 ? Math.min(settings.p0, settings.kappa / node.neighbours.length) : settings.p0;
  let exponent = 0.0;
  if (settings.hopFactor < 1) exponent += node.hops * Math.log(settings.hopFactor);
  if (settings.ageRounds > 0) exponent -= age() / settings.ageRounds;
  if (node.repeats > 0) exponent -= settings.copyPower * Math.log(node.repeats + 1);
  return exponent == 0 ? p : p * Math.exp(exponent);
}

/** Rounds since the rumor began, with fractions on an event clock. */
function age(): f64 {
  return hasRounds ? round : now / period;
}

function forward(node: Node): void {
  node.fate = Fate.forwarded;
  const hops = node.hops;
  if (settings.fanout > 0) node.gossip.rumor({ hops });
  else for (const peer of node.neighbours) node.send.rumor(peer, { hops });
}
