/** Removes from a trial's record the measures that are known to be wrong, and the series that would show them. */
import { ALL_MEASURES } from "../protocols/limitations.js";
import { largeUnderLoss } from "../protocols/shared/large-messages.js";
import type { TrialRecord } from "../records/run/record.js";
import { highestRatio } from "../simulator/engine/environment/lossy.js";
import type { TrialResult } from "../simulator/engine/trial-run.js";
import { BLIND_TO_CHURN, blindToChurn } from "../simulator/metrics/churn-blind.js";
import { isReadFromCoverage, withheldNames } from "../simulator/metrics/withheld.js";
import { limitationOf } from "../simulator/scenario/domain.js";
import type { Scenario } from "../simulator/scenario/scenario.js";

const UNKNOWN_MEMORY = {
  measures: ["filterBytesPerNode"],
  why: "the filters take too little memory to measure it, held their ids too briefly, were allocated before create, or lie in a package's WebAssembly memory; more nodes may help",
};

/** @param trial its `unsure` has the doubts of a client workload */
export function withhold(scenario: Scenario, trial: TrialRecord, result: TrialResult): TrialRecord {
  const { lowerBounds = [], overflows, metrics, series, ...rest } = trial;
  const { network, protocol } = scenario;
  const highestLoss = highestRatio(network, "lossy");
  // One late message can delay all that follow from it, so a temporary loss counts as if it lasted.
  const lossRatio = result.hasLargeInBurst ? highestLoss : network.lossRatio;
  const blind = blindToChurn(scenario).filter((name) => name in metrics);
  const doubts = [
    trial.unsure,
    limitationOf(scenario, {
      measured: { ...metrics, rounds: trial.rounds },
      series: result.series.measures,
      lossRatio,
      highestLoss,
    }),
    blind.length > 0 && { measures: withheldNames(scenario, blind, []), why: BLIND_TO_CHURN },
    metrics["filterBytesPerNode"] === null && UNKNOWN_MEMORY,
  ].flatMap((each) => each || []);
  // A model names the measures that wait for its large messages. Any others, and those of programs, get a note.
  const large =
    !protocol.judgesLargeMessages && largeUnderLoss(result.largestUnderLoss ?? 0, lossRatio, []);
  if (large && !doubts.some(({ why }) => why.includes(large.why))) doubts.push(large);
  if (doubts.length === 0) return trial;

  const names = [...new Set(doubts.flatMap(({ measures }) => measures))];
  const isKept = (name: string): boolean => !names.includes(name);
  const keptBounds = lowerBounds.filter(isKept);
  const keptSeries = Object.entries(series.measures ?? {}).filter(([name]) => isKept(name));
  // An overflow says that the figures may be wrong, and its remedy would not bring back any that are withheld.
  const hasFigures = withheldNames(scenario, [ALL_MEASURES], []).some(isKept);
  return {
    ...rest,
    ...(overflows && hasFigures && { overflows }),
    unsure: { measures: names, why: doubts.map(({ why }) => why).join("; ") },
    ...(keptBounds.length > 0 && { lowerBounds: keptBounds }),
    metrics: Object.fromEntries(
      Object.entries(metrics).map(([name, value]) => [name, isKept(name) ? value : null]),
    ),
    series: {
      time: series.time,
      coverage: names.some(isReadFromCoverage) ? [] : series.coverage,
      messages: isKept("messages") ? series.messages : [],
      ...(keptSeries.length > 0 && { measures: Object.fromEntries(keptSeries) }),
    },
  };
}
