/**
 * Chooses what the headline says about one run. Unreached nodes and trials cut short by the round limit take priority.
 * Three tests ask whether that limit did harm: `isTooShort` for one missing value, `isCutShort` for one measure, and
 * `isCut` for the whole run.
 */
import { formatDuration } from "../../../../shared/units.js";
import { labelOf } from "../../../measure-words.js";
import {
  absenceOf,
  lacks,
  meanOf,
  missingPhrase,
  phraseOf,
  someTrials,
  textOf,
  unfinishedText,
  valueOf,
  type Measured,
} from "../values.js";
import { stopsHoldingText } from "../questions/holding.js";
import { hoursOf, isCutShort, RESIDUE_SHOWN, residueOf, unseenRate } from "./run-facts.js";

const CUT_SHORT = ", but the round limit cut the trials short";

export const LATE = "the trials end before a fault begins";

/** Whether a missing value might appear with a higher round limit. */
export function isTooShort(run: Measured, name: string): boolean {
  return lacks(run, name) && isLimitTooLow(run);
}

/** `tryMaxRounds` is the higher round limit to suggest. It is undefined if the limit was high enough. */
function isLimitTooLow(run: Measured): boolean {
  return run.limit?.tryMaxRounds !== undefined;
}

/**
 * Whether stating only the main measure would hide the residue, the share of nodes that were not reached. A
 * statement such as "99 % know after 9 rounds" gives the coverage, so it hides nothing.
 */
export function hidesResidue(run: Measured, names: readonly string[]): boolean {
  const [main = ""] = names;
  const statesCoverage = main.startsWith("timeTo") ? !lacks(run, main) : main === "coverage";
  const residue = residueOf(run);
  return !statesCoverage && residue > 0 && (names.includes("residue") || residue >= RESIDUE_SHOWN);
}

/** Why some or all trials lack a measure: "not all nodes learn of a crash within 1 min". */
export function lackText(run: Measured, name: string): string {
  const inSomeTrials = someTrials(run, name);
  if (isTooShort(run, name)) {
    const label = labelOf(textOf(run.record, name));
    return `${inSomeTrials ? "some trials are" : "the round limit is"} too short to measure the ${label}`;
  }
  if (inSomeTrials === "") return phraseOf(run, name, true);
  if (!lacks(run, name) || run.record.status === "partial")
    return `${inSomeTrials}, ${phraseOf(run, name, true)}`;
  const trialsWithValue = valueOf(run, name)!.count;
  const all = run.trials.length;
  return `in ${all - trialsWithValue} of ${all} trials, ${missingPhrase(run, textOf(run.record, name))}`;
}

/** Whether something that the run needed did not happen, although the trials were long enough. */
function isFailure(run: Measured, name: string): boolean {
  // A measure with an `otherwise` text is about something that a trial may or may not need.
  const isNeeded = textOf(run.record, name).otherwise !== undefined;
  return isNeeded && lacks(run, name) && !isTooShort(run, name);
}

/**
 * The headline for one run: "99 % know after 13.5 rounds". It states the main measure, unless another has worse news.
 * @param names the measures, the main one first
 */
export function statementOf(run: Measured, names: readonly string[]): string {
  const [main] = names;
  if (main === undefined) return "the table shows the measures";
  if (isTooShort(run, main)) return lackText(run, main);
  // If the main measure is a user's condition that was reached and kept holding, state it and append any caveat.
  const isReachedCondition = textOf(run.record, main).condition !== undefined && !lacks(run, main);
  if (isReachedCondition && stopsHoldingText(run, main) === "" && meanOf(run, main) !== null)
    return phraseOf(run, main, true) + exceptionOf([run], names);
  // Otherwise choose the measure to state, `name`. The priority is:
  // 1. a main measure without a value, if its reason ("No new leader is elected") says more than the residue would
  // 2. a residue that the main measure would hide
  // 3. a measure that failed: a failed failover matters more than the detection time
  // 4. the main measure
  const absenceReason = meanOf(run, main) === null ? absenceOf(run, main) : undefined;
  const mainExplainsItself =
    absenceReason === "interrupted" ||
    (absenceReason !== undefined && lacks(run, main) && !main.startsWith("timeTo"));
  const failed = names.find((each) => meanOf(run, each) === null && isFailure(run, each));
  const mostPressing = (): string => (hidesResidue(run, names) ? "residue" : (failed ?? main));
  const name = mainExplainsItself ? main : mostPressing();
  // Word that measure: why trials lack it, or else its value with at most one caveat.
  if (meanOf(run, name) === null || someTrials(run, name) !== "") return lackText(run, name);
  const phrase = valuePhrase(run, name);
  if (stopsHoldingText(run, name) !== "") return phrase + stopsHoldingText(run, name);
  if (!isCut(run, names)) return phrase;
  return name === "residue" ? `${phrase} after ${run.limit!.end}` : phrase + CUT_SHORT;
}

/** Phrases a value for the headline. If no events occurred, gives the time observed rather than claiming a rate of 0. */
export function valuePhrase(run: Measured, name: string): string {
  const { none } = textOf(run.record, name);
  return none !== undefined && unseenRate(run, name) !== undefined
    ? `the trials cover ${formatDuration(hoursOf(run) * 3_600_000)} ${none}`
    : phraseOf(run, name, true);
}

/** Whether the round limit ended trials too early for one of these measures, or before a scheduled fault. */
export function isCut(run: Measured, names: readonly string[]): boolean {
  // In an `endless` scenario every trial ends at the round limit, so reaching it is no problem in itself.
  if (run.record.scenario.endless !== true) return run.limit !== undefined;
  const isAffected = run.isLate === true || names.some((name) => isCutShort(run, name));
  return isAffected && isLimitTooLow(run);
}

/**
 * The most important caveat to a claim, such as ", but 5 % of the nodes are not reached", or "".
 * @param runs the run that the claim is about, followed by the runs it is compared with
 * @param names the measures, starting with the one in the claim
 */
export function exceptionOf(runs: readonly Measured[], names: readonly string[]): string {
  if (runs.some((run) => isCut(run, names))) return CUT_SHORT;
  if (runs[0]!.isLate === true) return `, but ${LATE}`;
  const [stopsHolding] = runs.flatMap((run) => stopsHoldingText(run, names[0] ?? "", false) || []);
  if (stopsHolding !== undefined) return stopsHolding;
  // Last, what the claim leaves out: unreached nodes, or else unfinished work.
  const isResidueHidden = names[0] !== "residue" && hidesResidue(runs[0]!, names);
  const caveat = isResidueHidden
    ? phraseOf(runs[0]!, "residue")
    : unfinishedText(runs[0]!, names[0] ?? "");
  return caveat === undefined ? "" : `, but ${caveat}`;
}
