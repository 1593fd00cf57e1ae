/** Memoises values that depend only on a plan, so that each thread computes them once for all trials that share it. */
import type { TrialPlan } from "./plan.js";

/** @param compute a function whose extra arguments must be the same for all trials of a plan */
export function perPlan<Rest extends unknown[], Value>(
  compute: (plan: TrialPlan, ...rest: Rest) => Value,
): (plan: TrialPlan, ...rest: Rest) => Value {
  const values = new WeakMap<TrialPlan, Value>();
  return (plan, ...rest) => {
    if (!values.has(plan)) values.set(plan, compute(plan, ...rest));
    return values.get(plan)!;
  };
}
