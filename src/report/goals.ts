/** Formats goals and their outcomes, consistently for the terminal and the page. */
import type { Measure } from "../simulator/metrics/common.js";
import type { GoalResult } from "../simulator/metrics/goals.js";
import { escape } from "./escape.js";
import { readingText, type Fact } from "./facts.js";
import { plural } from "./format.js";
import { meanWords, unitText } from "./measure-words.js";

/** A goal in the form that a record stores. */
export interface Goal
  extends
    Omit<GoalResult, "of" | "comparison" | "limit">,
    Partial<Pick<GoalResult, "of" | "limit">> {
  /** With several runs, the one that is judged: "fanout 11". */
  readonly at?: string;
}

const SIGNS = { met: "✓", missed: "✕", undecided: "?" } as const;

/** "7.9 s", or why there is no value. */
function valueOf({ value, ci95, unit }: Goal): string {
  if (value === null) return "no value";
  return meanWords({ unit: unit as Measure["unit"] }, { mean: value, ci95: [...ci95] })[0];
}

/** The fact that shows a goal. Goals of other runs may have the same text. */
export function factOfGoal({ text, state, value }: Goal, facts: readonly Fact[]): Fact | undefined {
  const isSame = (other: Fact["value"]): boolean =>
    value === null ||
    (typeof other === "number" && Math.abs(other - value) <= 1e-9 * Math.abs(value));
  return facts.find((fact) => fact.goal === text && fact.verdict === state && isSame(fact.value));
}

/**
 * "✓ allKnow <= 20 s: met, 17.5 s".
 * @param fact the goal's tile, whose formatted value is used if given
 */
export function goalText(goal: Goal, fact?: Fact): string {
  const { state, text, trials, trialsMissed, at = "" } = goal;
  const place = at === "" ? "" : ` (${at})`;
  const missesNote =
    state === "met" && trialsMissed > 0 ? `; ${trialsMissed} of ${trials} trials miss it` : "";
  const advice = state === "undecided" ? `; ${whyUndecided(goal)}` : "";
  const value = fact === undefined ? valueOf(goal) + rangeOf(goal) : readingText(fact.unit, fact);
  return `${SIGNS[state]} ${text}${place}: ${state}${goal.nodeDied ? " because a node died" : ""}, ${value}${missesNote}${advice}`;
}

/** What would decide a goal, or why nothing can. */
export function whyUndecided({
  unsure,
  lowerBound,
  cutShort,
  trialsNeeded,
  value,
  limit,
}: Goal): string {
  if (unsure === true) return "the model cannot determine this";
  if (lowerBound === true) return "the value is only a lower bound";
  if (cutShort === true) return "a higher --max-rounds would decide it";
  if (trialsNeeded !== undefined) return `about ${plural(trialsNeeded, "trial")} would decide it`;
  return value === limit ? "the value is exactly at the limit" : "more trials would decide it";
}

/** Follows the value: " (cut short)", the interval that leaves a goal undecided (" (16.2 s to 20.4 s)"), or "". */
function rangeOf({ state, of = "mean", cutShort, ci95: [low, high], unit }: Goal): string {
  if (cutShort === true) return " (cut short)";
  if (state !== "undecided" || low === null || high === null) return "";
  if (of !== "mean" || low === high) return "";
  return ` (${[low, high].map((end) => unitText({ unit: unit as Measure["unit"] }, end)).join(" to ")})`;
}

/** The goals as HTML list items: the page's counterpart of goalText. */
export function goalItems(goals: readonly Goal[]): string {
  return goals
    .map((goal) => {
      const { state, text, trials, trialsMissed, at = "" } = goal;
      const place = at === "" ? "" : ` <span class="at">${escape(at)}</span>`;
      const missesNote =
        state === "met" && trialsMissed > 0
          ? ` <span>${trialsMissed} of ${trials} trials miss it</span>`
          : "";
      const advice = goal.trialsNeeded === undefined ? "" : ` <span>${whyUndecided(goal)}</span>`;
      const death = goal.nodeDied ? " <span>a node died</span>" : "";
      return `<li class="${state}"><b aria-hidden="true">${SIGNS[state]}</b> <span>${escape(text)}${place}${missesNote}${advice}${death}</span> <em>${escape(valueOf(goal) + rangeOf(goal))}<span${state === "undecided" ? "" : ' class="unseen"'}>, ${state}</span></em></li>`;
    })
    .join("");
}
