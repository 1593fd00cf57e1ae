/**
 * Decides what is timed. Timed trials run one at a time after a warm-up. Only they give a speed-up to show.
 * All others run side by side, without a warm-up.
 */
import { MACHINE_TIMES } from "../simulator/metrics/common.js";
import type { Scenario } from "../simulator/scenario/scenario.js";

/** A run is timed if it asks for both backends, compares them on the kernels, or names a wall time as a measure. */
export function isTimed(scenario: Scenario): boolean {
  const { answer = [], goals = [], settings } = scenario;
  if (scenario.isTimed !== undefined) return scenario.isTimed;
  if (settings?.backend === "both") return true;
  if (timesKernels(scenario) && canCompareBackends(scenario)) return true;
  const measures = [...answer, ...goals.map(({ measure }) => measure)];
  return measures.some((name) => MACHINE_TIMES.includes(name));
}

/** For a command that prints the run. It shows the parts of a round wherever a model times them, even on one backend. */
export function timedIfShown(scenario: Scenario): Scenario {
  return timesKernels(scenario) ? { ...scenario, isTimed: true } : scenario;
}

/**
 * The combinations of a sweep or search are timed all or none, because they would disturb each other.
 * @param areRankedByTime whether the command compares their times, whatever each of them asks for
 */
export function areTimed(scenarios: readonly Scenario[], areRankedByTime: boolean): boolean {
  return areRankedByTime || scenarios.some(isTimed);
}

/** A single pair of trials has no confidence interval. */
export function canCompareBackends({ backends, trials }: Scenario): boolean {
  return backends.length > 1 && trials > 1;
}

export function timesKernels({ protocol }: Scenario): boolean {
  return protocol.measures?.timesKernels === true;
}
