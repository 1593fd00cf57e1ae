/** Formats goals and their outcomes, consistently for the terminal and the page. */
import type { Measure } from "../simulator/metrics/common.js";
import type { GoalResult } from "../simulator/metrics/goals.js";
import { whyNoRate } from "../simulator/metrics/totals.js";
import { escape } from "./escape.js";
import { readingText, type Fact } from "./facts.js";
import { plural } from "./format.js";
import { meanWords, NOT_MODELLED, unitText } from "./measure-words.js";

/**
 * A goal and its outcome, in the form that a record stores. The main fields, which come from `GoalResult`, are:
 * - `text`: the goal as the user wrote it, such as "allKnow <= 20 s". Its `limit` is the 20 s.
 * - `of`: the statistic over the trials, such as "mean" or "p90". Its `value` is compared with the limit.
 * - `ci95`: the confidence interval of the mean.
 * - `state`: "met", "missed" or "undecided".
 * - `trialsMissed`: how many single trials miss the goal. Some may, even if the statistic meets it.
 */
export interface Goal
  extends
    Omit<GoalResult, "of" | "comparison" | "limit">,
    Partial<Pick<GoalResult, "of" | "limit">> {
  /** In a report of several runs, the label of the run that is judged: "fanout 11". */
  readonly at?: string;
}

const SIGNS = { met: "✓", missed: "✕", undecided: "?" } as const;

/** "7.9 s", or why there is no value. */
function valueOf({ value, ci95, unit, unsure }: Goal): string {
  if (value === null) return unsure ? NOT_MODELLED : "no value";
  const [valueText] = meanWords(
    { unit: unit as Measure["unit"] },
    { mean: value, ci95: [...ci95] },
  );
  return valueText;
}

/**
 * The fact (a key figure below the report's headline) that shows a goal. The value must match too, because goals of
 * other runs may have the same text.
 */
export function factOfGoal({ text, state, value }: Goal, facts: readonly Fact[]): Fact | undefined {
  const matchesValue = (other: Fact["value"]): boolean =>
    value === null ||
    (typeof other === "number" && Math.abs(other - value) <= 1e-9 * Math.abs(value));
  return facts.find(
    (fact) => fact.goal === text && fact.verdict === state && matchesValue(fact.value),
  );
}

/**
 * "✓ allKnow <= 20 s: met, 17.5 s".
 * @param fact the fact that shows the goal, whose formatted value is used if given
 */
export function goalText(goal: Goal, fact?: Fact): string {
  const { state, text, trials, trialsMissed, at = "" } = goal;
  const runLabel = at === "" ? "" : ` (${at})`;
  const missesNote =
    state === "met" && trialsMissed > 0 ? `; ${trialsMissed} of ${trials} trials miss it` : "";
  const advice = state === "undecided" ? `; ${whyUndecided(goal)}` : "";
  const value =
    whyWithoutValue(goal) ??
    (fact === undefined ? valueOf(goal) + remarkOnValue(goal) : readingText(fact.unit, fact));
  const death = goal.nodeDied ? " because a node died" : "";
  return `${SIGNS[state]} ${text}${runLabel}: ${state}${death}, ${value}${missesNote}${advice}`;
}

function whyWithoutValue({ value, measure, unsure }: Goal): string | undefined {
  return value === null && !unsure ? whyNoRate(measure) : undefined;
}

/** What would decide a goal, or why nothing can. */
export function whyUndecided({
  unsure,
  lowerBound,
  upperBound,
  cutShort,
  trialsNeeded,
  value,
  limit,
}: Goal): string {
  if (unsure === true) return "the model cannot determine this";
  if (lowerBound === true) return "the value is only a lower bound";
  if (upperBound === true) return "the value is only an upper bound";
  if (cutShort === true) return "a higher --max-rounds would decide it";
  if (trialsNeeded !== undefined) return `about ${plural(trialsNeeded, "trial")} would decide it`;
  return value === limit ? "the value is exactly at the limit" : "more trials would decide it";
}

/**
 * The remark after a value: " (cut short)" if the round limit ended trials early, or " (16.2 s to 20.4 s)" if this
 * interval leaves the goal undecided. Otherwise empty.
 */
function remarkOnValue({ state, of = "mean", cutShort, ci95: [low, high], unit }: Goal): string {
  if (cutShort === true) return " (cut short)";
  if (state !== "undecided" || low === null || high === null) return "";
  if (of !== "mean" || low === high) return "";
  const measure = { unit: unit as Measure["unit"] };
  return ` (${unitText(measure, low)} to ${unitText(measure, high)})`;
}

/** The goals as HTML list items: the page's counterpart of goalText. */
export function goalItems(goals: readonly Goal[]): string {
  return goals.map(goalItem).join("");
}

function goalItem(goal: Goal): string {
  const { state, text, trials, trialsMissed, at = "" } = goal;
  const words = [escape(text)];
  if (at !== "") words.push(`<span class="at">${escape(at)}</span>`);
  if (state === "met" && trialsMissed > 0)
    words.push(`<span>${trialsMissed} of ${trials} trials miss it</span>`);
  if (goal.trialsNeeded !== undefined) words.push(`<span>${whyUndecided(goal)}</span>`);
  if (whyWithoutValue(goal)) words.push(`<span>${whyWithoutValue(goal)}</span>`);
  if (goal.nodeDied) words.push("<span>a node died</span>");

  const sign = `<b aria-hidden="true">${SIGNS[state]}</b>`;
  // The sign is enough to show "met" and "missed", so the class "unseen" leaves these words to screen readers.
  const stateClass = state === "undecided" ? "" : ' class="unseen"';
  const value = escape(valueOf(goal) + remarkOnValue(goal));
  const outcome = `<em>${value}<span${stateClass}>, ${state}</span></em>`;
  return `<li class="${state}">${sign} <span>${words.join(" ")}</span> ${outcome}</li>`;
}
