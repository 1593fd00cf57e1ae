/**
 * Speakers of MetalLB in layer 2, over memberlist. The speakers are the tracked members.
 * - Each address has its own order of the speakers. A speaker announces it when it believes that all speakers before it
 *   are dead.
 * - So an address has no owner until a crash is noticed, and two owners while the speakers disagree.
 * - Once in a join interval a speaker calls all speakers that it believes to be dead (speakerlist.go, mlJoin).
 */
import { phaseWord } from "../../../assembly/internal";
import { startMemberlist } from "../shared/steps/memberlist";
import { join } from "../shared/steps/swim-gossip";
import { swimMeasure, swimNextWork } from "../shared/steps/swim-run";
import { nodeOfTracked } from "../shared/steps/swim-tracked";
import { Node, c, cells, now, seeded, settings, shard, sizes } from "./model";

export { onMessage, beforeMessages, eachTick, handleTurns } from "../shared/steps/swim-run";

const JOIN_PHASE = 2;
/** Random stream for the order of an address. */
const ORDER = 0xff000000;

export function start(): void {
  startMemberlist();
}

/** Each speaker periodically tries to rejoin the speakers that it believes to be dead. */
export function afterTurns(): void {
  if (settings.joinInterval == 0) return;
  for (let s = 0; s < settings.subjects; s++) {
    const speaker = nodeOfTracked(s) as Node;
    if (!shard.has(speaker) || !speaker.isAwake || nextJoin(speaker, now) != now) continue;
    for (const missing of speaker.dead) join(speaker, nodeOfTracked(missing));
  }
}
export function nextWork(): u32 {
  let next = swimNextWork();
  if (settings.joinInterval == 0) return next;
  for (let s = 0; s < settings.subjects; s++) next = Math.min(next, nextJoin(nodeOfTracked(s) as Node, now + 1));
  return next;
}
/** The speaker's next rejoin attempt at or after tick `from`. */
function nextJoin(speaker: Node, from: u32): u32 {
  const since = (from + (phaseWord(c, JOIN_PHASE, speaker) % sizes.joinTicks)) % sizes.joinTicks;
  return since == 0 ? from : from + sizes.joinTicks - since;
}

export function measure(): void {
  swimMeasure();
  for (let s = 0; s < settings.subjects; s++) {
    const speaker = nodeOfTracked(s) as Node;
    if (!shard.has(speaker) || !speaker.isUp) continue;
    for (let address = 0; address < settings.addresses; address++) if (announces(speaker, s, address)) cells.owners[address]++;
  }
}
function announces(speaker: Node, s: u32, address: u32): bool {
  const ownRank = rankOf(s, address);
  for (let other = 0; other < settings.subjects; other++) {
    if (other == s || speaker.dead.has(other)) continue;
    const rank = rankOf(other, address);
    if (rank < ownRank || (rank == ownRank && other < s)) return false;
  }
  return true;
}
function rankOf(s: u32, address: u32): u32 {
  return seeded.word(ORDER, s, address);
}
