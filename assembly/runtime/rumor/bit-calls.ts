/**
 * Simulates a round of rumor spreading with one bit per node in place of messages, for scenarios with a graph, faults
 * or zones. It chooses the same peers and losses as a simulation with messages would.
 *
 * In a round, a node calls `fanout` distinct peers, one in each "slot". With push, an informed caller sends the rumor
 * along. With pull, an informed peer answers with the rumor.
 *
 * Nodes are handled in blocks of BLOCK_WORDS (1024). The scratch memory holds these arrays for the current block:
 *
 *   | peers of slot 0 | … | peers of the last slot | loss of calls | loss of answers | callers |
 *
 * `callers` has a bit for each node, and the others a u32. The two loss arrays hold random words. In a bit set, node n
 * is in byte `n >>> 3` and in word `n >>> 5`. In a u32 array, entry i is at byte `i << 2`.
 */
import { addF64, getBit, getU32, loadU32, lowestBit, mul32, popcount, setU32, toF64 } from "../../memory";
import { BLOCK_WORDS, drawBelow, peerBlock, rawBlock } from "../../kernels/random";
import { isBlank, lossMask, peersInBoth, pickNeighbours } from "../../kernels/rumor-words";
import { listViews } from "../../views/neighbours";
import { AWAKE_AT, DC_SIZE, LIVES_AT, TICK } from "../layout/context";
import { LIVE, LIVE_INFORMED, LOST, PUSHED, REPLIED, REQUESTS } from "../layout/round-counts";
import { BLOCK_BYTES_SHIFT, LOSSY_PULL, NO_PULL, NODE_TO_BLOCK_SHIFT, RETRY_SHIFT } from "../layout/values";
import { blockedCalls, countCrossings, hasCuts } from "../network/bit-borders";
import { churnUp } from "../nodes/lives";
import { LOSS_OF_PUSH, LOSS_OF_REPLY, NEIGHBOUR, REPEAT } from "../peers/peer-words";

/** The size of one u32 array in the scratch. */
const ARRAY_BYTES: u32 = 4096;
const LOSS_ARRAYS_BYTES: u32 = 8192;

/**
 * Runs one round for the callers among the nodes [from, to).
 *
 * Nodes can fail and partitions can change during a round. So it takes a context for each of three moments, in which
 * AWAKE_AT has a bit for each node that is up at that moment.
 * @param informedAt a bit per node: who has the rumor at the start of the round
 * @param nextAt a bit per node, which is set for each node that gets the rumor
 * @param push 1 if informed nodes send the rumor with their calls; otherwise 0
 * @param pull NO_PULL, or else every node calls, and informed peers answer
 * @param lossBelow a message is lost if its random word is less than this
 * @param scratchAt u32[(fanout + 3) * 1024]
 * @param resultAt the round's f64 counters, such as PUSHED and LOST, to which it adds
 * @param leaving the context when calls leave
 * @param arriving the context when calls arrive
 * @param ending the context when answers arrive
 * @param graphAt offsets of a fixed graph, or the context of changing neighbour lists; 0 for the complete graph
 * @param targetsAt the neighbours of a fixed graph, into which its offsets point (compressed sparse rows); otherwise 0
 */
export function callRound(
  informedAt: u32, nextAt: u32, from: u32, to: u32, nodes: u32, push: u32, pull: u32, fanout: u32, seed: u32, round: u32,
  lossBelow: u32, scratchAt: u32, resultAt: u32, leaving: u32, arriving: u32, ending: u32, graphAt: u32, targetsAt: u32,
): void {
  const upWhenCalling = getU32(leaving, AWAKE_AT);
  const upWhenCalled = getU32(arriving, AWAKE_AT);
  const upWhenAnswered = getU32(ending, AWAKE_AT);
  const hasPartition = hasCuts(leaving) || hasCuts(arriving);
  const hasZones = getU32(leaving, DC_SIZE) != 0;
  const lossAt = scratchAt + (fanout << BLOCK_BYTES_SHIFT);
  const callersAt = lossAt + LOSS_ARRAYS_BYTES;
  for (let first = from; first < to; first += BLOCK_WORDS) {
    // Without pull, a block in which no node is informed makes no calls.
    if (pull == NO_PULL && isBlank(informedAt + (first >>> 3))) continue;
    const end = to - first < BLOCK_WORDS ? to : first + BLOCK_WORDS;
    // Mark the callers, 32 at a time: the nodes that are up and, without pull, also informed.
    for (let word: u32 = 0; word < BLOCK_WORDS >>> 5; word++) {
      const senders = pull == NO_PULL ? getU32(informedAt, (first >>> 5) + word) : 0xffffffff;
      setU32(callersAt, word, getU32(upWhenCalling, (first >>> 5) + word) & senders);
    }
    for (let slot: u32 = 0; slot < fanout; slot++) {
      const peersAt = scratchAt + (slot << BLOCK_BYTES_SHIFT);
      // Draw this slot's peer for each node of the block, and the random words that decide its losses.
      if (graphAt == 0) peerBlock(peersAt, nodes, seed, slot, round, first >>> NODE_TO_BLOCK_SHIFT);
      else neighbourBlock(peersAt, lossAt, first, end, slot, fanout, seed, round, graphAt, targetsAt);
      if (lossBelow != 0) {
        rawBlock(lossAt, seed, LOSS_OF_PUSH | slot, round, first >>> NODE_TO_BLOCK_SHIFT);
        rawBlock(lossAt + ARRAY_BYTES, seed, LOSS_OF_REPLY | slot, round, first >>> NODE_TO_BLOCK_SHIFT);
      }
      // Each pass handles 32 callers. In the masks below, bit i stands for the caller `node + i`.
      for (let node = first; node < end; node += 32) {
        const offset = (node - first) << 2;
        const calledPeersAt = peersAt + offset;
        const informed = getU32(informedAt, node >>> 5);
        const calling = getU32(callersAt, (node - first) >>> 5);
        if (calling == 0) continue;
        // Outbound: `pushes` are the calls that carry the rumor, and `dropped` the calls that the network loses.
        const pushes: u32 = push != 0 ? calling & informed : 0;
        // Random loss can hit every call under LOSSY_PULL, and otherwise only the pushes.
        let dropped: u32 = lossBelow == 0 ? 0 : (pull == LOSSY_PULL ? calling : pushes) & lossMask(lossAt + offset, lossBelow);
        if (hasPartition) dropped |= blockedCalls(leaving, node, calledPeersAt, /* isAnswer */ false);
        // With pull, a call that arrives is answered if its peer is both informed and up.
        const answers: u32 = pull == NO_PULL ? 0 : calling & ~dropped & peersInBoth(informedAt, upWhenCalled, calledPeersAt);
        // Deliver the pushes, except to the peers that answer, which have the rumor already.
        const lostAtPeers = informPeers(nextAt, upWhenCalled, calledPeersAt, pushes & ~dropped & ~answers);
        // Inbound: `returned` are the answers that the network delivers, and `heard` those whose caller is still up.
        let returned = lossBelow == 0 ? answers : answers & ~lossMask(lossAt + ARRAY_BYTES + offset, lossBelow);
        if (hasPartition) returned &= ~blockedCalls(arriving, node, calledPeersAt, /* isAnswer */ true);
        if (hasZones) {
          // Count the traffic between racks and data centres. A "request" is a call without the rumor.
          const carriedRequests: u32 = calling & ~pushes & ~dropped;
          countCrossings(leaving, resultAt, node, calledPeersAt, carriedRequests, pushes & ~dropped, returned);
        }
        const heard = returned & getU32(upWhenAnswered, node >>> 5);
        setU32(nextAt, node >>> 5, getU32(nextAt, node >>> 5) | heard);
        addF64(resultAt, PUSHED, toF64(popcount(pushes)));
        addF64(resultAt, REQUESTS, toF64(popcount(calling & ~pushes)));
        addF64(resultAt, REPLIED, toF64(popcount(answers)));
        addF64(resultAt, LOST, toF64(popcount(pushes & dropped) + lostAtPeers + popcount(answers & ~heard)));
      }
    }
  }
}

/**
 * Writes a neighbour for each caller of the block [first, end), other than those of its earlier slots.
 * @param freeAt the two loss arrays, which are not filled yet and so are free for other use
 */
function neighbourBlock(
  peersAt: u32, freeAt: u32, first: u32, end: u32, slot: u32, fanout: u32, seed: u32, round: u32, graphAt: u32, targetsAt: u32,
): void {
  const callersAt = freeAt + LOSS_ARRAYS_BYTES;
  // The neighbours of the block's i-th node are targets[starts[i]] up to, but excluding, targets[ends[i]].
  // - In a fixed graph, `starts` is its array of offsets, and `ends` is the same array one entry later.
  // - With changing lists ("views"), `targetsAt` is 0, so `targets` is the whole memory as a u32 array. listViews
  //   writes where each list starts and ends in it.
  const startsAt = targetsAt == 0 ? freeAt : graphAt + mul32(first, 4);
  const endsAt = startsAt + (targetsAt == 0 ? ARRAY_BYTES : 4);
  if (targetsAt == 0) listViews(graphAt, first, end, startsAt, endsAt);
  // Draw a random word for each node, and replace it by the neighbour that it selects.
  rawBlock(peersAt, seed, NEIGHBOUR | slot, round, first >>> NODE_TO_BLOCK_SHIFT);
  pickNeighbours(peersAt, callersAt, startsAt, endsAt, targetsAt, slot, fanout, seed, round, first);
  // Draw again for each caller that got the same neighbour as in an earlier slot.
  for (let i: u32 = 0; slot > 0 && i < end - first; i++) {
    if (getBit(callersAt, i) == 0) continue;
    for (let retry: u32 = 1; isRepeated(peersAt + (i << 2), slot); retry++) {
      const start = getU32(startsAt, i);
      const index = drawBelow(seed, REPEAT | (retry << RETRY_SHIFT) | slot, round, first + i, getU32(endsAt, i) - start);
      setU32(peersAt, i, getU32(targetsAt, start + index));
    }
  }
}

/** Whether the peer at the address `cell` was already chosen for an earlier slot of the same caller. */
function isRepeated(cell: u32, slot: u32): bool {
  let repeats: u32 = 0;
  for (let slotsBack: u32 = 1; slotsBack <= slot; slotsBack++) {
    repeats |= loadU32(cell - (slotsBack << BLOCK_BYTES_SHIFT)) == loadU32(cell) ? 1 : 0;
  }
  return repeats != 0;
}

/**
 * Informs the peers of the callers.
 * @param calledPeersAt address of the peers of 32 nodes
 * @param callers a bit for each of these nodes that informs its peer
 * @returns how many of the peers are down
 */
function informPeers(nextAt: u32, upAt: u32, calledPeersAt: u32, callers: u32): u32 {
  let down: u32 = 0;
  for (let rest = callers; rest != 0; rest &= rest - 1) {
    const peer = getU32(calledPeersAt, lowestBit(rest));
    const up = (getU32(upAt, peer >>> 5) >>> (peer & 31)) & 1;
    setU32(nextAt, peer >>> 5, getU32(nextAt, peer >>> 5) | (up << (peer & 31)));
    down += up ^ 1;
  }
  return down;
}

/**
 * Removes the nodes that are down because of churn (random leaving and returning) from the bit set at AWAKE_AT, in its
 * words [from, to). Before the call, the set holds the nodes that no scheduled outage keeps down.
 */
export function applyChurn(c: u32, from: u32, to: u32): void {
  const upAt = getU32(c, AWAKE_AT);
  const livesAt = getU32(c, LIVES_AT);
  const tick = getU32(c, TICK);
  for (let word = from; word < to; word++) {
    let up: u32 = 0;
    let changeIsDue: u32 = 0;
    // Visit the word's 32 nodes from the last to the first, so that each one's bit ends up at its own position.
    for (let node = (word << 5) + 32; node != word << 5;) {
      node--;
      // `life` is (tick of the next change << 1) | isUp; see lifeAt in nodes/lives.ts.
      const life = getU32(livesAt, node);
      up = (up << 1) | (life & 1);
      // The sign bit is set if that change is due by now. This avoids a branch.
      changeIsDue = (changeIsDue << 1) | (((life >>> 1) - tick - 1) >>> 31);
    }
    // Where a change is due, the bit in `up` is stale, and churnUp computes the new one. Nodes in an outage are left
    // out, because a simulation with messages does not advance their churn either.
    const notInOutage = getU32(upAt, word);
    up &= ~changeIsDue;
    for (let rest = changeIsDue & notInOutage; rest != 0; rest &= rest - 1) {
      up |= churnUp(c, (word << 5) + lowestBit(rest)) << lowestBit(rest);
    }
    setU32(upAt, word, up & notInOutage);
  }
}

/** Counts the nodes that are up in the words [from, to), and the informed ones among them. */
export function countUp(informedAt: u32, upAt: u32, from: u32, to: u32, resultAt: u32): void {
  let live: u32 = 0;
  let informed: u32 = 0;
  for (let word = from; word < to; word++) {
    live += popcount(getU32(upAt, word));
    informed += popcount(getU32(upAt, word) & getU32(informedAt, word));
  }
  addF64(resultAt, LIVE, toF64(live));
  addF64(resultAt, LIVE_INFORMED, toF64(informed));
}
