/** Goals as lines of the terminal, and what they mean for the exit code. */
import type { GoalRecord } from "../../records/run/record.js";
import { goalValueText, worstState } from "../../simulator/metrics/goals.js";
import { printable } from "../../report/escape.js";
import { EXIT } from "./exit.js";

const SIGNS = { met: "✓", missed: "✕", undecided: "?" } as const;

/** "✓ allKnow <= 20 s: 17.5 s (17.1 to 17.9)". */
export function goalLine(goal: GoalRecord): string {
  const { state, text, trials, trialsMissed } = goal;
  const single =
    state === "met" && trialsMissed > 0 ? `; ${trialsMissed} of ${trials} trials miss it` : "";
  const [low, high] = goal.ci95;
  const same = low !== null && low === high ? `, the same in all ${trials} trials` : "";
  const advice = state === "undecided" ? "; more trials would decide it" : "";
  return `${SIGNS[state]} ${printable(text)}: ${state}, ${goalValueText(goal)}${same}${single}${advice}`;
}

/** 1 when a goal is missed; 3 when one is undecided and that is not accepted. */
export function goalExit(goals: readonly GoalRecord[], isStrict: boolean): number {
  const state = worstState(goals);
  if (state === "missed") return EXIT.failed;
  return state === "undecided" && isStrict ? EXIT.undecided : EXIT.fine;
}
