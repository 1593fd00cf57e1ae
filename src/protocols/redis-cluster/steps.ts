/**
 * The bus of a Redis Cluster. A period is a second: ten runs of the cron (steps/cron.ts).
 * - A node pings the nodes without a pong for half of node_timeout, and one random node each second.
 * - Pings and pongs carry gossip about a tenth of all nodes (steps/bus.ts).
 * - A node that does not answer for node_timeout is PFAIL. It is FAIL when a majority of masters report PFAIL.
 * - Then a replica of the failed master asks for votes (steps/failover.ts).
 *
 * The engine calls the functions that this file exports, for one shard (a block of nodes) at a time.
 */
import { NONE, nextTurn } from "../../../assembly/internal";
import { Message, Node, Ping, ReportForm, c, deliver, nodes, now, period, seeded, shard, sizes } from "./model";
import { hearFrom } from "./steps/bus";
import { pingOldest, watchPongs } from "./steps/cron";
import { broadcast, failOver } from "./steps/failover";
import { forgetLinks, watchLink } from "./steps/replication";
import { ageReports, countReporters } from "./steps/reports";
import { dealSeats } from "./steps/seats";
import { RUNS, listColumns, stampOf, tenths } from "./steps/table";

export { onPing, onPong, onUpdate } from "./steps/bus";
export { onAuthAck, onAuthRequest, onFail } from "./steps/failover";
export { measure } from "./steps/measure";

/** Random stream for the ages of the first pongs. */
const FIRST_AGE = 0xfc000020;

/**
 * Receives every message, before `deliver` passes it to the handler of its kind. It is a sign of life, and carries the
 * sender's epoch, Redis's logical clock. All kinds have `epoch` first, so any message can be read as a Ping for it.
 */
export function onMessage(node: Node, m: Message): void {
  hearFrom(node, m.from);
  node.currentEpoch = Math.max(node.currentEpoch, (m as Ping).epoch);
  deliver(node, m);
}

/**
 * One run of a node's periodic work: Redis's clusterCron.
 * @param run the number of the run within the second, from 0
 */
function cron(node: Node, run: u32): void {
  const time = tenths();
  // Let old failure reports expire.
  ageReports(node, time);
  // Send the pings that are due, and suspect the peers that do not answer.
  if (run == 0) pingOldest(node, time);
  watchPongs(node, run, time);
  // As a replica: check the link to the master, and replace the master if it is FAIL.
  watchLink(node, time);
  failOver(node);
  broadcast(node);
}

/**
 * The engine gives each node one turn per period, which serves as run 0 of its cron; `afterTurns` adds the others.
 * If the scenario gives turns at random times instead, there are no others.
 */
export function onTurn(node: Node): void {
  cron(node, 0);
}

// --- The start, and the other runs of the cron

/**
 * Chooses the peers in the nodes' tables ("columns"), and assigns the masters and replicas. The cluster starts in its
 * steady state: each peer's last pong has a random age of up to half the timeout. Times are in tenths of a second.
 */
export function start(): void {
  listColumns();
  dealSeats();
  const time = tenths();
  for (const node of shard.nodes) {
    for (let column = 0; column < sizes.columns; column++) {
      const age = seeded.below(FIRST_AGE, column, node, sizes.halfTimeout + 1);
      node.pongs[column] = stampOf(time - age);
    }
  }
}

/** Counts the masters that report each peer as failing, and cuts the replication links of nodes that are down. */
export function eachTick(): void {
  countReporters();
  forgetLinks();
}

/** Performs the cron runs from 1 on. `nodesAtPhase(n)` lists the nodes whose turn was exactly n ticks ago. */
export function afterTurns(): void {
  for (let run = 1; run < runsPerPeriod(); run++) for (const node of shard.nodesAtPhase(ticksUntilRun(run))) cron(node, run);
}

/** The next tick in which some node's cron runs. The engine skips the idle ticks before it. */
export function nextWork(): u32 {
  // Skip nothing if failure reports are stored as counts, which need work in every tick, or if there are at least as
  // many nodes as ticks between two runs, which leaves few idle ticks.
  if (sizes.reportForm == ReportForm.counts || nodes.length >= ticksUntilRun(1)) return now + 1;
  // NONE is later than any tick. `nextTurn(c, n)` is the next tick that comes n ticks after some node's turn.
  let next = NONE;
  for (let run = 0; run < runsPerPeriod(); run++) next = Math.min(next, nextTurn(c, ticksUntilRun(run)));
  return next;
}

/** Cron runs per period: RUNS, or 1 if the period has too few ticks for that many. */
function runsPerPeriod(): u32 {
  return period < RUNS ? 1 : RUNS;
}

/** Ticks from a node's turn to a run of its cron. `period` is in ticks. */
function ticksUntilRun(run: u32): u32 {
  return Math.floor(((run as f64) * period) / runsPerPeriod());
}
