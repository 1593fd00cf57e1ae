/**
 * The reaction to a node that is FAIL: all nodes are informed, and a replica asks the masters for votes. With a majority
 * it takes over the hash slots in a new epoch. A "column" is a node's table entry about one peer (table.ts). A master
 * and its replicas form a group, and a "member" is a position in it. `node.owners` says which member owns the slots.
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
/** A replica waits 500 ms, up to 500 ms at random, and 1000 ms for each replica before it. */
const DELAY_MS = 500;
const DELAY_RANK_MS = 1000;
/** Valkey 9.1 shortens the 500 ms to this part of the timeout. */
const DELAY_DIVISOR = 30;
const AUTH_TIMEOUT_MIN_MS = 2000;
const DELAY_STREAM = 0xfe800000;

export function onFail(node: Node, m: Fail): void {
  if (m.column != columnOf(node) && !node.fails.has(m.column)) markFail(node, m.column, tenths());
}

/** The column of a replica's master, when `node` believes that this master is FAIL; otherwise null. */
function failedMasterOf(node: Node, replica: Node, ownerColumn: u32): u32 | null {
  const masterColumn = columnOf(mateOf(replica, node.owners[ownerColumn].member));
  return masterColumn != null && node.fails.has(masterColumn) ? masterColumn : null;
}

/**
 * Advances the election of a replica whose master is FAIL: schedules it, asks for votes, and takes over on a majority.
 * This is Redis's clusterHandleSlaveFailover, called in every run of the cron and after each vote.
 */
export function failOver(node: Node): void {
  const ownerColumn = slotsColumn(node);
  if (ownerColumn == null || node.owners[ownerColumn].member == memberOf(node)) return;
  if (failedMasterOf(node, node, ownerColumn) == null || isStale(node)) {
    node.electionAt = null;
    return;
  }
  const authTimeoutMs = Math.max(2 * settings.nodeTimeout, AUTH_TIMEOUT_MIN_MS);
  const previousStart = node.electionAt;
  if (previousStart == null || now > previousStart + ticksOf(2 * authTimeoutMs)) {
    node.electionAt = now + electionDelay(node, node.owners[ownerColumn].member);
    node.electionEpoch = 0;
    node.votes = 0;
    // Only a fast election can have a delay of 0, and so begin in this same call.
    if (!settings.fastElection) return;
  }
  const begins = node.electionAt!;
  if (now < begins || now > begins + ticksOf(authTimeoutMs)) return;
  // Epoch 0 means that the replica has not asked for votes yet. `broadcast` sends the requests, and later the win.
  if (node.electionEpoch == 0) {
    node.currentEpoch++;
    node.electionEpoch = node.currentEpoch;
    node.isAsking = true;
    node.nextReceiver = 0;
    count.elections++;
  } else if (node.votes >= sizes.quorum) {
    adopt(node.owners[ownerColumn], node.electionEpoch, memberOf(node));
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
  // Valkey 9.1: failed masters take turns, and the best replica of the first one does not wait.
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
  if (!isMaster(node, node) || m.epoch < node.currentEpoch || node.lastVoteEpoch == node.currentEpoch) return;
  const ownerColumn = slotsColumn(m.from);
  if (ownerColumn == null || isMaster(node, m.from) || node.owners[ownerColumn].epoch > m.configEpoch) return;
  const masterColumn = failedMasterOf(node, m.from, ownerColumn);
  const stamp = stampOf(tenths());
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
 * Sends the next burst of pending broadcasts, in priority order: election win, vote request, FAIL. An interrupted
 * broadcast restarts later.
 */
export function broadcast(node: Node): void {
  let capacity = sizes.burst;
  while (capacity > 0 && hasBroadcast(node)) {
    for (; node.nextReceiver < nodes.length && capacity > 0; node.nextReceiver++) {
      if (node.nextReceiver == node) continue;
      announce(node, nodes[node.nextReceiver]);
      capacity--;
    }
    if (node.nextReceiver < nodes.length) return;
    node.nextReceiver = 0;
    if (node.hasWon) node.hasWon = false;
    else if (node.isAsking) node.isAsking = false;
    else node.announcedFail = null;
  }
}

/** Whether the node has something to broadcast. If no broadcast is in progress, this starts the next pending FAIL. */
function hasBroadcast(node: Node): bool {
  if (node.hasWon || node.isAsking || node.announcedFail != null) return true;
  const column = node.unannounced.next(0);
  if (column == null) return false;
  node.unannounced.delete(column);
  node.announcedFail = column;
  return true;
}

function announce(node: Node, peer: Node): void {
  const epoch = node.currentEpoch;
  if (node.hasWon) pong(node, peer);
  else if (node.isAsking) node.send.authRequest(peer, { epoch, configEpoch: configEpochOf(node) });
  else node.send.fail(peer, { epoch, column: node.announcedFail! }, { bytes: FAIL_BYTES });
}
