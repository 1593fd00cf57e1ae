/**
 * The part of Redis's clusterCron that pings peers, and marks them as suspected (PFAIL). It runs ten times a second,
 * and `run` goes from 0 to 9 in each second. A run may send `sizes.burst` pings; further ones wait for the next run.
 *
 * A node's entry about one peer is a "column" of its table. It has the time of the last pong in `pongs`. While a ping
 * is unanswered, the column is in the set `awaited`, and `pings` has the time since which the peer has been silent.
 * In a large cluster the table is "reduced": only a sample of the peers have a column.
 *
 * Times are in tenths of a second. They are stored as 16-bit "stamps", whose difference `ageOf` computes.
 */
import { isUpAnywhere } from "../../../../assembly/internal";
import { pick, pickOther } from "../../shared/steps/coin";
import { isGone } from "../../shared/steps/reach";
import { Cap, Node, c, countOverflow, lowestBit, nodes, settings, sizes } from "../model";
import { failIfMajority, ping } from "./bus";
import { ageOf, columnNode, columnOf, isMaster, isReduced, stampOf, suspect } from "./table";

/** Each second, a node samples this many peers and pings the one with the oldest pong. */
const SAMPLES = 5;
// Ids of random streams. `pick` draws a number below a bound, and `pickOther` another node. A stream gives a node one
// number per tick, so repeated draws put their index into the stream's id.
const SAMPLE = 0xfc000000; // The peers that pingOldest samples.
const STAND_IN = 0xfc000010; // The column that a sampled peer borrows.
const REPRESENTED = 0xfc000040; // The first target of pingRepresented.
const OTHERS = 0xfc800000; // The targets of pingOwed.

/** Pings the sampled peer with the oldest pong. A peer without a column borrows a random column's pong time. */
export function pingOldest(node: Node, time: u32): void {
  const ownColumn = columnOf(node);
  const stamp = stampOf(time);
  let oldest: Node | null = null;
  let oldestAge = 0;
  for (let sample = 0; sample < SAMPLES; sample++) {
    const peer = pickOther(c, SAMPLE | sample, node) as Node;
    const peerColumn = columnOf(peer);
    const column = peerColumn != null ? peerColumn : pick(c, STAND_IN | sample, node, sizes.columns);
    if (column == ownColumn || node.awaited.has(column)) continue;
    const age = ageOf(stamp, node.pongs[column]);
    if (oldest != null && age <= oldestAge) continue;
    oldest = peer;
    oldestAge = age;
  }
  if (oldest == null) return;
  const oldestColumn = columnOf(oldest);
  if (oldestColumn != null) awaitPong(node, oldestColumn, stamp);
  ping(node, oldest);
}

function awaitPong(node: Node, column: u32, stamp: u32): void {
  node.awaited.add(column);
  node.pings[column] = stamp;
}

/**
 * Pings the peers whose last pong is older than half the timeout, and checks the unanswered pings.
 *
 * To avoid reading every column in every run, the table is split into blocks of 32 columns. `nextWatch[block]` is the
 * earliest time at which a new ping can be due in a block. Until then, only its unanswered pings are checked.
 */
export function watchPongs(node: Node, run: u32, time: u32): void {
  let budget = sizes.burst;
  for (let block = 0; block < node.nextWatch.length; block++) {
    if (time >= node.nextWatch[block]) budget -= watchBlock(node, block, run, time, budget);
    else {
      // Visit the set bits of the block's word of `awaited`, lowest first.
      for (let awaitedBits = node.awaited.words[block]; awaitedBits != 0; awaitedBits &= awaitedBits - 1) {
        checkUnansweredPing(node, 32 * block + lowestBit(awaitedBits), run, time);
      }
    }
  }
  if (isReduced()) pingOwed(node, budget);
}

/**
 * Checks one block of 32 columns, and sends the pings that are due.
 * @returns the number of pings sent, at most `budget`
 */
function watchBlock(node: Node, block: u32, run: u32, time: u32, budget: u32): u32 {
  const ownColumn = columnOf(node);
  const stamp = stampOf(time);
  const half = sizes.halfTimeout;
  const pongs = node.pongs;
  const awaited = node.awaited;
  const end = Math.min(32 * (block + 1), sizes.columns);
  let oldestAge = 0;
  let pinged = 0;
  for (let column = 32 * block; column < end; column++) {
    if (column == ownColumn) continue;
    const age = ageOf(stamp, pongs[column]);
    // No new ping is sent while one is unanswered, the pong is recent, or the budget is spent. In the last two cases
    // the column is due later, and `oldestAge` tracks the most urgent such column.
    if (awaited.has(column)) checkUnansweredPing(node, column, run, time);
    else if (age <= half || pinged >= budget) oldestAge = Math.max(oldestAge, age);
    else {
      awaitPong(node, column, stamp);
      ping(node, columnNode(column));
      pinged++;
      if (isReduced()) pinged += pingRepresented(node, column, budget - pinged);
    }
  }
  // Check again once the oldest pong exceeds half the timeout. Pings that did not fit are thus due in the next run.
  const timeUntilHalf = half - Math.min(oldestAge, half);
  node.nextWatch[block] = time + 1 + timeUntilHalf;
  return pinged;
}

/**
 * Checks an unanswered ping. After half the timeout Redis reconnects, so the ping is resent each second if the peer is
 * reachable (not `isGone`). After the whole timeout the peer is suspected.
 */
function checkUnansweredPing(node: Node, column: u32, run: u32, time: u32): void {
  const silence = ageOf(stampOf(time), node.pings[column]);
  if (silence > sizes.halfTimeout && run == 0 && !isGone(c, node, columnNode(column))) ping(node, columnNode(column));
  if (silence <= sizes.timeout || node.pfails.has(column) || node.fails.has(column)) return;
  suspect(node, column);
  // Usually a node checks for a majority, which turns PFAIL into FAIL, only when a master's report arrives. It checks
  // at once if the cluster has a single master, or if it is a master itself and `failInCron` (Valkey) is on.
  const hasSingleMaster = sizes.groups == 1;
  if (hasSingleMaster || (settings.failInCron && isMaster(node, node))) failIfMajority(node, column, time);
}

/**
 * In a reduced table, a column also represents the ids up to the next column's node: with columns for 20 and 30, the
 * first represents 21 to 29. They are pinged whenever the column's own node is due. Pinging random nodes
 * instead would lose the waves in which all nodes ping the same peer, and from which that peer learns most.
 * @returns the number of pings sent, at most `budget`; the rest are added to `owedPings`
 */
function pingRepresented(node: Node, column: u32, budget: u32): u32 {
  const first = columnNode(column) + 1;
  const size = (column + 1 < sizes.columns ? columnNode(column + 1) : nodes.length) - first;
  const pings = Math.min(size, budget);
  // If the budget does not cover them all, start at a random one and wrap around.
  const offset = pings < size ? pick(c, REPRESENTED | column, node, size) : 0;
  for (let i = 0; i < pings; i++) {
    const peer = nodes[first + ((offset + i) % size)];
    if (peer != node && isUpAnywhere(c, peer) == 1) ping(node, peer);
  }
  if (node.owedPings + size - pings > nodes.length) countOverflow(Cap.pings);
  node.owedPings = Math.min(node.owedPings + size - pings, nodes.length);
  return pings;
}

/** Pings that did not fit into earlier bursts go to random nodes. */
function pingOwed(node: Node, budget: u32): void {
  const pings = Math.min(node.owedPings, budget);
  node.owedPings -= pings;
  for (let i = 0; i < pings; i++) {
    // The generator reserves bits 8 to 17 of a stream's id. So the low 8 bits of `i` go below them, and the rest above.
    const stream = OTHERS | ((i >>> 8) << 18) | (i & 255);
    const peer = pickOther(c, stream, node) as Node;
    if (isUpAnywhere(c, peer) == 1) ping(node, peer);
  }
}
