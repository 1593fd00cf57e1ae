/**
 * Computes the final verdict of each row of a record. `withVerdicts` is the entry point.
 *
 * Timed rows go through the sequential test (judge.ts). Other rows are decided by exact values or by step counts. Every
 * row arrives with a provisional verdict, which holds its floor: `row.verdict.floor`.
 */
import { baseFlaw, causeOfFlaw, voidingFlaw } from "../../records/timing/flaws.js";
import {
  isOfScenario,
  type MeasuredRound,
  type TimingRow,
  type Verdict,
} from "../../records/timing/record.js";
import { isRegressedOrImproved } from "../../records/timing/states.js";
import { CLOCK_TOLERANCE, isDeferring, workDelta } from "../../records/timing/work.js";
import { studentTQuantile } from "../../shared/statistics/distributions.js";
import { meanInterval } from "../../shared/statistics/interval.js";
import { trimmedEstimate, type MeanEstimate } from "../../shared/statistics/margin.js";
import { roundLogRatio } from "../../shared/statistics/quads.js";
import { median } from "../../shared/statistics/quantile.js";
import { sum } from "../../shared/statistics/sum.js";
import { countVerdict, isSettled } from "./counts.js";
import { checkedByClock, needsClock, passesShortTiming, type Checked } from "./clock.js";
import { detectable, judge, type JudgeRule, type Judgement } from "./judge.js";

/** The one-sided confidence level at which a canary counts as changed: three standard deviations, if normal. */
const CANARY_LEVEL = 0.99865;
/** A run is disturbed when it loses more than this share of its time to a CPU quota. */
const LOST_SHARE_MAX = 0.01;
/** In a disturbed run, a change still counts when it passes its floor by this many times the disturbance's size. */
const DISTURBANCE_FACTOR = 3;

/** A slowdown by this factor counts even if the base is flawed, or too fast to measure. */
const CLEARLY_SLOWER = 1.3;

interface Disturbance {
  readonly reason: string;
  /** The largest log change of a canary, or the share of lost CPU time. */
  readonly size: number;
}

export interface Judged {
  readonly row: TimingRow;
  readonly judgement: Judgement;
}

/**
 * Gives each row its final verdict, from the sequential test or else from its counts or exact values (`checkedCount`).
 * A verdict can then become inconclusive because:
 * - the machine was disturbed during the sequential test (`verdictOf`)
 * - it would pass, but some work runs after the timed call (`unlessDeferring`)
 * - the benchmark does not measure what it claims (`ifSound`)
 */
export function withVerdicts(rows: readonly TimingRow[], rule: JudgeRule): TimingRow[] {
  const disturbance = disturbanceOf(rows);
  const timedVerdicts = new Map(
    judgeRows(rows, rule).map(({ row, judgement }) => [
      row,
      verdictOf(row, judgement, disturbance, rule),
    ]),
  );
  return rows.map((row) => {
    const timedVerdict = timedVerdicts.get(row);
    const verdict =
      timedVerdict === undefined
        ? checkedCount(row, rule).verdict
        : unlessDeferring(row, timedVerdict);
    return ifSound({ ...row, verdict }, rule);
  });
}

/** Judges the timed benchmarks as one multiple-testing family, excluding canaries. Each scenario is measured and judged apart. */
export function judgeRows(rows: readonly TimingRow[], rule: JudgeRule): Judged[] {
  const families = Map.groupBy(rows.filter(isJudged), familyOf);
  return [...families.values()].flatMap((timed) => judgeFamily(timed, rule));
}

export function familyOf(row: TimingRow): string {
  return isOfScenario(row) ? row.id : "";
}

/** A project may have any number of scenarios, so their times share the run's rate of false alarms. */
export function trialLevelOf(row: TimingRow, { clearLevel }: JudgeRule): number | undefined {
  return isOfScenario(row) ? clearLevel : undefined;
}

function judgeFamily(timed: readonly TimingRow[], rule: JudgeRule): Judged[] {
  const judgements = judge(
    timed.map((row) => ({
      id: row.id,
      ...ratiosOf(row),
      floor: row.verdict.floor,
      isTrial: row.isTrial === true && (row.metric === "wall" || isOfScenario(row)),
      trialLevel: trialLevelOf(row, rule),
      agreesWithCounts:
        passesShortTiming(row) && (rule.revision === undefined || !seemsSlower(row)),
      workGrowth: (row.work && workDelta(row.work)) ?? 0,
    })),
    rule,
  );
  return timed.map((row, index) => ({ row, judgement: judgements[index]! }));
}

/**
 * Whether the row goes through the sequential test. Rows of kind "wall" compare times. Such a row is settled without
 * timing if both sides do identical work, or if the base's benchmark is unusable.
 */
export function isJudged(row: TimingRow): boolean {
  const { kind, scope, status, isPart } = row;
  const isBenchmark = kind === "wall" && scope !== "canary" && !isPart;
  return isBenchmark && status === "measured" && !isSettled(row);
}

/** The log ratio of each round. The extra rounds that confirm a regression are listed separately. */
export function ratiosOf({ rounds }: TimingRow): {
  readonly rounds: number[];
  readonly confirmRounds: number[];
} {
  const logRatios = (confirms: boolean): number[] =>
    rounds.filter((round) => round.confirms === confirms).map(roundLogRatio);
  return { rounds: logRatios(false), confirmRounds: logRatios(true) };
}

function seemsSlower(row: TimingRow): boolean {
  return median(ratiosOf(row).rounds) > Math.log1p(row.verdict.floor);
}

export function isClearlySlower({ rounds }: TimingRow, factor = CLEARLY_SLOWER): boolean {
  return rounds.length > 0 && median(rounds.map(roundLogRatio)) >= Math.log(factor);
}

/**
 * Makes a flawed row inconclusive, and removes its ratio. A flaw is a sign that the benchmark does not measure what it
 * claims, for example that its calls do unequal work. A head cannot escape a regression by adding a flaw, nor by one of
 * the base if it is clearly slower, or `hasUntimedRise`.
 */
export function ifSound(row: TimingRow, { revision }: Pick<JudgeRule, "revision">): TimingRow {
  const isRegressed = row.verdict.state === "regressed";
  const flaw = isRegressed ? baseFlaw(row) : voidingFlaw(row);
  if (flaw === undefined) return row;
  if (isRegressed && revision !== undefined && isClearlySlower(row)) return row;
  if (hasUntimedRise(row)) return regressedByWork(row);
  if (row.status !== "measured") return row;
  if (row.verdict.state === "behaviour-changed") return row;
  // Drop the step counts (`work`) and the code, or `plainVerdict` would decide the row from them.
  const { work: _, code: __, ...uncounted } = row;
  const verdict = { ...plainVerdict(uncounted), state: "inconclusive" } as const;
  return { ...row, verdict: { ...verdict, note: causeOfFlaw(flaw) } };
}

/** Whether the row's work has clearly risen, in a state that only earlier tasks make. Its timing cannot show that. */
export function hasUntimedRise({ status, flaws = [], work }: TimingRow): boolean {
  const isReliant = flaws.some(({ kind }) => kind === "order");
  // Without its input, a task may seem to do nothing.
  if (!isReliant || !["measured", "dead-code"].includes(status) || !work?.isRepeatable)
    return false;
  return (workDelta(work) ?? 0) > Math.log(CLEARLY_SLOWER);
}

/** The times are dropped, because they are those of other work. */
function regressedByWork(timed: TimingRow): TimingRow {
  const row: TimingRow = { ...timed, status: "measured", note: null, rounds: [] };
  const byWork = { state: "regressed", reason: "counts", delta: workDelta(row.work!) } as const;
  return { ...row, verdict: { ...plainVerdict(row), ...byWork, note: null } };
}

/**
 * The verdict of a row outside the sequential test, and whether the row needs another round (`isOpen`). A verdict from
 * step counts must agree with a few timed rounds ("the clock"), unless the work is identical.
 * @param rule its `clearLevel` is the significance level of that check. Older records lack it, and skip the check.
 */
export function checkedCount(row: TimingRow, rule: Pick<JudgeRule, "clearLevel">): Checked {
  const { clearLevel } = rule;
  const plain = plainVerdict(row);
  if (clearLevel === undefined || !needsClock(row)) return { verdict: plain, isOpen: false };
  const { verdict, isOpen } = checkedByClock(row, plain, clearLevel);
  return { verdict: unlessDeferring(row, verdict), isOpen };
}

/** Withholds a passing verdict if changed work is deferred until after the call, where it is not timed. */
function unlessDeferring({ work }: TimingRow, verdict: Verdict): Verdict {
  const isPass = verdict.state === "equivalent" || verdict.state === "improved";
  if (!isDeferring(work) || !isPass) return verdict;
  const { within: _, ...unbounded } = verdict;
  return {
    ...unbounded,
    state: "inconclusive",
    note: "some work runs after the call has returned",
  };
}

/**
 * What disturbed the machine during the run, or null if nothing did. Time that other virtual machines take is no
 * disturbance: it hits both sides of a round, so the intervals include its noise.
 */
function disturbanceOf(rows: readonly TimingRow[]): Disturbance | null {
  const canaryChanges = canariesOf(rows)
    .filter(({ stable }) => !stable)
    .map(({ delta }) => Math.abs(delta));
  // A round's `evidence` records its lost time. Rows that time whole simulator trials have none, and are left out,
  // because their long rounds would dilute the share.
  const monitored = rows.filter((row) => row.rounds.some(({ evidence }) => evidence !== undefined));
  const rounds = monitored.flatMap((row) => row.rounds);
  const throttled = shareOfTime(rounds, ({ evidence }) => evidence?.throttled ?? 0);
  const shareText = (share: number): string => `${(100 * share).toFixed(1)} % of the time`;
  const size = Math.max(throttled, ...canaryChanges);
  const unstable = (cause: string): Disturbance => ({ reason: `unstable: ${cause}`, size });
  if (canaryChanges.length > 0) return unstable("a canary moved");
  if (throttled > LOST_SHARE_MAX) return unstable(`a quota throttled it ${shareText(throttled)}`);
  return null;
}

/** The mean of a share over the rounds, weighted by their durations. */
function shareOfTime(
  rounds: readonly MeasuredRound[],
  shareIn: (round: MeasuredRound) => number,
): number {
  const ms = sum(rounds, ({ costMs }) => costMs);
  return ms === 0 ? 0 : sum(rounds, (round) => shareIn(round) * round.costMs) / ms;
}

/** true for a change whose whole interval lies so far beyond the floor that the disturbance cannot explain it. */
function exceedsDisturbance(
  { state, interval }: Judgement,
  floor: number,
  { size }: Pick<Disturbance, "size">,
): boolean {
  if (interval === null || !isRegressedOrImproved(state)) return false;
  const smallestChange = state === "regressed" ? interval[0] : -interval[1];
  return smallestChange > Math.log1p(floor) + DISTURBANCE_FACTOR * size;
}

/**
 * Whether a canary may yet cancel one of these changes within four rounds. It cannot once its rounds differ in sign: its
 * t is then at most 3, which CANARY_LEVEL exceeds. Nor is it expected to move by more than its largest round.
 */
export function mayCancel(canary: TimingRow, changes: readonly Judged[]): boolean {
  const { rounds } = ratiosOf(canary);
  if (rounds.length < 2) return changes.length > 0;
  if (Math.min(...rounds) <= 0 && Math.max(...rounds) >= 0) return false;
  const size = Math.max(...rounds.map(Math.abs));
  return changes.some(
    ({ row, judgement }) => !exceedsDisturbance(judgement, row.verdict.floor, { size }),
  );
}

/** The log ratio (`delta`) of each canary. It is `stable` unless the change is significant and above its floor. */
export function canariesOf(
  rows: readonly TimingRow[],
): { id: string; delta: number; stable: boolean }[] {
  const estimates = rows
    .filter(({ scope, rounds }) => scope === "canary" && rounds.length >= 2)
    .map((row) => ({ row, ...trimmedEstimate(ratiosOf(row).rounds) }));
  // A few rounds give a poor estimate of one canary's spread. So the spread of all canaries is used when it is larger.
  const degreesOfFreedom = sum(estimates, ({ count }) => count - 1);
  // A canary's variance per round is standardError^2 x count. These are averaged, weighted by degrees of freedom.
  const pooledVariance =
    sum(estimates, ({ standardError, count }) => standardError ** 2 * count * (count - 1)) /
    degreesOfFreedom;
  return estimates.map(({ row, mean, standardError, count }) => {
    const error = Math.max(standardError, Math.sqrt(pooledVariance / count));
    const significanceLimit = studentTQuantile(CANARY_LEVEL, degreesOfFreedom) * error;
    const moved = Math.abs(mean);
    const hasChanged = moved > row.verdict.floor && moved > significanceLimit;
    return { id: row.id, delta: mean, stable: !hasChanged };
  });
}

/** Turns the result of the sequential test into the stored verdict. A disturbance can make it inconclusive. */
function verdictOf(
  row: TimingRow,
  judgement: Judgement,
  disturbance: Disturbance | null,
  rule: JudgeRule,
): Verdict {
  const { estimate, interval, state, note, look } = judgement;
  const { passedShortTiming, awaitsConfirmation, within } = judgement;
  const { rounds } = ratiosOf(row);
  const isLeftSlower = row.isLeftOpen === true && seemsSlower(row);
  // Noise does not make two sides agree.
  const hasPassed = rule.revision === undefined ? passedShortTiming : state === "equivalent";
  const isUntimed = rule.revision !== undefined && rounds.length === 0;
  const isDisturbed =
    disturbance !== null &&
    !hasPassed &&
    !isUntimed &&
    row.isLeftOpen !== true &&
    state !== "advisory" &&
    !exceedsDisturbance(judgement, row.verdict.floor, disturbance);
  const verdict: Verdict = {
    state: isDisturbed ? "inconclusive" : state,
    note: isDisturbed ? disturbance.reason : note,
    delta: estimate?.mean ?? (passedShortTiming ? median(rounds) : null),
    standardError: estimate?.standardError ?? null,
    ci95: interval === null ? null : [...interval],
    floor: row.verdict.floor,
    pRegressed: judgement.pRegressed,
    pImproved: judgement.pImproved,
    pEquivalent: judgement.pEquivalent,
    // The smallest change that these rounds can detect. It is given even if they are too few for a test.
    detectable: detectable(estimate ?? earlyEstimate(rounds), row.verdict.floor),
    rounds: rounds.length,
    look,
  };
  // Such a verdict rests mainly on the step counts, which showed that no edited code ran.
  if (passedShortTiming) verdict.reason = "counts";
  if (within !== undefined) verdict.within = within;
  else if (passedShortTiming && rule.revision !== undefined)
    verdict.within = row.verdict.floor + CLOCK_TOLERANCE;
  if (isDisturbed) verdict.obstacle = "unstable";
  else if (awaitsConfirmation || isLeftSlower) verdict.obstacle = "unconfirmed";
  return verdict;
}

function earlyEstimate(rounds: readonly number[]): MeanEstimate | null {
  return rounds.length < 2 ? null : trimmedEstimate(rounds);
}

/**
 * The verdict of a row that is not judged by time:
 * - Rows of file sizes, resource usage and cluster measures keep the verdict that they got when they were measured.
 * - An exact metric is either the same or changed. Its rounds, if any, are different seeds and give the mean change.
 * - A part of a round is advisory, with its mean change.
 * - Other rows are inconclusive, unless their step counts decide them.
 */
export function plainVerdict(row: TimingRow): Verdict {
  if (row.kind === "size" || row.kind === "usage" || row.kind === "cluster") return row.verdict;
  const { kind, exact, note, rounds, verdict, isPart } = row;

  const isExact = kind === "exact" && exact !== null;
  const isSame =
    isExact && exact.base === exact.head && rounds.every((round) => roundLogRatio(round) === 0);
  const stateIfExact = isSame ? "same" : "behaviour-changed";
  const state = isExact ? stateIfExact : isPart ? "advisory" : "inconclusive";

  // The mean change gives `delta`, `standardError` and `ci95`.
  const hasMean = (isExact || isPart) && rounds.length > 1;
  const meanChange = hasMean ? meanInterval(rounds.map(roundLogRatio)) : null;
  const [low = null, high = null] = meanChange?.ci95 ?? [];
  return {
    state,
    note,
    floor: verdict.floor,
    delta: meanChange?.mean ?? null,
    standardError: meanChange === null ? null : (meanChange.stddev ?? 0) / Math.sqrt(rounds.length),
    ci95: low === null || high === null ? null : [low, high],
    pRegressed: null,
    pImproved: null,
    pEquivalent: null,
    detectable: null,
    rounds: rounds.length,
    look: 0,
    // Null unless the step counts decide the row. It then replaces `state`, `note` and `delta`.
    ...countVerdict(row),
  };
}

export function percent(logRatio: number): string {
  const change = 100 * Math.expm1(logRatio);
  return `${change < 0 ? "" : "+"}${change.toFixed(2)} %`;
}
