/** Runs a workload's checkers on a trial's history of client operations, and computes its latency and availability. */
import { quantile } from "../../../shared/statistics/quantile.js";
import { CURVE_MS } from "../../../shared/units.js";
import type { Operation, Violation, Workload, WorkloadTime } from "./workload.js";

/** Properties that every workload has in addition to its own. */
export const FOLLOWS_PROTOCOL = "nodes follow the protocol";
const ANSWERS_IN_THE_END = "every node answers in the end";

/**
 * All checkers of a workload, by property name: its invariants (`always`) and its liveness properties (`eventually`).
 * A workload may end with a `final` request to each node. Unless that may fail, one more checker requires an answer.
 */
export function checkersOf({ always, eventually, final, finalMayFail }: Workload) {
  const mustAnswer = final && !finalMayFail;
  const finalChecker = mustAnswer && { [ANSWERS_IN_THE_END]: checkFinalsAnswered };
  return { ...always, ...eventually, ...finalChecker };
}

export interface Finding extends Violation {
  /** The name of the property. */
  readonly law: string;
}

/**
 * @param isHealed false if some fault never ends, in which case a failed liveness property is only undecided
 * @returns the first violated property, or else the first undecided one
 */
export function judge(
  workload: Workload,
  history: readonly Operation[],
  isHealed: boolean,
): Finding | undefined {
  const { always: invariants = {} } = workload;
  const findings = Object.entries(checkersOf(workload)).flatMap(([law, check]): Finding[] => {
    const found = check(history);
    if (found === undefined) return [];
    if (typeof found?.message !== "string" || !Array.isArray(found.proof))
      throw new TypeError(`the checker "${law}" must return nothing, or { message, proof }`);
    if (isHealed || law in invariants) return [{ ...found, law }];
    const message = `${found.message}, but one of the faults never ends`;
    return [{ ...found, law, message, isUndecided: true }];
  });
  return findings.find(({ isUndecided }) => !isUndecided) ?? findings[0];
}

/** The last attempt at each node where no final request succeeded. */
export function failedFinals(history: readonly Operation[]): Operation[] {
  const finals = history.filter(({ isFinal }) => isFinal);
  return [...Map.groupBy(finals, ({ node }) => node).values()].flatMap((tries) =>
    tries.some(({ outcome }) => outcome === "ok") ? [] : tries.slice(-1),
  );
}

function checkFinalsAnswered(history: readonly Operation[]): Violation | undefined {
  if (!history.some(({ isFinal }) => isFinal))
    return { message: "no node is up for the final request", proof: [], isUndecided: true };
  const [last] = failedFinals(history);
  return last && { message: `the final request to node ${last.node} failed`, proof: [last] };
}

/**
 * A request without a reply counts as the full timeout, also if its node was down and it failed at once. Otherwise a
 * node that gives up would look fast.
 */
const responseTime = (timeoutMs: number): WorkloadTime => ({
  meaning: "until a client gets a reply",
  samples: (history) =>
    history.map(({ start, end, reply }) => ({
      at: start,
      ms: reply === undefined ? Math.max(timeoutMs, end - start) : end - start,
    })),
});

/** The durations to measure, by name: the workload's own `times`, and the response time. */
export const timesOf = ({ times }: Workload, timeoutMs = 0): Record<string, WorkloadTime> => ({
  ...times,
  answer: responseTime(timeoutMs),
});

/** The reported quantiles, by the suffix of their metric's name. */
const QUANTILES = { P50: 0.5, P95: 0.95, P99: 0.99, Max: 1 } as const;

/** The names of the metrics of one duration. For "stable", they are stableMsP50, stableMsP95 and so on. */
export const measuresOfTime = (name: string): string[] =>
  Object.keys(QUANTILES).map((suffix) => `${name}Ms${suffix}`);

/** The response time percentiles that include requests without a reply, and are therefore only lower bounds. */
export function timedOutMeasures(history: readonly Operation[]): string[] {
  const answered = history.filter(({ reply }) => reply !== undefined).length;
  // Timed-out requests sort last, so a quantile includes one if its rank lies beyond the last answered request.
  const hasTimeouts = answered < history.length;
  const lastAnsweredRank = answered - 1;
  return Object.entries(QUANTILES).flatMap(([suffix, share]) => {
    const rank = share * (history.length - 1);
    return hasTimeouts && rank > lastAnsweredRank ? `answerMs${suffix}` : [];
  });
}

export interface Measured {
  readonly metrics: Readonly<Record<string, number | null>>;
  /** For some metrics, their value in each CURVE_MS of the trial. NaN where nothing happened. */
  readonly curves: Readonly<Record<string, readonly number[]>>;
}

/** @param timeoutMs how long a client waits for a reply */
export function measure(
  workload: Workload,
  history: readonly Operation[],
  timeoutMs: number,
): Measured {
  const availability = (some: readonly Operation[]): number =>
    some.filter(({ outcome }) => outcome === "ok").length / some.length;
  const metrics: Record<string, number | null> = {
    operations: history.length,
    availability: history.length === 0 ? null : availability(history),
  };
  const curves: Record<string, number[]> = {};
  for (const [name, duration] of Object.entries(timesOf(workload, timeoutMs))) {
    // Each sample is one measured duration (`ms`), and the moment of the trial to which it belongs (`at`).
    const samples = duration.samples(history);
    const sorted = Float64Array.from(samples, ({ ms }) => ms).sort();
    for (const [suffix, share] of Object.entries(QUANTILES)) {
      // A sample is infinite if its event never happened.
      const ms = sorted.length === 0 ? NaN : quantile(sorted, share);
      metrics[`${name}Ms${suffix}`] = Number.isFinite(ms) ? ms : null;
    }
    curves[`${name}MsMax`] = curveOf(
      Map.groupBy(samples, ({ at }) => Math.floor(at / CURVE_MS)),
      (some) => some.reduce((most, { ms }) => Math.max(most, ms), 0),
    );
  }
  curves["availability"] = curveOf(
    Map.groupBy(history, ({ start }) => Math.floor(start / CURVE_MS)),
    availability,
  );
  return { metrics, curves };
}

/** One value per interval of CURVE_MS, from groups that are keyed by interval index. NaN for an empty interval. */
function curveOf<T>(groups: Map<number, T[]>, valueOf: (group: T[]) => number): number[] {
  const lastInterval = Math.max(-1, ...groups.keys()); // -1 if there are no groups.
  return Array.from({ length: lastInterval + 1 }, (_, interval) =>
    groups.has(interval) ? valueOf(groups.get(interval)!) : NaN,
  );
}
