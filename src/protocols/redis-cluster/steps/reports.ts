/**
 * A Redis Cluster node remembers which masters have reported a peer as failing. A report expires after
 * `sizes.validity` tenths of a second. Each "column", a node's table entry about one peer, stores its reports in the
 * most exact form that fits in memory:
 * - "times": a 16-bit timestamp per master, or 0 for no report.
 * - "marks": a bit per master in each of two time windows, `recent` and `older`.
 * - "counts": only the number of reports in each window.
 * A master's index is `groupOf(master)`, the number of the group that it forms with its replicas.
 * `isMaster(node, node)` says whether a node believes itself to be a master with slots.
 */
import { SEED, getU32, threefry, threefrySecond } from "../../../../assembly/internal";
import {
  Counts, Marks, Node, ReportCounts, ReportForm, ReportMarks, ReportTimes, Times, c, now, shard, sizes, world,
} from "../model";
import { groupOf } from "./seats";
import { ageOf, isMaster, stampOf } from "./table";

/** Random stream for the draws of the "counts" form. */
const COUNTS_STREAM = 0xfe000000;
const TWO_TO_32 = 4294967296.0;

// `node.reports` is raw bytes. These three functions view them in each of the forms.
function timesOf(node: Node, column: u32): Times {
  return (node.reports as u32 as ReportTimes)[column];
}
function marksOf(node: Node, column: u32): Marks {
  return (node.reports as u32 as ReportMarks)[column];
}
function countsOf(node: Node, column: u32): Counts {
  return (node.reports as u32 as ReportCounts)[column];
}

export function addReport(node: Node, column: u32, master: Node, time: u32): void {
  if (sizes.reportForm == ReportForm.times) timesOf(node, column)[groupOf(master)] = stampOf(time);
  else if (sizes.reportForm == ReportForm.marks) marksOf(node, column).recent.add(groupOf(master));
  else countReport(node, column, master);
}

/** The master reports that the column's node is up. */
export function withdrawReport(node: Node, column: u32, master: Node): void {
  if (sizes.reportForm == ReportForm.times) timesOf(node, column)[groupOf(master)] = 0;
  else if (sizes.reportForm == ReportForm.counts) uncountReport(node, column, master);
  else {
    marksOf(node, column).recent.delete(groupOf(master));
    marksOf(node, column).older.delete(groupOf(master));
  }
}

/** The number of masters whose report about the column's node has not expired. */
export function validReportCount(node: Node, column: u32, time: u32): u32 {
  if (sizes.reportForm == ReportForm.counts) return reportCount(countsOf(node, column));
  if (sizes.reportForm == ReportForm.marks) {
    const marks = marksOf(node, column);
    return marks.recent.count() + marks.older.count() - marks.recent.countCommon(marks.older);
  }
  const stamp = stampOf(time);
  let valid = 0;
  for (const report of timesOf(node, column)) if (report != 0 && ageOf(stamp, report) <= sizes.validity) valid++;
  return valid;
}

/**
 * When a new window begins, `recent` becomes `older`, and the old `older` expires. A report thus lives for 1.5 windows
 * on average. So that this equals the validity, a window lasts about two thirds of it.
 */
export function ageReports(node: Node, time: u32): void {
  if (sizes.reportForm == ReportForm.times) return;
  // The window's number is time / (2/3 * validity). The + 1 keeps the divisor above 0.
  const window = Math.floor((3 * time) / (2 * sizes.validity + 1));
  if (window == node.window) return;
  // If the node has missed a whole window, all its reports have expired.
  const isNextWindow = window == node.window + 1;
  node.window = window;
  if (sizes.reportForm == ReportForm.counts) {
    for (const counts of node.reports as u32 as ReportCounts) {
      counts.older = isNextWindow ? counts.recent : 0;
      counts.recent = 0;
    }
    return;
  }
  // `node.reported` is the set of the columns that may have reports.
  for (const column of node.reported) {
    const marks = marksOf(node, column);
    if (isNextWindow) marks.older.copy(marks.recent);
    else marks.older.clear();
    marks.recent.clear();
  }
}

// --- The "counts" form
//
// A count does not say who has reported. So when a master reports or withdraws, a random draw decides whether it is
// among those already counted. The odds come from the simulator's knowledge of how many masters really suspect the
// peer: the "reporters". To fit in 16 bits, a count is stored in units of `sizes.countUnit` reports.

function reportCount(counts: Counts): u32 {
  return (counts.recent + counts.older) * sizes.countUnit;
}

/**
 * Adds a report. The draw places its sender at a random point among all reporters:
 *
 *     | counted as recent | counted as older | not counted yet |
 *       nothing changes     moves to recent    is added to recent
 */
function countReport(node: Node, column: u32, master: Node): void {
  const counts = countsOf(node, column);
  const drawnPoint = randomFraction(node, column, master) * Math.max(otherReporters(node, column), reportCount(counts));
  if (!shouldChangeCount() || drawnPoint < counts.recent * sizes.countUnit) return;
  if (drawnPoint < reportCount(counts)) counts.older--;
  counts.recent++;
}

/**
 * Handles a master that says the peer is up. The draw places it at a random point among the masters that do not
 * suspect the peer. As far as the count exceeds the number of real reporters, it still includes some of them:
 *
 *     | still counted      | not counted     |
 *       a count is lowered   nothing changes
 */
function uncountReport(node: Node, column: u32, master: Node): void {
  const counts = countsOf(node, column);
  if (reportCount(counts) == 0) return;
  const reporters = otherReporters(node, column);
  const nonReporters = sizes.groups - reporters;
  const drawnPoint = randomFraction(node, column, master) * nonReporters;
  const stillCounted = reportCount(counts) - reporters;
  if (drawnPoint >= stillCounted || !shouldChangeCount()) return;
  if (counts.older > 0) counts.older--;
  else counts.recent--;
}

/** A random number from 0 to below 1. The generator `threefry` hashes the seed, the tick and the three arguments. */
function randomFraction(node: Node, column: u32, master: Node): f64 {
  // The tick, the stream and the column share one word. The large odd factor spreads the tick over all its bits.
  return threefry(getU32(c, SEED), (now * 0x9e3779b1) ^ (COUNTS_STREAM | column), master, node) / TWO_TO_32;
}
/**
 * True with probability 1 / `countUnit`, because one report is only that fraction of a stored unit. `threefry` yields
 * two random words, and this uses the second one of the preceding `randomFraction` call.
 */
function shouldChangeCount(): bool {
  return (threefrySecond() as f64) * sizes.countUnit < TWO_TO_32;
}

/**
 * The number of masters besides `node` that had flagged the column's peer in the last tick: as suspected (PFAIL,
 * `node.pfails`) or as failed (FAIL, `node.fails`).
 */
function otherReporters(node: Node, column: u32): f64 {
  let reporters = 0;
  const lastTickParity = (now + 1) & 1;
  for (const ofShard of world.reporters[lastTickParity]) reporters += ofShard[column];
  const isReporter = (node.pfails.has(column) || node.fails.has(column)) && isMaster(node, node);
  return isReporter && reporters > 0 ? reporters - 1 : reporters;
}

/**
 * Counts the reporters of each column among this shard's nodes. `world.reporters` has one half for even ticks and one
 * for odd ticks, so that other shards can read the last tick's counts meanwhile.
 */
export function countReporters(): void {
  if (sizes.reportForm != ReportForm.counts) return;
  const reporters = world.reporters[now & 1][shard.index];
  reporters.clear();
  for (const node of shard.upNodes) {
    if ((node.pfails.isEmpty() && node.fails.isEmpty()) || !isMaster(node, node)) continue;
    for (const column of node.fails) reporters[column]++;
    for (const column of node.pfails) if (!node.fails.has(column)) reporters[column]++;
  }
}
