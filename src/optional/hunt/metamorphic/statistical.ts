/**
 * Statistical metamorphic relations. Each makes a change that should hardly matter, and requires a "base" run and a
 * "changed" run of the protocol under test (the "subject") to have similar means. More trials are run if the first few
 * differ.
 */
import { meanInterval } from "../../../shared/statistics/interval.js";
import { answerOfRun } from "../../../simulator/metrics/answer.js";
import { measuresOf } from "../../../simulator/metrics/measures.js";
import { stepsPerRound } from "../../../simulator/engine/plan/plan.js";
import { EARLY_CRASH } from "./exact.js";
import {
  brokenBy,
  HELD,
  LATENCY_MS,
  NODES,
  REFUSED,
  type Finding,
  type Relation,
  type Run,
  type Settings,
  type Subject,
} from "./subject.js";

/** Two means agree if they differ by at most this share of the larger one. */
const RELATIVE_TOLERANCE = 0.1;
/** The trial counts to try in turn. A few trials can show that means agree, but only many can show that they differ. */
const TRIAL_COUNTS = [2, 8, 32] as const;
/** A difference must exceed the tolerance by this many standard errors, for a false alarm rate below 1 in 10,000. */
const STANDARD_ERRORS = 4;

/** The names of a run's main measures: its headline results (its "answer") and its traffic. */
export function mainNames({ scenario, trials }: Run): string[] {
  const names = new Set([...answerOfRun(scenario), "bytesPerNode"]);
  return [...names].filter((name) => name in trials[0]!.metrics);
}

/** The measure's value in each trial that has one. */
export function valuesOf({ trials }: Run, name: string): number[] {
  return trials.flatMap(({ metrics }) => metrics[name] ?? []);
}

function estimateMean(values: readonly number[]): { mean: number; standardError: number } {
  const { mean, stddev } = meanInterval(values);
  return { mean, standardError: (stddev ?? Infinity) / Math.sqrt(values.length) };
}

/** The resolution of a time measure. Even a tiny change can shift it by a whole tick or step. */
function resolutionOf({ scenario }: Run, name: string): number {
  const { kind, tickMs, periodTicks } = scenario.clock;
  const { unit, from: rawName = "" } = measuresOf(scenario).find((each) => each.name === name)!;
  if (kind === "round" || unit !== "ms") return 0;
  // A time is converted from a raw value whose name contains its unit: "firstDetectionSteps" or "decisionTicksP99".
  // A step is the interval at which a trial is sampled.
  const isCountedInSteps = rawName.includes("Steps");
  return isCountedInSteps ? (tickMs * periodTicks) / stepsPerRound(kind) : tickMs;
}

/**
 * Describes the first main measure that differs, either in its mean or in the number of trials that have a value.
 * @param standardErrors extra tolerance, in standard errors
 */
function differingMean(baseRun: Run, changedRun: Run, standardErrors: number): string | undefined {
  for (const name of mainNames(baseRun)) {
    const baseValues = valuesOf(baseRun, name);
    const changedValues = valuesOf(changedRun, name);
    // The standard error of a difference of two counts of n trials is at most sqrt(n / 2).
    const countNoise = standardErrors * Math.sqrt(baseRun.trials.length / 2);
    if (Math.abs(baseValues.length - changedValues.length) > countNoise)
      return `${changedValues.length} of ${changedRun.trials.length} trials have a ${name}, not ${baseValues.length}`;
    if (baseValues.length === 0 || changedValues.length === 0) continue;
    const baseEstimate = estimateMean(baseValues);
    const changedEstimate = estimateMean(changedValues);
    // A single value has an infinite error, and 0 × Infinity would be NaN.
    const noise =
      standardErrors === 0
        ? 0
        : standardErrors * Math.hypot(baseEstimate.standardError, changedEstimate.standardError);
    const tolerance =
      RELATIVE_TOLERANCE * Math.max(Math.abs(baseEstimate.mean), Math.abs(changedEstimate.mean));
    const allowedGap = tolerance + resolutionOf(baseRun, name) + noise;
    if (Math.abs(baseEstimate.mean - changedEstimate.mean) > allowedGap)
      return `the mean ${name} is ${Number(changedEstimate.mean.toPrecision(3))}, not ${Number(baseEstimate.mean.toPrecision(3))}`;
  }
  return undefined;
}

/**
 * Runs each of the `bases` settings with and without `change`, and compares the means of their main measures.
 * @returns REFUSED if the protocol accepts none of these settings
 */
export async function sameMeans(
  subject: Subject,
  bases: readonly Settings[],
  change: Settings,
): Promise<Finding> {
  let finding = REFUSED;
  for (const settings of bases) {
    for (const trials of TRIAL_COUNTS) {
      const base = await subject.run({ ...settings, trials });
      const changed = base && (await subject.runLike(base, change));
      const isRefused = base === undefined || changed === undefined;
      if (isRefused) break;
      finding = HELD;
      // Only the largest trial count can break the relation, and it allows for noise.
      const isLargestCount = trials === TRIAL_COUNTS.at(-1);
      const difference = differingMean(base, changed, isLargestCount ? STANDARD_ERRORS : 0);
      if (difference === undefined) break; // The means agree, so no more trials are needed.
      if (isLargestCount) return brokenBy(changed, difference);
    }
  }
  return finding;
}

const JITTER_MS = 2;

export const slightJitter: Relation = {
  claim: "slight jitter changes measures only slightly",
  // A round clock has no latency.
  appliesTo: (_, clock) => clock === "event",
  test(subject) {
    const clock = { tickMs: 1 };
    const network = {
      latency: "uniform",
      latencyMs: undefined,
      latencyMsMin: LATENCY_MS - JITTER_MS,
      latencyMsMax: LATENCY_MS + JITTER_MS,
    } as const;
    const bases = [{ clock }, { clock, environment: EARLY_CRASH }];
    return sameMeans(subject, bases, { network });
  },
};

/** A failure detector tracks only a sample of the nodes. Its parameter `subjects` is the size of that sample. */
export const fewTracked: Relation = {
  claim: "tracking a few nodes gives the same results as tracking all",
  appliesTo: ({ parameters }) => "subjects" in parameters,
  test(subject) {
    const sampleSizeRange = subject.protocol.parameters["subjects"]!;
    const bases = [{ network: { lossRatio: 0.1 } }, { environment: EARLY_CRASH }];
    return sameMeans(subject, bases, {
      parameters: { subjects: Math.max(sampleSizeRange.min, NODES / 4) },
    });
  },
};
