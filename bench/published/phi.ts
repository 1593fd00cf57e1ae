/**
 * The phi accrual detector: phi by its formula, and how often a threshold is wrong when intervals follow the
 * distribution that the detector assumes (Hayashibara 2004).
 */
import { compileWasm, wasmBackend } from "../../src/kernels/backend/wasm.js";
import { createMemory } from "../../src/shared/memory/memory.js";
import { buildEnvironment } from "../../src/simulator/network/environment.js";
import { completeGraph, inlineExecutor } from "../inline-trial.js";
import { chosen, oneOf } from "./settings.js";
import {
  exactly,
  meanOf,
  shareOf,
  type Effort,
  type Estimate,
  type Parameters,
  type PublishedSource,
} from "./source.js";
import { sum } from "../../src/shared/statistics/sum.js";

/**
 * Heartbeats come at exponential intervals. With a mean of 50 ticks, rounding to ticks does not
 * matter.
 */
const MEAN_TICKS = 50;
const NODES = 200;
const SUBJECTS = 32;
const PERIODS: Readonly<Record<Effort, number>> = { quick: 100, normal: 400, full: 4000 };
/** The threshold x that represents all thresholds: 10^-x is rare, but occurs thousands of times in a trial. */
const THRESHOLD = 2;

/** Standard deviations beyond the mean, by their words. */
const ELAPSED = Object.fromEntries(Array.from({ length: 10 }, (_, sd) => [`mean + ${sd} sd`, sd]));

function phi(given: Parameters): number {
  const { kernels } = wasmBackend(compileWasm(), createMemory(65_536));
  // Any mean and deviation work, because phi depends only on their ratio.
  return oneOf(given, "distribution", ["normal", "exponential (Cassandra variant)"]) === "normal"
    ? kernels.phiNormal(7 + 2.5 * chosen(given, "elapsed", ELAPSED), 7, 2.5)
    : kernels.phiExponential(3 * Number(given.elapsed_over_mean), 3);
}

/** Share of intervals in which a subject that was up was believed down. */
async function wrongSuspicions(effort: Effort): Promise<Estimate> {
  const executor = await inlineExecutor("wasm", {
    protocol: "phi-accrual",
    nodes: NODES,
    parameters: { subjects: SUBJECTS, spreading: 1, threshold: THRESHOLD, longest: 8 },
    network: { ...completeGraph(NODES), latency: { kind: "constant", ms: 1 } },
    clock: { kind: "event", tickMs: 1, periodTicks: MEAN_TICKS, timer: "poisson" },
    maxRounds: PERIODS[effort],
  });
  const { measures } = executor.runTrial(1).series;
  const last = (name: string): number => measures[name]!.at(-1)!;
  // All observers of a heartbeat see the same interval. So each interval of a subject counts once.
  const intervals = Math.round(last("arrivals") / (NODES - 1));
  return shareOf(Math.round(last("falseAlarms") / (NODES - 1)), intervals);
}

export const phiFigures: PublishedSource = {
  id: "hayashibara-2004-phi-accrual",
  async measure(given, effort) {
    if (given.distribution === undefined) {
      const estimate = await wrongSuspicions(effort);
      return { formulas: [{ name: "rate", expected: 10 ** -THRESHOLD, estimate }] };
    }
    return { measures: { phi: exactly(phi(given)) } };
  },
};

/**
 * Node 0 crashes in this period, when the windows have filled. Trials continue until thresholds up
 * to 12 are passed.
 */
const CRASH_PERIOD = 60;
const PERIODS_AFTER = 60;
const STEPS_PER_PERIOD = 10;
const RUNS: Readonly<Record<Effort, number>> = { quick: 5, normal: 20, full: 200 };

interface Detection {
  /** Periods from the crash until an observer notices, over all observers. */
  readonly periods: number;
  /** The same time, in units of the windows' mean interval at the crash. */
  readonly means: number;
}

async function detections(
  options: { protocol: string; nodes: number; parameters: Readonly<Record<string, number>> },
  effort: Effort,
): Promise<readonly Detection[]> {
  const { nodes } = options;
  const outages = [{ from: CRASH_PERIOD, first: 0 }];
  const place = { nodes, zones: undefined, clock: "event" } as const;
  const executor = await inlineExecutor("wasm", {
    ...options,
    network: {
      ...completeGraph(nodes),
      latency: { kind: "constant", ms: 1 },
      environment: buildEnvironment({ outages }, place).environment,
    },
    clock: { kind: "event", tickMs: 10, periodTicks: 100, timer: "periodic" },
    maxRounds: CRASH_PERIOD + PERIODS_AFTER,
  });
  return Array.from({ length: RUNS[effort] }, (_, seed) => {
    const { measures } = executor.runTrial(1 + seed).series;
    const { subjectsDown = [], awareShare = [] } = measures;
    const missing = subjectsDown.map((down, step) => down * (1 - awareShare[step]!));
    const periods = sum(missing) / STEPS_PER_PERIOD;
    return { periods, means: periods / meanAtCrash(measures) };
  });
}

/** Mean interval of the windows that were looked at in the five periods before and after the crash. */
function meanAtCrash({
  pairsSampled = [],
  meanInterval = [],
}: Readonly<Record<string, readonly number[]>>): number {
  const first = (CRASH_PERIOD - 5) * STEPS_PER_PERIOD;
  const last = (CRASH_PERIOD + 5) * STEPS_PER_PERIOD;
  const total = (step: number): number => pairsSampled[step]! * meanInterval[step]!;
  return (total(last) - total(first)) / (pairsSampled[last]! - pairsSampled[first]!);
}

export const cassandraFigures: PublishedSource = {
  id: "cassandra-failure-detection",
  async measure(given, effort) {
    const { nodes = 100, thresholds } = given;
    const isGossip = chosen(given, "heartbeats", {
      gossip: true,
      "straight from the subject": false,
    });
    const crash = async (limit: unknown): Promise<readonly Detection[]> => {
      const parameters = { subjects: 8, threshold: Number(limit) };
      return detections(
        isGossip
          ? { protocol: "cassandra-gossip", nodes: Number(nodes), parameters }
          : {
              protocol: "phi-accrual",
              nodes: Number(nodes),
              parameters: { ...parameters, spreading: 1 },
            },
        effort,
      );
    };
    if (Array.isArray(thresholds)) {
      const [low = 0, high = 0] = thresholds.map(Number);
      const less = await crash(low);
      const more = await crash(high);
      const slopes = more.map(({ means }, run) => (means - less[run]!.means) / (high - low));
      return { measures: { means_per_unit_of_threshold: meanOf(slopes) } };
    }
    const runs = await crash(given.threshold);
    return oneOf(given, "unit", ["seconds"]) === "seconds"
      ? { measures: { detection_s: meanOf(runs.map(({ periods }) => periods)) } }
      : { measures: { detection_over_mean: meanOf(runs.map(({ means }) => means)) } };
  },
};
