/**
 * Failover in a Redis Cluster. When a node is confirmed as failed (FAIL), that is broadcast. If it is a master, one of
 * its replicas starts a new epoch, which is like a Raft term, and asks the masters for votes (AuthRequest, AuthAck).
 * With a majority it takes over the master's hash slots.
 *
 * A master and its replicas form a group. `memberOf(node)` is a node's position in its group, and `mateOf(node, p)` is
 * the node at position p of that group.
 *
 * A node's entry about a node x is a "column" of its table, `columnOf(x)`; in a large cluster, some have none (null).
 * Its belief about x's whole group is kept in the column of the group's first member, `slotsColumn(x)`, here called the
 * group's column. In `node.owners[groupColumn]`, `member` is the position of the master, and `epoch` is the epoch in
 * which it was elected.
 */
import { pick } from "../../shared/steps/coin";
import { AuthAck, AuthRequest, Fail, Node, c, count, nodes, now, period, settings, sizes } from "../model";
import { pong } from "./bus";
import { isStale } from "./replication";
import { groupOf, mateOf, memberOf } from "./seats";
import {
  adopt, ageOf, columnNode, columnOf, configEpochOf, isMaster, markFail, slotsColumn, stampOf, tenths,
} from "./table";

/** The payload of a FAIL message: the failed node's name. */
const FAIL_BYTES = 40;
/** A replica waits DELAY_MS, up to DELAY_MS more at random, and DELAY_RANK_MS for each replica before it. */
const DELAY_MS = 500;
const DELAY_RANK_MS = 1000;
/** Valkey 9.1 replaces DELAY_MS with the node timeout divided by this, if that is shorter. */
const DELAY_DIVISOR = 30;
/** An election stays open for two node timeouts, but at least this long. */
const AUTH_TIMEOUT_MIN_MS = 2000;
/** Random stream for the delay of an election. */
const DELAY_STREAM = 0xfe800000;

/** Marks the node in `m.column` as FAIL, unless it is the receiver itself. `tenths()` is now, in tenths of a second. */
export function onFail(node: Node, m: Fail): void {
  if (m.column != columnOf(node) && !node.fails.has(m.column)) markFail(node, m.column, tenths());
}

/** The column of a replica's master, when `node` believes that this master is FAIL; otherwise null. */
function failedMasterOf(node: Node, replica: Node, groupColumn: u32): u32 | null {
  const masterColumn = columnOf(mateOf(replica, node.owners[groupColumn].member));
  return masterColumn != null && node.fails.has(masterColumn) ? masterColumn : null;
}

/**
 * Advances the election of a replica whose master is FAIL. This is Redis's clusterHandleSlaveFailover, called ten times
 * a second and after each vote. An election passes through these stages:
 * 1. It is scheduled for the tick `electionAt`. `electionEpoch` is still 0.
 * 2. At that tick, the replica starts a new epoch and asks for votes.
 * 3. If a majority votes within `authTimeoutMs`, it becomes the master.
 * 4. Otherwise it schedules another election after twice that time.
 */
export function failOver(node: Node): void {
  const groupColumn = slotsColumn(node);
  if (groupColumn == null || node.owners[groupColumn].member == memberOf(node)) return;
  // Call the election off if the master is not FAIL, or if the replica's data is too old.
  if (failedMasterOf(node, node, groupColumn) == null || isStale(node)) {
    node.electionAt = null;
    return;
  }
  const authTimeoutMs = Math.max(2 * settings.nodeTimeout, AUTH_TIMEOUT_MIN_MS);
  const previousStart = node.electionAt;
  const mustSchedule = previousStart == null || now > previousStart + ticksOf(2 * authTimeoutMs);
  if (mustSchedule) {
    node.electionAt = now + electionDelay(node, node.owners[groupColumn].member);
    node.electionEpoch = 0;
    node.votes = 0;
    // Only Valkey's fast election can have a delay of 0, and so begin in this same call.
    if (!settings.fastElection) return;
  }
  const begins = node.electionAt!;
  if (now < begins || now > begins + ticksOf(authTimeoutMs)) return;
  // `isAsking` and `hasWon` make `broadcast` send the requests or the result, starting at node 0.
  const hasNotAsked = node.electionEpoch == 0;
  if (hasNotAsked) {
    node.currentEpoch++;
    node.electionEpoch = node.currentEpoch;
    node.isAsking = true;
    node.nextReceiver = 0;
    count.elections++;
  } else if (node.votes >= sizes.quorum) {
    adopt(node.owners[groupColumn], node.electionEpoch, memberOf(node));
    node.electionAt = null;
    node.hasWon = true;
    node.nextReceiver = 0;
    count.promotions++;
  }
}

/**
 * The ticks that a replica waits before it asks for votes. Redis ranks replicas by replication offset; the model ranks
 * them by their position in the group, skipping the master's.
 */
function electionDelay(node: Node, masterPosition: u32): u32 {
  const rank = memberOf(node) > masterPosition ? memberOf(node) - 1 : memberOf(node);
  if (!settings.fastElection) {
    return ticksOf(DELAY_MS + rank * DELAY_RANK_MS) + pick(c, DELAY_STREAM, node, ticksOf(DELAY_MS) + 1);
  }
  // Valkey 9.1 adds two steps of `delayMs` per rank, and one for each failed master of an earlier group, so that the
  // groups' elections do not collide. A replica without any such step does not wait at all.
  let delaySteps = 2 * rank;
  for (const column of node.fails) {
    const other = columnNode(column);
    if (groupOf(other) < groupOf(node) && isMaster(node, other)) delaySteps++;
  }
  if (delaySteps == 0) return 0;
  const delayMs = Math.min((settings.nodeTimeout as f64) / DELAY_DIVISOR, DELAY_MS);
  return ticksOf(delayMs * (1 + delaySteps)) + pick(c, DELAY_STREAM, node, ticksOf(delayMs) + 1);
}
/** One second of the cluster is one period. */
function ticksOf(ms: f64): u32 {
  return Math.floor((ms * period) / 1000);
}

/** A master votes at most once per epoch, and once per two node timeouts for replicas of the same master. */
export function onAuthRequest(node: Node, m: AuthRequest): void {
  // `isMaster(a, b)` says whether a believes that b is a master.
  if (!isMaster(node, node) || m.epoch < node.currentEpoch || node.lastVoteEpoch == node.currentEpoch) return;
  const groupColumn = slotsColumn(m.from);
  // The sender must be a replica that knows its group's latest master: `m.configEpoch` is the epoch that it knows.
  if (groupColumn == null || isMaster(node, m.from) || node.owners[groupColumn].epoch > m.configEpoch) return;
  const masterColumn = failedMasterOf(node, m.from, groupColumn);
  // A stamp is a time in 16 bits. Like `sizes.timeout`, it is in tenths of a second.
  const stamp = stampOf(tenths());
  // No vote unless the sender's master is FAIL, and the last vote to replace it is at least two node timeouts old.
  if (masterColumn == null || ageOf(stamp, node.voteTimes[masterColumn]) < 2 * sizes.timeout) return;
  node.lastVoteEpoch = node.currentEpoch;
  node.voteTimes[masterColumn] = stamp;
  node.send.authAck(m.from, { epoch: node.currentEpoch });
}

/** Votes for an older epoch do not count. */
export function onAuthAck(node: Node, m: AuthAck): void {
  if (node.electionEpoch != 0 && m.epoch >= node.electionEpoch) node.votes++;
  failOver(node);
}

/**
 * Sends up to `sizes.burst` messages of the pending broadcasts; the next call goes on at `nextReceiver`. The order of
 * priority is: a won election (`hasWon`), a request for votes (`isAsking`), a FAIL (the column `announcedFail`).
 * A broadcast that a more urgent one interrupts starts again later.
 */
export function broadcast(node: Node): void {
  let budget = sizes.burst;
  while (budget > 0 && selectBroadcast(node)) {
    for (; node.nextReceiver < nodes.length && budget > 0; node.nextReceiver++) {
      if (node.nextReceiver == node) continue;
      announce(node, nodes[node.nextReceiver]);
      budget--;
    }
    if (node.nextReceiver < nodes.length) return;
    // This broadcast has reached all nodes.
    node.nextReceiver = 0;
    if (node.hasWon) node.hasWon = false;
    else if (node.isAsking) node.isAsking = false;
    else node.announcedFail = null;
  }
}

/**
 * If no broadcast is in progress, starts that of the next FAIL in the queue `unannounced`.
 * @returns whether a broadcast is in progress now
 */
function selectBroadcast(node: Node): bool {
  if (node.hasWon || node.isAsking || node.announcedFail != null) return true;
  const column = node.unannounced.next(0);
  if (column == null) return false;
  node.unannounced.delete(column);
  node.announcedFail = column;
  return true;
}

function announce(node: Node, peer: Node): void {
  const epoch = node.currentEpoch;
  // An ordinary pong announces a win, because it carries its sender's claim to the slots.
  if (node.hasWon) pong(node, peer);
  else if (node.isAsking) node.send.authRequest(peer, { epoch, configEpoch: configEpochOf(node) });
  else node.send.fail(peer, { epoch, column: node.announcedFail! }, { bytes: FAIL_BYTES });
}
