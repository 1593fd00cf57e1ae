/**
 * The part of clusterCron that pings nodes and marks them as suspected (PFAIL). Each run sends at most one burst of
 * pings; the rest wait for the next run. A "column" is a node's table entry about one peer. A "reduced" table has
 * columns for only some peers, and each stands for the ids up to the next (table.ts). Times are in tenths of a second.
 */
import { isDownNow } from "../../../../assembly/internal";
import { pick, pickOther } from "../../shared/steps/coin";
import { isGone } from "../../shared/steps/reach";
import { Node, c, lowestBit, nodes, settings, sizes } from "../model";
import { failIfMajority, ping } from "./bus";
import { ageOf, columnNode, columnOf, isMaster, isReduced, stampOf, suspect } from "./table";

/** Each second, a node samples this many peers and pings the one with the oldest pong. */
const SAMPLES = 5;
/** Random streams for the sampled peers, their borrowed columns, and the targets of pingRepresented and pingOwed. */
const SAMPLE = 0xfc000000;
const STAND_IN = 0xfc000010;
const REPRESENTED = 0xfc000040;
const OTHERS = 0xfc800000;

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
 * Pings nodes that were silent for half of the timeout, and suspects nodes without an answer for the whole timeout. The
 * times of pongs only increase. So each block of 32 columns has a time before which only its open pings need a check.
 */
export function watchPongs(node: Node, run: u32, time: u32): void {
  let capacity = sizes.burst;
  for (let block = 0; block < node.nextWatch.length; block++) {
    if (time >= node.nextWatch[block]) capacity -= watchColumns(node, block, run, time, capacity);
    else {
      // One word of `awaited` covers one block, with a bit for each column whose ping is unanswered.
      for (let openBits = node.awaited.words[block]; openBits != 0; openBits &= openBits - 1) {
        watchOpenPing(node, 32 * block + lowestBit(openBits), run, time);
      }
    }
  }
  if (isReduced()) pingOwed(node, capacity);
}

/**
 * Checks one block of 32 columns, and sends the pings that are due.
 * @returns the number of pings sent, at most `capacity`
 */
function watchColumns(node: Node, block: u32, run: u32, time: u32, capacity: u32): u32 {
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
    // A column gets a new ping only if none is open, its pong is older than half the timeout, and the burst has room.
    if (awaited.has(column)) watchOpenPing(node, column, run, time);
    else if (age <= half || pinged >= capacity) oldestAge = Math.max(oldestAge, age);
    else {
      awaitPong(node, column, stamp);
      ping(node, columnNode(column));
      pinged++;
      if (isReduced()) pinged += pingRepresented(node, column, capacity - pinged);
    }
  }
  // Check again once the oldest pong exceeds half the timeout. Pings that did not fit are thus due in the next run.
  node.nextWatch[block] = time + 1 + half - Math.min(oldestAge, half);
  return pinged;
}

/**
 * Checks an unanswered ping. After half the timeout Redis reconnects, so the ping is resent each second if the peer is
 * reachable. After the whole timeout the peer is suspected.
 */
function watchOpenPing(node: Node, column: u32, run: u32, time: u32): void {
  const silence = ageOf(stampOf(time), node.pings[column]);
  if (silence > sizes.halfTimeout && run == 0 && !isGone(c, node, columnNode(column))) ping(node, columnNode(column));
  if (silence <= sizes.timeout || node.pfails.has(column) || node.fails.has(column)) return;
  suspect(node, column);
  // With a single master, no other master's report will ever trigger this check.
  if (sizes.groups == 1 || (settings.failInCron && isMaster(node, node))) failIfMajority(node, column, time);
}

/**
 * Pings the nodes that a column represents: the ids between this column's node and the next column's. They share the
 * column's pong time. Random targets would not be equivalent, because a node learns most when all others ping it at
 * once.
 * @returns the number of pings sent, at most `capacity`; the rest are added to `owedPings`
 */
function pingRepresented(node: Node, column: u32, capacity: u32): u32 {
  const first = columnNode(column) + 1;
  const size = (column + 1 < sizes.columns ? columnNode(column + 1) : nodes.length) - first;
  const pings = Math.min(size, capacity);
  const offset = pings < size ? pick(c, REPRESENTED | column, node, size) : 0;
  for (let i = 0; i < pings; i++) {
    const peer = nodes[first + ((offset + i) % size)];
    if (peer != node && isDownNow(c, peer) == 0) ping(node, peer);
  }
  node.owedPings = Math.min(node.owedPings + size - pings, nodes.length);
  return pings;
}

/** Pings that did not fit into earlier bursts go to random nodes. */
function pingOwed(node: Node, capacity: u32): void {
  const pings = Math.min(node.owedPings, capacity);
  node.owedPings -= pings;
  for (let i = 0; i < pings; i++) {
    // Bits 8 to 17 of a stream id are reserved (see drawBelow), so the high bits of `i` go above them.
    const peer = pickOther(c, OTHERS | ((i >>> 8) << 18) | (i & 255), node) as Node;
    if (isDownNow(c, peer) == 0) ping(node, peer);
  }
}
