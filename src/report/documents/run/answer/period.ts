/** Names the period beside an answer in seconds, because it explains most differences between presets. */
import { firstInWords } from "../../../../shared/words.js";
import { MACHINE_TIMES } from "../../../../simulator/metrics/common.js";
import { pacingPeriodMs } from "../../../../simulator/metrics/period.js";
import { answerNames, definitionOf, timeText, type Measured } from "../values.js";

/** "200 ms"; "" if the run's answer has no simulated time, or the period does not matter. */
function periodText(run: Measured): string {
  const names = [...answerNames(run), ...run.goals.map(({ measure }) => measure)];
  const isInSeconds = names.some(
    (name) => definitionOf(run.record, name).unit === "ms" && !MACHINE_TIMES.includes(name),
  );
  const periodMs = isInSeconds ? pacingPeriodMs(run.record) : undefined;
  return periodMs === undefined ? "" : timeText(run.record.scenario, periodMs);
}

/** @param nameOf names some of the runs */
export function periodNotes<T extends Measured>(
  runs: readonly T[],
  nameOf: (some: readonly T[]) => string,
): string[] {
  const byPeriod = Map.groupBy(runs, periodText);
  byPeriod.delete("");
  const periods = [...byPeriod].map(([period, some]) =>
    byPeriod.size === 1 ? period : `${period} with ${nameOf(some)}`,
  );
  return periods.length === 0 ? [] : [`The protocol's period is ${firstInWords(periods)}`];
}
