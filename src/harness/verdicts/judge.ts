/**
 * The sequential test that gives each row its verdict. The input is one log ratio per round of measurement. The test
 * runs after planned numbers of rounds, and each such interim analysis is a "look".
 *
 * 1. A very large change is decided by its first rounds, without a look. Such a change is called "clear" (clear.ts).
 * 2. An early look has few rounds, and may only declare a row equivalent.
 * 3. A full look may also declare a change. It must pass a t-test with Benjamini-Hochberg correction, and a rank test.
 * 4. A regression that a look has found must recur in fresh rounds, the "confirmation".
 * 5. With a fixed number of rounds, a row that is much slower in each gets those fresh rounds too, which then decide.
 * 6. A row in which none of these finds a change may end early (next-step.ts).
 *
 * Live runs, `explain` and the simulation all use this module.
 */
import { studentTQuantile } from "../../shared/statistics/distributions.js";
import {
  benjaminiHochberg,
  detectableMean,
  intervalOf,
  pAbove,
  pBelow,
  pWithin,
  trimmedEstimate,
  type MeanEstimate,
} from "../../shared/statistics/margin.js";
import { hodgesLehmann, signedRanks, signFlipP } from "../../shared/statistics/rank-tests.js";
import { CLEAR_RATE, clearChange, clearTrialChange, isSlowerInAll } from "./clear.js";
import {
  FULL_LOOK_ROUNDS_MIN,
  nextStep,
  SETTLED_P,
  type Progress,
  type Step,
  type StoppingRule,
} from "./next-step.js";
import { childSeed, uniform } from "./random.js";

/** The false discovery rate of a run, over all rows and looks. */
const RATE = 0.05;
/** The significance level of the rank test, and of the test for equivalence at a full look. */
const ALPHA = 0.05;
/** Rows whose noise requires a higher floor (see `Evidence`) are "advisory": shown, but not judged. */
const FLOOR_MAX = 0.1;
/** Rounds of a confirmation, with fresh processes and another seed. */
export const CONFIRM_ROUNDS = 8;
/** The smallest p of the rank test is 2^-rounds, so fewer rounds cannot pass it. */
const RANK_ROUNDS_MIN = 5;

export interface Evidence extends Progress {
  readonly id: string;
  /** Rounds of the confirmation; empty when there was none. */
  readonly confirmRounds: readonly number[];
  /** Whether a call is a trial of the simulator, which has its own test for a clear change. */
  readonly isTrial?: boolean;
  /** Replaces the usual significance level of the test for a trial. */
  readonly trialLevel?: number | undefined;
}

export interface JudgeRule extends StoppingRule {
  /** Seed of the rank test, which flips the signs of the ranks at random. */
  readonly seed: number;
  /** The significance level of the tests for clear changes. If it is undefined, those tests are skipped. */
  readonly clearLevel?: number | undefined;
  /** As in the record's header. Records without it keep the verdicts of their release. */
  readonly revision?: number | undefined;
}

export const RULE_REVISION = 4;

export interface Judgement {
  readonly state: "regressed" | "improved" | "equivalent" | "inconclusive" | "advisory";
  readonly note: string | null;
  /** Number of the look that decided the row, from 1; 0 before the first look. */
  readonly look: number;
  /** The mean log ratio and its standard error. */
  readonly estimate: MeanEstimate | null;
  /** Contains the true change in 19 of 20 cases, at whatever look the row was decided. */
  readonly interval: readonly [number, number] | null;
  /** The p-values of the t-tests: slower by more than the floor, faster by more than the floor, and within it. */
  readonly pRegressed: number | null;
  readonly pImproved: number | null;
  readonly pEquivalent: number | null;
  /** The Hodges-Lehmann estimate of the log ratio, which a few outliers do not move. */
  readonly hodgesLehmann: number | null;
  /** The p-value of the rank test (sign flips of signed ranks) that a change has to pass; null if it was not run. */
  readonly signFlip: number | null;
  /** Whether more rounds may decide it. */
  readonly isOpen: boolean;
  /** Whether the row awaits its confirmation: a look found a regression, but the fresh rounds are still missing. */
  readonly awaitsConfirmation: boolean;
  /** Set when the change was so large that its first rounds decided it, without a look. */
  readonly isClear?: true;
  /** Set when that was the test for a trial. */
  readonly isOfTrial?: true;
  /** Set when its fixed rounds were too few, and the fresh ones decided it. */
  readonly isOfFreshRounds?: true;
  /** Set when the benchmark ran no edited code, and a few rounds were enough to pass it. */
  readonly passedShortTiming?: true;
  /** Set when the row has passed because a change of this size is ruled out, which is more than its floor. */
  readonly within?: number;
}

/** The round counts of the full looks. */
export function fullLookRoundCounts({ looks }: Pick<JudgeRule, "looks">): readonly number[] {
  return looks.filter((count) => count >= FULL_LOOK_ROUNDS_MIN || count === looks.at(-1));
}

/** The false discovery rate of all full looks together. If clear changes are tested, they use up CLEAR_RATE of RATE. */
export function rateOfLooks({ clearLevel }: JudgeRule): number {
  return clearLevel === undefined ? RATE : RATE - CLEAR_RATE;
}

interface Look extends JudgeRule {
  /** The look's position in `looks`, from 1. */
  readonly number: number;
  /** The number of rounds that it tests. */
  readonly roundCount: number;
}

/** Judges all rows of a run together, by replaying the looks in order. */
export function judge(rows: readonly Evidence[], rule: JudgeRule): Judgement[] {
  let judgements: Judgement[] = rows.map(
    (row) => judgeClearChange(row, rule) ?? initialJudgement(row),
  );
  const fullLooks = fullLookRoundCounts(rule);
  for (const [index, roundCount] of rule.looks.entries()) {
    const look = { ...rule, number: index + 1, roundCount };
    if (fullLooks.includes(roundCount)) {
      const rate = rateOfLooks(rule) / fullLooks.length;
      judgements = judgeAtFullLook(rows, judgements, look, rate);
    } else {
      judgements = judgements.map((before, rowIndex) =>
        before.isOpen ? (judgeAtEarlyLook(rows[rowIndex]!, look) ?? before) : before,
      );
    }
  }
  return rows.map((row, index) => {
    const judgement = judgements[index]!;
    if (needsMoreRounds(judgement, row, rule)) return judgeByFreshRounds(judgement, row);
    return applyEarlyPass(applyConfirmation(judgement, row), row, rule);
  });
}

/** Whether the only look had too few rounds to prove a slowdown that each of them shows. */
function needsMoreRounds({ state }: Judgement, row: Evidence, rule: JudgeRule): boolean {
  const isOver = hasEndedFixedRounds(row.rounds, rule);
  return isOver && state === "inconclusive" && isSlowerInAll(row.rounds, row.floor);
}

function hasEndedFixedRounds(
  rounds: readonly number[],
  { looks, revision = 1 }: JudgeRule,
): boolean {
  return revision >= 4 && looks.length === 1 && rounds.length >= looks[0]!;
}

/** No test has selected this row, so its fresh rounds must prove the slowdown by themselves. */
function judgeByFreshRounds(before: Judgement, { confirmRounds, floor }: Evidence): Judgement {
  if (confirmRounds.length < CONFIRM_ROUNDS)
    return { ...before, note: "slower, not confirmed", awaitsConfirmation: true };
  const estimate = trimmedEstimate(confirmRounds);
  const p = pValuesOf(estimate, floor);
  if (p.pRegressed > CLEAR_RATE) return { ...before, note: "slower at first, but not on a rerun" };
  return {
    ...judgementAt(before.look, confirmRounds, estimate, p),
    state: "regressed",
    isOfFreshRounds: true,
  };
}

/** These passes rest on all rounds so far, so they never overrule a change that a look has found. */
function applyEarlyPass(judgement: Judgement, row: Evidence, rule: JudgeRule): Judgement {
  const { state, signFlip: rankTestP } = judgement;
  // The rank test runs only after the t-test has found a change.
  const foundNothing = rankTestP === null && (state === "inconclusive" || state === "equivalent");
  const step = foundNothing ? nextStep(row, rule) : null;
  if (step === "pass-unedited") {
    const note = "no edited function ran, and a short timing found no change";
    return { ...judgement, state: "equivalent", note, isOpen: false, passedShortTiming: true };
  }
  if (step !== "pass-within-tolerance" || state === "equivalent") return judgement;
  const { rounds, floor } = row;
  const estimate = trimmedEstimate(rounds);
  const look = 1 + rule.looks.filter((roundCount) => roundCount < rounds.length).length;
  return {
    ...judgementAt(look, rounds, estimate, pValuesOf(estimate, floor)),
    state: "equivalent",
    within: rule.tolerance!,
  };
}

/** The step that the row's times alone called for at this look. */
function stepAt(row: Evidence, look: Look): Step {
  return nextStep(
    { ...row, rounds: row.rounds.slice(0, look.roundCount), agreesWithCounts: false },
    look,
  );
}

/** The verdict for a clear change, or null if the row has none. */
function judgeClearChange(
  { rounds, floor, isTrial, trialLevel }: Evidence,
  rule: JudgeRule,
): Judgement | null {
  const { looks, clearLevel } = rule;
  if (clearLevel === undefined || floor > FLOOR_MAX) return null;
  // A run with a single look has a fixed length, so test only at its end. With undefined, `clearChange` tests after
  // its default numbers of rounds.
  const roundCountsToTest = looks.length === 1 ? looks : undefined;
  const testsTrial = isTrial === true && (looks.length > 1 || hasEndedFixedRounds(rounds, rule));
  const ofTrial = testsTrial ? clearTrialChange(rounds, floor, trialLevel) : null;
  const clear = ofTrial ?? clearChange(rounds, { floor, level: clearLevel }, roundCountsToTest);
  if (clear === null) return null;
  const { state, estimate } = clear;
  const values = rounds.slice(0, estimate.count);
  // Report it under the first look that has at least as many rounds.
  const lookNumber = 1 + looks.filter((roundCount) => roundCount < values.length).length;
  return {
    ...judgementAt(lookNumber, values, estimate, pValuesOf(estimate, floor)),
    state,
    isClear: true,
    ...(ofTrial !== null && { isOfTrial: true }),
  };
}

/** Declares a row equivalent, or returns null if it needs more rounds. */
function judgeAtEarlyLook(row: Evidence, look: Look): Judgement | null {
  const { rounds, floor } = row;
  const { number, roundCount } = look;
  if (rounds.length < roundCount || floor > FLOOR_MAX) return null;
  if (stepAt(row, look) !== "pass-within-floor") return null;
  const values = rounds.slice(0, roundCount);
  const estimate = trimmedEstimate(values);
  const p = pValuesOf(estimate, floor);
  return {
    ...judgementAt(number, values, estimate, p),
    state: "equivalent",
    // Rows whose spread is small by chance end early, so a plain 95 % interval would contain the true change in only
    // 86 % of the cases. A 99 % interval (1 - SETTLED_P) makes up for that.
    interval: intervalOf(estimate, SETTLED_P / 2),
  };
}

type PValues = Record<"pRegressed" | "pImproved" | "pEquivalent", number>;

function pValuesOf(estimate: MeanEstimate, floor: number): PValues {
  const logFloor = Math.log1p(floor);
  return {
    pRegressed: pAbove(estimate, logFloor),
    pImproved: pBelow(estimate, -logFloor),
    pEquivalent: pWithin(estimate, logFloor),
  };
}

/** A judgement with the statistics of these rounds. The caller sets its state, and `isOpen` if it needs more rounds. */
function judgementAt(
  look: number,
  rounds: readonly number[],
  estimate: MeanEstimate,
  pValues: PValues,
) {
  return {
    state: "inconclusive",
    note: null,
    look,
    estimate,
    interval: intervalOf(estimate),
    ...pValues,
    hodgesLehmann: hodgesLehmann(rounds),
    signFlip: null,
    isOpen: false,
    awaitsConfirmation: false,
  };
}

/** The sign of a change's log ratio. Multiplying by it makes a change in that direction positive. */
type Direction = typeof SLOWER | typeof FASTER | typeof NO_CHANGE;
const SLOWER = 1;
const FASTER = -1;
const NO_CHANGE = 0;

/** The result of one row's t-tests at a full look. */
interface TTest {
  readonly estimate: MeanEstimate;
  readonly pValues: PValues;
  /** The change that is still significant after the Benjamini-Hochberg correction. */
  readonly direction: Direction;
}

/**
 * Tests the open rows. Decided rows keep their verdict, but still count in Benjamini-Hochberg.
 * @param rate the false discovery rate of this look
 */
function judgeAtFullLook(
  rows: readonly Evidence[],
  before: readonly Judgement[],
  look: Look,
  rate: number,
): Judgement[] {
  const estimates = rows.map(({ rounds }, index) => {
    if (!before[index]!.isOpen) return before[index]!.estimate;
    const hasEnoughRounds = rounds.length >= look.roundCount;
    return hasEnoughRounds ? trimmedEstimate(rounds.slice(0, look.roundCount)) : null;
  });
  const pValues = estimates.map((estimate, index) =>
    estimate === null
      ? { pRegressed: 1, pImproved: 1, pEquivalent: 1 }
      : pValuesOf(estimate, rows[index]!.floor),
  );
  const directions = significantDirections(rows, pValues, rate);
  return rows.map((row, index) => {
    const estimate = estimates[index]!;
    if (!before[index]!.isOpen || estimate === null) return before[index]!;
    const tTest = { estimate, pValues: pValues[index]!, direction: directions[index]! };
    return judgeOpenRow(row, tTest, look);
  });
}

/** The direction of each row's change, by Benjamini-Hochberg over all rows that are not advisory. */
function significantDirections(
  rows: readonly Evidence[],
  pValues: readonly PValues[],
  rate: number,
): Direction[] {
  const judgedIndexes = rows.flatMap(({ floor }, index) => (floor <= FLOOR_MAX ? [index] : []));
  const significantRows = (test: keyof PValues): Set<number> => {
    const family = judgedIndexes.map((index) => pValues[index]![test]);
    const isSignificant = benjaminiHochberg(family, rate);
    return new Set(judgedIndexes.filter((_, position) => isSignificant[position]));
  };
  const slower = significantRows("pRegressed");
  const faster = significantRows("pImproved");
  return rows.map((_, index) => {
    if (slower.has(index)) return SLOWER;
    return faster.has(index) ? FASTER : NO_CHANGE;
  });
}

/** Checks the change that the t-test found, if any, with the rank test. Then decides whether to measure on. */
function judgeOpenRow(
  row: Evidence,
  { estimate, pValues, direction }: TTest,
  look: Look,
): Judgement {
  const values = row.rounds.slice(0, look.roundCount);
  const statistics = judgementAt(look.number, values, estimate, pValues);
  const logFloor = Math.log1p(row.floor);
  let rankTestP: number | null = null;
  let passesRankTest = false;
  if (direction !== NO_CHANGE) {
    const excessesOverFloor = values.map((value) => direction * value - logFloor);
    const random = uniform(childSeed(look.seed, `${row.id} ${look.number}`));
    rankTestP = signFlipP(signedRanks(excessesOverFloor), random);
    passesRankTest = rankTestP <= ALPHA && direction * statistics.hodgesLehmann > logFloor;
  }
  const state = stateOf(row, direction, passesRankTest, statistics.pEquivalent);
  const hasLooksLeft = look.number < look.looks.length;
  return {
    ...statistics,
    state,
    note: direction !== NO_CHANGE && !passesRankTest ? rankTestNote(look.roundCount) : null,
    signFlip: rankTestP,
    isOpen: state === "inconclusive" && hasLooksLeft && stepAt(row, look) !== "give-up",
  };
}

function rankTestNote(rounds: number): string {
  return rounds < RANK_ROUNDS_MIN
    ? tooFewRoundsNote(rounds)
    : "the change comes from a few rounds: the rank test does not confirm it";
}

function tooFewRoundsNote(rounds: number): string {
  if (rounds === 0) return "not timed before the run ended";
  return `${rounds} round${rounds === 1 ? " is" : "s are"} too few`;
}

function stateOf(
  { floor }: Evidence,
  direction: Direction,
  passesRankTest: boolean,
  pEquivalent: number,
): Judgement["state"] {
  if (floor > FLOOR_MAX) return "advisory";
  if (passesRankTest) return direction === SLOWER ? "regressed" : "improved";
  return direction === NO_CHANGE && pEquivalent <= ALPHA ? "equivalent" : "inconclusive";
}

/** A regression is confirmed when new rounds show at least half of the floor and are surely above zero. */
function applyConfirmation(judgement: Judgement, { confirmRounds, floor }: Evidence): Judgement {
  if (judgement.state !== "regressed" || judgement.isClear) return judgement;
  if (confirmRounds.length < CONFIRM_ROUNDS) {
    return {
      ...judgement,
      state: "inconclusive",
      note: "slower, not confirmed",
      awaitsConfirmation: true,
    };
  }
  const estimate = trimmedEstimate(confirmRounds);
  const low = confirmLow(estimate);
  const isConfirmed = low > 0 && estimate.mean >= Math.log1p(floor) / 2;
  // The estimate of the confirmation is reported, because the first estimate is biased upwards.
  if (isConfirmed) return { ...judgement, estimate, interval: intervalOf(estimate) };
  return { ...judgement, state: "inconclusive", note: "slower at first, but not on a rerun" };
}

/** One-sided 95 % lower bound. */
export function confirmLow({ mean, standardError, count }: MeanEstimate): number {
  return mean - studentTQuantile(0.95, count - 1) * standardError;
}

/** The smallest relative change that is found with 80 % power; null before the first look. */
export function detectable(estimate: MeanEstimate | null, floor: number): number | null {
  if (estimate === null) return null;
  return Math.expm1(detectableMean(estimate, Math.log1p(floor), { alpha: 0.05, power: 0.8 }));
}

function initialJudgement({ rounds, floor }: Evidence): Judgement {
  return {
    state: floor > FLOOR_MAX ? "advisory" : "inconclusive",
    note: tooFewRoundsNote(rounds.length),
    look: 0,
    estimate: null,
    interval: null,
    pRegressed: null,
    pImproved: null,
    pEquivalent: null,
    hodgesLehmann: null,
    signFlip: null,
    isOpen: true,
    awaitsConfirmation: false,
  };
}
