/** `--dry-run`: how many trials a run has, the memory of the largest one, and about how long all of them take. */
import { plural } from "../../report/format.js";
import { runSideBySide } from "../../runs/side-by-side.js";
import { trialBytes } from "../../runs/threads.js";
import { formatBytes, formatCount, formatDuration } from "../../shared/units.js";
import { withLength } from "../../simulator/scenario/length.js";
import type { Scenario } from "../../simulator/scenario/scenario.js";
import { mean, sum } from "../../shared/statistics/sum.js";

/** The number of scenarios that are timed for the forecast ("samples"), spread from the smallest to the largest. */
const SAMPLES = 5;
/** The time limit for all samples together. */
const BUDGET_MS = 20_000;
/**
 * A "part" is a trial that is cut short after its first rounds. Each part has GROWTH times the rounds of the previous
 * one, until a part takes PART_MS.
 */
const PART_MS = 1000;
const GROWTH = 3;

interface SizedScenario {
  readonly scenario: Scenario;
  /** The memory of one trial, which serves as the scenario's size. */
  readonly bytes: number;
}

/**
 * @param tasks the planned runs, each with its scenario
 * @param slots the number of trials that run at the same time
 */
export async function forecast(
  tasks: readonly { readonly scenario: Scenario }[],
  slots: number,
): Promise<string> {
  const sized = tasks
    .map(({ scenario }) => ({ scenario, bytes: trialBytes(scenario) }))
    .sort((a, b) => a.bytes - b.bytes);
  const trials = sum(sized, ({ scenario }) => scenario.trials);
  const largest = sized.at(-1)!;
  const lines = [
    `${plural(sized.length, "run")}, ${plural(trials, "trial")} in total`,
    `memory: up to ${formatBytes(largest.bytes)} per trial; this machine can run ${formatCount(slots)} at a time`,
    await timeLine(sized, slots),
  ];
  const mayAddTrials = tasks.some(({ scenario }) => scenario.spareMs !== undefined);
  if (mayAddTrials) lines.push("without --trials, a run may spend up to a second on extra trials");
  return lines.join("\n");
}

/** Times a few samples, and words the estimate for all trials. */
async function timeLine(sized: readonly SizedScenario[], slots: number): Promise<string> {
  const wanted = pickSamples(sized);
  const samples = await timeSamples(wanted);
  if (samples.length === 0) return `time: a trial takes more than ${formatDuration(BUDGET_MS)}`;
  const sampledMs = sum(samples, ({ partMs }) => partMs);
  const totalMs = sum(sized, (each) => each.scenario.trials * estimateTrialMs(each, samples));
  const hasAllSamples = samples.length === wanted.length;
  const isAnyCutShort = samples.some(({ trialMs, partMs }) => partMs < trialMs);
  const estimate = `${hasAllSamples ? "about" : "more than"} ${formatDuration(totalMs / slots)}`;
  const basis = `${isAnyCutShort ? "the first rounds of " : ""}${plural(samples.length, "trial")}`;
  return `time: ${estimate} on this machine, estimated from ${basis} that took ${formatDuration(sampledMs)}`;
}

/** The smallest, the largest, and some between. */
function pickSamples(sized: readonly SizedScenario[]): readonly SizedScenario[] {
  const last = sized.length - 1;
  const indexes = Array.from({ length: SAMPLES }, (_, at) =>
    Math.round((at * last) / (SAMPLES - 1)),
  );
  return [...new Set(indexes)].map((index) => sized[index]!);
}

interface Sample {
  readonly bytes: number;
  /** The time of a whole trial, extrapolated from the part that was run. */
  readonly trialMs: number;
  /** The real time of the part that was run. */
  readonly partMs: number;
}

/** Times the samples, smallest first, until the budget is used up. */
async function timeSamples(sized: readonly SizedScenario[]): Promise<readonly Sample[]> {
  const signal = AbortSignal.timeout(BUDGET_MS);
  const samples: Sample[] = [];
  for (const { scenario, bytes } of sized) {
    const last = (await timeGrowingParts(scenario, signal)).at(-1);
    if (last !== undefined) {
      samples.push({
        bytes,
        trialMs: last.ms * (scenario.stop.maxRounds / last.rounds),
        partMs: last.ms,
      });
    }
    if (signal.aborted) break;
  }
  return samples;
}

interface Part {
  readonly rounds: number;
  readonly ms: number;
}

/**
 * Times ever longer parts of one scenario. It runs at least two, because the first also starts the threads.
 *
 * An `endless` protocol never finishes by itself, so its trials always last `maxRounds`. Only such trials can be cut
 * short and extrapolated. For any other protocol, each part is a whole trial.
 */
async function timeGrowingParts(scenario: Scenario, signal: AbortSignal): Promise<Part[]> {
  const { stop, protocol, workers } = scenario;
  const parts: Part[] = [];
  let startedAt = performance.now();
  // The next part to run, or undefined once the last one was a whole trial or took long enough.
  const next = (): { scenario: Scenario; trial: number } | undefined => {
    const last = parts.at(-1);
    const isEnough = last !== undefined && (last.rounds === stop.maxRounds || last.ms > PART_MS);
    if (isEnough && parts.length > 1) return undefined;
    const wantedRounds = protocol.endless === true ? GROWTH ** parts.length : Infinity;
    const maxRounds = Math.min(stop.maxRounds, wantedRounds);
    const part =
      maxRounds < stop.maxRounds ? { ...scenario, stop: withLength(stop, maxRounds) } : scenario;
    return { scenario: part, trial: parts.length };
  };
  try {
    await runSideBySide(workers, {
      // Claiming that the trials are too large to share the machine makes them run one after the other.
      nodesMax: Infinity,
      next,
      keep: (finished) => {
        parts.push({ rounds: finished.scenario.stop.maxRounds, ms: performance.now() - startedAt });
        startedAt = performance.now();
      },
      signal,
    });
  } catch (error) {
    if (!signal.aborted) throw error;
  }
  return parts;
}

/**
 * Estimates the time of one trial from its memory, by interpolating between the two nearest samples. Beyond the
 * largest sample, the time is taken to be proportional to the memory.
 */
function estimateTrialMs({ bytes }: SizedScenario, samples: readonly Sample[]): number {
  // Several samples can have the same size but different times, for example if only their fan-out differs.
  const sameSize = samples.filter((sample) => sample.bytes === bytes);
  if (sameSize.length > 0) return mean(sameSize, ({ trialMs }) => trialMs);
  const firstLargerIndex = samples.findIndex((sample) => sample.bytes >= bytes);
  const last = samples.at(-1);
  if (last === undefined) return 0;
  if (firstLargerIndex < 0) return (last.trialMs * bytes) / last.bytes;
  const high = samples[firstLargerIndex]!;
  const low = samples[firstLargerIndex - 1];
  if (low === undefined) return high.trialMs;
  const riseMs = high.trialMs - low.trialMs;
  return low.trialMs + (riseMs * (bytes - low.bytes)) / (high.bytes - low.bytes);
}
