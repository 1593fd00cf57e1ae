/**
 * MetalLB in layer 2 mode. Its "speakers" announce service addresses, and detect failures with memberlist (SWIM).
 * - Each address has its own order of the speakers. A speaker announces it when it believes that all speakers before it
 *   are dead.
 * - So an address has no owner until a crash is noticed, and two owners while the speakers disagree.
 * - Once in a join interval a speaker calls all speakers that it believes to be dead (speakerlist.go, mlJoin).
 *
 * In the SWIM model, nodes keep beliefs only about a sample of `settings.subjects` nodes, the "tracked" ones. These are
 * the speakers. A `subject` is an index among them, and `speaker.dead` is the set of subjects that it believes dead.
 */
import { phaseWord } from "../../../assembly/internal";
import { startMemberlist } from "../shared/steps/memberlist";
import { join } from "../shared/steps/swim-gossip";
import { swimMeasure, swimNextWork } from "../shared/steps/swim-run";
import { nodeOfTracked } from "../shared/steps/swim-tracked";
import { Node, c, cells, now, seeded, settings, shard, sizes } from "./model";

export { onMessage, beforeMessages, eachTick, handleTurns } from "../shared/steps/swim-run";

/** Random stream for the offset of a speaker's rejoin attempts within the join interval. */
const JOIN_PHASE = 2;
/** Random stream for each address's order of the speakers. */
const ORDER = 0xff000000;

export function start(): void {
  startMemberlist();
}

/** Each speaker periodically tries to rejoin the speakers that it believes to be dead. */
export function afterTurns(): void {
  if (settings.joinInterval == 0) return;
  for (let subject = 0; subject < settings.subjects; subject++) {
    const speaker = nodeOfTracked(subject) as Node;
    if (!shard.has(speaker) || !speaker.isAwake || nextJoin(speaker, now) != now) continue;
    for (const missing of speaker.dead) join(speaker, nodeOfTracked(missing));
  }
}
/** The next tick at which there is work: that of SWIM, or a speaker's rejoin attempt. */
export function nextWork(): u32 {
  let next = swimNextWork();
  if (settings.joinInterval == 0) return next;
  for (let subject = 0; subject < settings.subjects; subject++) next = Math.min(next, nextJoin(nodeOfTracked(subject) as Node, now + 1));
  return next;
}
/** The tick of the speaker's next rejoin attempt at or after `from`. Attempts are `sizes.joinTicks` apart. */
function nextJoin(speaker: Node, from: u32): u32 {
  const randomOffset = phaseWord(c, JOIN_PHASE, speaker) % sizes.joinTicks;
  const sinceLastAttempt = (from + randomOffset) % sizes.joinTicks;
  return sinceLastAttempt == 0 ? from : from + sizes.joinTicks - sinceLastAttempt;
}

/** Adds to SWIM's measures the number of owners of each address: the speakers that announce it. A paused one answers no ARP. */
export function measure(): void {
  swimMeasure();
  for (let subject = 0; subject < settings.subjects; subject++) {
    const speaker = nodeOfTracked(subject) as Node;
    if (!shard.has(speaker) || !speaker.isAwake) continue;
    for (let address = 0; address < settings.addresses; address++) if (announces(speaker, subject, address)) cells.owners[address]++;
  }
}
/** Whether the speaker is first in the address's order among the speakers that it believes to be alive. */
function announces(speaker: Node, subject: u32, address: u32): bool {
  const ownRank = rankOf(subject, address);
  for (let other = 0; other < settings.subjects; other++) {
    if (other == subject || speaker.dead.has(other)) continue;
    const rank = rankOf(other, address);
    if (rank < ownRank || (rank == ownRank && other < subject)) return false;
  }
  return true;
}
/** A random number that stands for MetalLB's hash of speaker and address. The lowest comes first in the order. */
function rankOf(subject: u32, address: u32): u32 {
  return seeded.word(ORDER, subject, address);
}
