/**
 * Stores which masters have reported a node as failing, for each "column" (a node's table entry about one peer).
 * The form depends on the available memory:
 * - "times": a timestamp per master, or 0 for no report.
 * - "marks": a bit per master in each of two time windows, `recent` and `older`.
 * - "counts": only a count per window, in units of `countUnit` reports. A random draw decides whether a reporter was
 *   already counted.
 */
import { SEED, getU32, threefry, threefrySecond } from "../../../../assembly/internal";
import {
  Counts, Marks, Node, ReportCounts, ReportForm, ReportMarks, ReportTimes, Times, c, now, shard, sizes, world,
} from "../model";
import { groupOf } from "./seats";
import { ageOf, isMaster, stampOf } from "./table";

/** Random stream for the draws of the "counts" form. */
const COIN = 0xfe000000;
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
export function reportsOf(node: Node, column: u32, time: u32): u32 {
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
 * Rotates the report windows. A window lasts two thirds of the validity period, so that the average report expires on
 * time.
 */
export function ageReports(node: Node, time: u32): void {
  if (sizes.reportForm == ReportForm.times) return;
  const window = Math.floor((3 * time) / (2 * sizes.validity + 1));
  if (window == node.window) return;
  const isNext = window == node.window + 1;
  node.window = window;
  if (sizes.reportForm == ReportForm.counts) {
    for (const counts of node.reports as u32 as ReportCounts) {
      counts.older = isNext ? counts.recent : 0;
      counts.recent = 0;
    }
    return;
  }
  for (const column of node.reported) {
    const marks = marksOf(node, column);
    if (isNext) marks.older.copy(marks.recent);
    else marks.older.clear();
    marks.recent.clear();
  }
}

function reportCount(counts: Counts): u32 {
  return (counts.recent + counts.older) * sizes.countUnit;
}

/**
 * Adds a report in the "counts" form, which does not store who has reported. A random draw among all reporters decides whether
 * this one is already counted as recent (no change), counted as older (moved), or new (added).
 */
function countReport(node: Node, column: u32, master: Node): void {
  const counts = countsOf(node, column);
  const draw = coin(node, column, master) * Math.max(otherReporters(node, column), reportCount(counts));
  if (!shouldChangeCount() || draw < counts.recent * sizes.countUnit) return;
  if (draw < reportCount(counts)) counts.older--;
  counts.recent++;
}

/** Withdraws a report in the "counts" form, with the probability that this master is still counted although it no longer reports. */
function uncountReport(node: Node, column: u32, master: Node): void {
  const counts = countsOf(node, column);
  if (reportCount(counts) == 0) return;
  const others = otherReporters(node, column);
  // Of the `groups - others` masters that do not report now, `reportCount - others` are still counted.
  const draw = coin(node, column, master) * (sizes.groups - others);
  if (draw >= reportCount(counts) - others || !shouldChangeCount()) return;
  if (counts.older > 0) counts.older--;
  else counts.recent--;
}

/** A random number from 0 to below 1. */
function coin(node: Node, column: u32, master: Node): f64 {
  return threefry(getU32(c, SEED), (now * 0x9e3779b1) ^ (COIN | column), master, node) / TWO_TO_32;
}
/** True with probability 1 / `countUnit`. It uses the second random word of the preceding `coin` call. */
function shouldChangeCount(): bool {
  return (threefrySecond() as f64) * sizes.countUnit < TWO_TO_32;
}

/** The other masters that believed in the last tick that the column's node is failing. */
function otherReporters(node: Node, column: u32): f64 {
  let reporters = 0;
  for (const ofShard of world.reporters[(now + 1) & 1]) reporters += ofShard[column];
  const isReporter = (node.pfails.has(column) || node.fails.has(column)) && isMaster(node, node);
  return isReporter && reporters > 0 ? reporters - 1 : reporters;
}

/** Counts the shard's masters that report each column as failing. The counts are double-buffered by tick. */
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
