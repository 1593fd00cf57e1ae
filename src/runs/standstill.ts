/** Finds the standstill of a model that declares `Measures.progress`. */
import { STANDSTILL } from "../shared/standstill.js";
import type { Series } from "../simulator/metrics/conditions.js";
import type { Metrics } from "../simulator/metrics/counts.js";
import { roundLength } from "../simulator/network/duration.js";
import { lawRounds, settlingRounds } from "../simulator/scenario/length.js";
import type { Scenario } from "../simulator/scenario/scenario.js";

/**
 * Work has stopped if some is left at the end, and either no node is up, or none has finished for longer than the
 * model's timers need.
 */
export function standstillMetrics(scenario: Scenario, { time, measures }: Series): Metrics {
  const name = scenario.protocol.measures?.progress;
  if (name === undefined) return {};
  const unfinished = measures[name]!;
  const atEnd = unfinished.at(-1)!;
  const roundTime = roundLength(scenario.clock);
  const lastProgress = time[unfinished.indexOf(atEnd)]!;
  const waitingSince = Math.max(lastProgress, lawRounds(scenario).from * roundTime);
  const isOverdue = time.at(-1)! - waitingSince > settlingRounds(scenario) * roundTime;
  return { [STANDSTILL]: Number(atEnd > 0 && (isOverdue || measures["live"]?.at(-1) === 0)) };
}
