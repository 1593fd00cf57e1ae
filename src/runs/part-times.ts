/** Splits the time of each round of a trial into its five parts, for the record. */
import { TIMED_KERNELS } from "../protocols/shared/fields.js";
import type { PartTimes } from "../records/round-parts.js";
import type { TrialRecord } from "../records/run/record.js";
import { spoilsParts, waitedShareOf } from "../shared/busy.js";
import { sum } from "../shared/statistics/sum.js";
import type { TrialTimes } from "../simulator/engine/stopwatch.js";

/** Nothing unless the model times its kernels. Each round has its times only if the run times its rounds. */
export function partTimesOf(
  trial: TrialTimes & Pick<TrialRecord, "kernelMs">,
): Pick<TrialRecord, "kernelMs" | "partMsByRound"> {
  const { roundMs = [], kernelMs, kernelMsByRound, clock } = trial;
  if (kernelMs === undefined || spoilsParts({ waitedShare: waitedShareOf(trial), clock }))
    return {};
  if (kernelMsByRound === undefined) return { kernelMs };
  // Kernel times assume the trial's mean number of threads. In a round that had more, they may exceed its wall time.
  const fitted = kernelMsByRound.map((times, round) =>
    sum(times) <= roundMs[round]! ? times : times.map((ms) => (ms * roundMs[round]!) / sum(times)),
  );
  // Further digits would only make the record larger.
  const stored = (ms: number): number => Number(Math.max(0, ms).toPrecision(4));
  const kernels = TIMED_KERNELS.map((name, kernel) => [
    name,
    fitted.map((times) => stored(times[kernel]!)),
  ]);
  const model = fitted.map((times, round) => stored(roundMs[round]! - sum(times)));
  return { kernelMs, partMsByRound: { ...Object.fromEntries(kernels), model } as PartTimes };
}
