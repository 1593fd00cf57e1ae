/**
 * Ready-made measures that a user's model selects with `measuredAs`, such as "estimate" or "election". They have the
 * names and definitions of the built-in models, so that both can be compared.
 *
 * Generated code (src/simulator/compile/lower/measuring.ts) fills the `cells`, which are counters over all nodes.
 * `derive` turns them into one sample of each series, and `summary` turns the series into the trial's results. The
 * first cell is always `covered`, from which the engine computes coverage. The measures differ in what it counts.
 */
import type { Measures, Series } from "../protocol.js";
import type { Answers } from "../measure-text.js";
import { ESTIMATE_REACHED } from "./answers.js";
import { areaOf, stepsBetween } from "./leads.js";
import { Counters } from "./counters.js";
import { finiteOrNull, lastOf, measure, sums } from "./measure.js";

/** Coverage alone. The engine computes it, so nothing is derived here. */
export const COVERAGE_MEASURES: Measures = {
  cells: sums(["covered"]),
  derive: () => ({}),
  summary: () => ({}),
};

/** The nodes whose estimate is within the tolerance, the number of estimates, and their squared relative errors. */
const estimateCounters = new Counters({ names: ["covered", "estimates", "errorSquares"] });

export const ESTIMATE_MEASURES: Measures = {
  reached: ESTIMATE_REACHED,
  named: {
    errorRelativeRms: measure("share", "RMS error of the final estimates", "lower", {
      label: "estimation error",
      says: "estimates are off by #",
      hasCurve: true,
    }),
  },
  cells: estimateCounters.cells,
  derive(cells) {
    const at = estimateCounters.read(cells);
    return { errorRelativeRms: Math.sqrt(at("errorSquares") / at("estimates")) };
  },
  summary: (series) => ({ errorRelativeRms: finiteOrNull(series.errorRelativeRms?.at(-1)) }),
};

/** The measures that a report shows first, without faults ("calm"), with crashes, and with pauses. */
export const ELECTION_ANSWERS: Answers = {
  calm: ["firstAgreement", "bytesPerNodeSecond"],
  crash: ["leaderlessMs", "newAgreement", "bytesPerNodeSecond"],
  pause: ["newAgreement", "leadersMax", "bytesPerNodeSecond"],
};

/**
 * In an election, `covered` counts all live nodes, and `followers` those that follow some leader. `leastLeader` and
 * `mostLeader` are the lowest and the highest id that a node follows, so they are equal if all follow the same one.
 */
const electionCounters = new Counters({
  names: ["covered", "followers", "leaders", "leastLeader", "mostLeader"],
  minima: ["leastLeader"],
  maxima: ["mostLeader"],
});

export const ELECTION_MEASURES: Measures = {
  named: {
    firstAgreement: measure("time", "from the start until all nodes follow one leader", "lower", {
      label: "time until all follow one leader",
      says: "all nodes follow one leader after #",
      never: "the nodes do not agree on a leader",
      from: "firstAgreementSteps",
    }),
    leaderlessMs: measure("ms", "from the loss of a leader until the next one, mean", "lower", {
      label: "time without a leader",
      says: "a new leader is elected after #",
      otherwise: "no leader is replaced",
      from: "leaderlessSteps",
    }),
    newAgreement: measure(
      "time",
      "from losing agreement until all nodes follow one leader again, mean",
      "lower",
      {
        label: "time until all follow one leader again",
        says: "all nodes follow one leader again after #",
        otherwise: "agreement on a leader is either never lost or never regained",
        from: "newAgreementSteps",
      },
    ),
    leadersMax: measure(
      "number",
      "peak number of simultaneous leaders after the first agreement",
      "lower",
      {
        label: "simultaneous leaders",
        says: "# simultaneous leaders",
        one: "# leader at a time",
      },
    ),
  },
  cells: electionCounters.cells,
  derive(cells) {
    const at = electionCounters.read(cells);
    const leaders = at("leaders");
    const allFollowOne =
      at("followers") === at("covered") && at("leastLeader") === at("mostLeader");
    return { leaders, isAgreed: Number(leaders === 1 && allFollowOne) };
  },
  // How much of the election is still open: 0 once agreed, otherwise 1 plus the number of missing or surplus leaders.
  // A trial of the default length goes on while this number falls.
  open: ({ leaders = 0, isAgreed }) => (isAgreed === 1 ? 0 : 1 + Math.abs(leaders - 1)),
  summary(series) {
    const { leaders = [], isAgreed = [] } = series;
    const agreedAt = isAgreed.indexOf(1);
    const neverAgreed = agreedAt < 0;
    return {
      firstAgreementSteps: neverAgreed ? null : stepsBetween(0, agreedAt, series),
      leaderlessSteps: meanGap(leaders, series),
      newAgreementSteps: meanGap(isAgreed, series),
      leadersMax: neverAgreed
        ? null
        : leaders.slice(agreedAt).reduce((most, count) => Math.max(most, count)),
    };
  },
};

/**
 * The mean length in steps of the gaps in which a series is 0, after its first positive value. Returns null if there is
 * no gap, or if the series ends in one.
 * For example, [0, 1, 0, 0, 1, 0, 1] has two gaps, with a mean length of 1.5.
 * @param series all series of the trial, from which `areaOf` learns when within its step each change happened
 */
export function meanGap(values: readonly number[], series: Series = {}): number | null {
  const firstPositive = values.findIndex((value) => value > 0);
  const later = values.slice(firstPositive);
  const gapCount = later.filter((value, step) => value === 0 && later[step - 1]! > 0).length;
  if (gapCount === 0 || lastOf(later) === 0) return null;
  const inGap = values.map((value, step) => Number(step > firstPositive && value === 0));
  const stepsInGaps = areaOf(inGap, series);
  return stepsInGaps / gapCount;
}
