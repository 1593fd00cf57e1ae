/**
 * Prioritises benchmarks, so that time goes to the ones that changed. It reads two parts of a benchmark's row of
 * results: its first rounds of timing, and its step counts (`work`). Changes are log ratios.
 */
import { baseFlaw } from "../../../records/timing/flaws.js";
import type { TimingRow } from "../../../records/timing/record.js";
import { workDelta } from "../../../records/timing/work.js";
import { mean, sum } from "../../../shared/statistics/sum.js";
import { CLEAR_ROUNDS_MAX, TRIAL_TEST } from "../../verdicts/clear.js";
import { isClearlySlower, ratiosOf } from "../../verdicts/verdicts.js";
import type { Target } from "./row.js";

/** A slowdown of about 6 %, as a log ratio: above a round's noise, but below the 10 % that a gate must find quickly. */
const MUCH_SLOWER = 0.06;
/** Half of the slowdown that counts despite a flawed base, because a few rounds are noisy. */
const DESPITE_FLAW_FACTOR = 1.15;

interface WithRow {
  readonly row: TimingRow;
  readonly target?: Target;
}

interface Groups<Item> {
  /** Benchmarks whose step count grew, the largest growth first. */
  readonly grown: readonly Item[];
  /** Benchmarks with other edits, and those without counts. */
  readonly edited: readonly Item[];
  readonly unedited: readonly Item[];
}

/** Whether the benchmark ran no edited function, and its step counts are equal. */
export function isUnedited({ row }: WithRow): boolean {
  return row.work?.isUnedited === true;
}

/** Whether the mean change over the rounds so far exceeds the floor, the smallest change that counts. */
export function seemsChanged({ row }: WithRow): boolean {
  const changes = ratiosOf(row).rounds;
  return Math.abs(sum(changes)) > changes.length * row.verdict.floor;
}

/** Whether the base is flawed, and the head is not slow enough to get a verdict despite that. */
export function seemsVoid({ row }: WithRow): boolean {
  return baseFlaw(row) !== undefined && !isClearlySlower(row, DESPITE_FLAW_FACTOR);
}

/** Whether the mean change over the rounds so far exceeds MUCH_SLOWER, and could fail the run. */
export function seemsMuchSlower({ row }: WithRow): boolean {
  const changes = ratiosOf(row).rounds;
  return sum(changes) > changes.length * MUCH_SLOWER && !seemsVoid({ row });
}

/** Whether the first round, or the mean of all, is slower than the floor. */
export function mayBeSlower({ row }: WithRow): boolean {
  const changes = ratiosOf(row).rounds;
  return Math.max(changes[0]!, mean(changes)) > Math.log1p(row.verdict.floor);
}

/** The slowest of the items that seem much slower. Its regression is the quickest to prove. */
export function slowestOf<Item extends WithRow>(items: readonly Item[]): Item | undefined {
  const change = ({ row }: Item): number => mean(ratiosOf(row).rounds);
  return items.filter(seemsMuchSlower).sort((a, b) => change(b) - change(a))[0];
}

/**
 * Whether a trial of a million nodes is slower than its floor so far, so that a few more rounds may prove it. Half of
 * the floor is enough before its first test: it needs those rounds for any verdict, and one round is noisy.
 */
export function mayProveSlowerTrial({ row }: WithRow): boolean {
  const changes = ratiosOf(row).rounds;
  const share = changes.length < TRIAL_TEST.roundsMin ? 0.5 : 1;
  const isSlower = sum(changes) > changes.length * share * Math.log1p(row.verdict.floor);
  return row.isTrial === true && isSlower && changes.length < CLEAR_ROUNDS_MAX;
}

/** Whether a row that has had a round should be decided before the unedited rows get theirs. */
export function isAtRisk(item: WithRow): boolean {
  const confirmsCounts = hasGrown(item) && mayBeSlower(item) && !seemsVoid(item);
  return item.row.isTrial === true || seemsMuchSlower(item) || confirmsCounts;
}

function hasGrown(item: WithRow): boolean {
  return growth(item) > Math.log1p(item.row.verdict.floor);
}

export function byUrgency<Item extends WithRow>(items: readonly Item[]): Groups<Item> {
  const grown = items.filter(hasGrown).sort((a, b) => growth(b) - growth(a));
  return {
    grown,
    edited: items.filter((item) => !grown.includes(item) && !isUnedited(item)),
    unedited: items.filter(isUnedited),
  };
}

/** The change of the step count. It is 0 if the counts are missing, or vary between processes of the same side. */
function growth({ row: { work }, target }: WithRow): number {
  if (work === undefined) return target?.firstGrowth ?? 0;
  if (!work.isRepeatable) return 0;
  return workDelta(work) ?? 0;
}
