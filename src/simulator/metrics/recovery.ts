/**
 * Under a fault, each level of coverage is measured like a condition (conditions.ts). timeTo99 stays the time at which
 * the level is first reached, and a trial also stores timeTo99Lasting and timeTo99AfterFault. Nodes that are down but
 * will return count towards coverage.
 */
import type { MeasureText } from "../../protocols/measure-text.js";
import { conditionNames } from "../../shared/condition-names.js";
import { COMMON, spreadMeasures, type MeasuredRun } from "./common.js";
import { hasFaults, settlingTimes } from "./conditions.js";
import type { Metrics, TrialCounts } from "./counts.js";
import { COVERAGE_PERCENTS, isCovered, timeToMeasure } from "./coverage.js";

/** The run's times to a level of coverage, with that level in percent. Without a fault there are none to follow up. */
export function coverageLevels(run: MeasuredRun): [name: string, percent: number][] {
  if (!hasFaults(run)) return [];
  const { named = {}, coverageTimes = {} } = run.protocol.measures ?? {};
  const isMeasured = (name: string): boolean =>
    !(name in named) && COMMON.find((each) => each.name === name)!.absence?.(run) === undefined;
  const common = COVERAGE_PERCENTS.map((each): [string, number] => [timeToMeasure(each), each]);
  return [...Object.entries(coverageTimes), ...common.filter(([name]) => isMeasured(name))];
}

/** "timeTo99" for timeTo99Lasting and timeTo99AfterFault. Other names stay as they are. */
export function firstTimeOf(name: string): string {
  return name.replace(/^(timeTo\w+)(Lasting|AfterFault)$/, "$1");
}

export function recoveryTexts(run: MeasuredRun): Record<string, MeasureText> {
  const { named = {}, reached } = run.protocol.measures ?? {};
  const texts: Record<string, MeasureText> = {};
  for (const [name] of coverageLevels(run)) {
    const first = named[name] ?? spreadMeasures(reached).find((each) => each.name === name)!;
    Object.assign(texts, textsUnderFault(name, first));
  }
  return texts;
}

/** The two times that a fault adds to a time to coverage. */
export function textsUnderFault(name: string, first: MeasureText): Record<string, MeasureText> {
  const { lasting, afterFault } = conditionNames(name);
  const time = { unit: "time", better: "lower" } as const;
  return {
    [lasting]: {
      ...time,
      meaning: `${first.meaning} for good`,
      label: `${first.label} for good`,
      says: first.says!,
      never: first.never!,
    },
    [afterFault]: {
      ...time,
      meaning: `from the end of a fault ${first.meaning}, maximum over all faults`,
      label: `${first.label} after a fault`,
      says: `once a fault is over, ${first.says}`,
      never: "the trials show no recovery",
    },
  };
}

/** @param startUpMs the start-up time of the model, from whose end the times to coverage count */
export function recoveryMetrics(run: MeasuredRun, counts: TrialCounts, startUpMs: number): Metrics {
  const levels = coverageLevels(run);
  if (levels.length === 0) return {};
  const points = coveragePoints(counts);
  const time = points.map(({ at }) => at);
  const metrics: Metrics = {};
  for (const [name, percent] of levels) {
    const holds = points.map(({ informed, live }) => Number(isCovered(informed, live, percent)));
    const { lasting, afterFault } = settlingTimes(run, time, holds);
    const names = conditionNames(name);
    metrics[names.lasting] = lasting === null ? null : Math.max(0, lasting - startUpMs);
    metrics[names.afterFault] = afterFault;
  }
  return metrics;
}

/** The coverage at the start, after each step and, on an event clock, at each change within a step. */
function coveragePoints(counts: TrialCounts) {
  const { nodes, spread } = counts;
  const points = (spread === undefined ? [counts] : [counts, spread]).flatMap(
    ({ time, informed, live }) =>
      time.map((at, index) => ({ at, informed: informed[index]!, live: live?.[index] ?? nodes })),
  );
  // A step is measured just before its time, and the stable sort keeps it before a change at that time.
  return [{ at: 0, informed: 1, live: nodes }, ...points].sort((a, b) => a.at - b.at);
}
