/** Maps the states of goals to the exit code. */
import type { GoalRecord } from "../../records/run/record.js";
import { worstState } from "../../simulator/metrics/goals.js";
import { EXIT } from "./exit.js";

/** 1 when a goal is missed; 3 when one is undecided and --strict is set. */
export function goalExit(goals: readonly GoalRecord[], isStrict: boolean): number {
  const state = worstState(goals);
  if (state === "missed") return EXIT.failed;
  return state === "undecided" && isStrict ? EXIT.undecided : EXIT.fine;
}
