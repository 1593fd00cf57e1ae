/**
 * Defines the parameters, measures and trial length that a workload adds to a run of TypeScript nodes.
 * As in Maelstrom, clients first send requests for a fixed time (the load). After a recovery time, they send final
 * requests, and then the history of all operations is checked.
 * In a set workload (`isSet`), such as `broadcast`, the clients add values to a replicated set and read it back.
 */
import type { MeasureText } from "../../../../protocols/measure-text.js";
import type { DeclaredWorkload } from "../../../../protocols/program.js";
import type {
  Measures,
  Parameters,
  ParameterSpec,
  Protocol,
} from "../../../../protocols/protocol.js";
import { measure, sums } from "../../../../protocols/shared/measure.js";
import { choice, onOff, real, whole } from "../../../../protocols/shared/parameters.js";
import { TOPOLOGIES } from "../../workloads/topologies.js";

/** Operations are limited because a trial's whole history is kept in memory. */
const OPERATIONS_MAX = 1e6;
/** Each read of a set returns all values, so the work of the nodes is quadratic: about 1e9 values at this limit. */
const SET_OPERATIONS_MAX = 100_000;
/** Maelstrom waits this long for the reply to `init`. */
export const SETUP_MS = 10_000;
/** Final requests are retried, because random packet loss continues after the faults end. */
export const FINAL_TRIES = 10;
/**
 * How long TCP may take to recover from a fault. It is twice Linux's maximum retransmission timeout (TCP_RTO_MAX): once
 * for the data and once for its acknowledgement.
 */
const BACKOFF_SECONDS = 240;

/** The parameters of every workload. Each list of three numbers is [default, min, max]. */
const LOAD = {
  rate: real("operations per second across all clients", [20, 0.01, 1e5]),
  timeLimit: real("duration of the load", [20, 0.1, 86_400], "s"),
  concurrency: whole(
    "number of clients; 0 means one or two per node, depending on the workload",
    [0, 0, 1e6],
  ),
  clientTimeout: real("how long a client waits for its reply", [5, 0.001, 3600], "s"),
  warmup: real("when the load begins", [2, 2, 3600], "s"),
  recovery: real(
    "delay before the final reads, once the load and all faults end",
    [10, 0, 3600],
    "s",
  ),
  servers: whole("number of nodes that get requests, starting at node 0; 0 means all", [0, 0, 1e6]),
  firstNodeName: whole("number in the first node's name; 1 gives n1, n2, …", [0, 0, 1e6]),
  strictReplies: onOff("fail on an extra field or a missing echo, as Maelstrom does", 0),
};
const topology = choice("topology suggested to the nodes", TOPOLOGIES);
const probeReads = onOff("repeat each trial with probe reads, to time how values spread", 1);

/** The values of the parameters in `LOAD`, by name. `Parameters` is hearsay's type, not TypeScript's. */
export type Load = Parameters<keyof typeof LOAD>;

/** The parameters that a user can set for this workload. */
export function loadParameters({
  hasTopology,
  isSet,
}: DeclaredWorkload): Record<string, ParameterSpec> {
  return { ...LOAD, ...(hasTopology && { topology }), ...(isSet && { probeReads }) };
}

/**
 * The counters ("cells") that the engine samples during a trial:
 * - `covered` is the number of live nodes.
 * - `unjudged` is 1 until the history has been checked, and then 0.
 * - `successes` counts the operations that succeeded, so that the trial's digest (its hash) depends on the replies.
 */
export const CELLS = ["covered", "unjudged", "successes"];

/** Tells the engine what a trial of this workload measures, and when the trial is over. */
export function workloadMeasures(workload: DeclaredWorkload): Measures {
  return {
    named: describeMeasures(workload),
    cells: sums(CELLS),
    // Picks the values to store from each sample of the counters, which are in the order of `CELLS`.
    derive: ([_covered, unjudged = 0]) => ({ unjudged }),
    // The trial ends once `open` returns 0, that is, once the history has been checked.
    open: (values) => values["unjudged"] ?? 0,
    endsWhenAnswered: true,
    // There is no rumor whose coverage could be reported.
    spreadsNothing: true,
    // The clients compute the measures from their history, so none comes from the samples.
    summary: () => ({}),
  };
}

/**
 * The description of each measure, by name. `measure` takes the unit, the meaning, the better direction if there is
 * one, and options for reports:
 * - `label` heads a column.
 * - `says` is a phrase for the headline, with "#" for the value. `none` replaces it if the value is 0.
 * - `hasCurve` draws the measure over time.
 */
function describeMeasures(workload: DeclaredWorkload): Record<string, MeasureText> {
  return {
    messagesPerOperation: measure("number", "messages between nodes per operation", "lower", {
      label: "messages per operation",
      says: "# messages per operation",
    }),
    allMessagesPerOperation: measure(
      "number",
      "messages per operation, including those of clients",
      "lower",
      {
        label: "node and client messages per operation",
        says: "# node and client messages per operation",
      },
    ),
    bytesPerOperation: measure("bytes", "sent between nodes per operation", "lower", {
      label: "bytes per operation",
      says: "# per operation",
    }),
    ...timeMeasures(workload),
    availability: measure("share", "operations that succeed", "higher", {
      label: "operations that succeed",
      says: "# of the operations succeed",
      hasCurve: true,
    }),
    withoutVerdict: measure("share", "trials whose history has no verdict", "lower", {
      label: "trials without a verdict",
      says: "# of the trials have no verdict",
      none: "with a verdict in every trial",
    }),
    ...(workload.isSet && {
      withoutProbes: measure("share", "trials whose spreading times are lower bounds", undefined, {
        label: "trials without probe reads",
      }),
    }),
    operations: measure("number", "total client requests", undefined, { label: "operations" }),
  };
}

/** The statistics that are reported for each duration that a workload measures. */
const TIME_STATISTICS: readonly {
  suffix: string;
  statistic: string;
  options?: Partial<MeasureText>;
}[] = [
  { suffix: "P50", statistic: "median" },
  { suffix: "P95", statistic: "95th percentile" },
  { suffix: "P99", statistic: "99th percentile" },
  { suffix: "Max", statistic: "longest", options: { hasCurve: true } },
];

/**
 * One measure for each duration and statistic, such as `stableMsP50`. `times` maps the name of each duration to its
 * meaning, a phrase that can follow "median time".
 */
function timeMeasures({ times, isSet }: DeclaredWorkload): Record<string, MeasureText> {
  const measures: Record<string, MeasureText> = {};
  for (const [name, meaning] of Object.entries(times)) {
    // "Stable latency" is Jepsen's term for the time until all reads of a set return a new value.
    const isStable = isSet && name === "stable";
    for (const { suffix, statistic, options } of TIME_STATISTICS) {
      const label = isStable ? `${statistic} stable latency` : `${statistic} time ${meaning}`;
      const says = isStable ? `a ${label} of #` : `a ${statistic} time of # ${meaning}`;
      const text = { label, says, ...options };
      measures[`${name}Ms${suffix}`] = measure("ms", `${meaning}, ${statistic}`, "lower", text);
    }
  }
  return measures;
}

/** The headline measures: traffic, the first entry of the workload's `times`, and availability. */
export function workloadAnswer({ times }: DeclaredWorkload): string[] {
  const [first] = Object.keys(times);
  return ["messagesPerOperation", `${first}MsP50`, `${first}MsMax`, "availability"];
}

/** An upper bound on the trial's length. The trial ends as soon as its history has been checked. */
export function workloadSeconds(load: Parameters): number {
  const { warmup, timeLimit, clientTimeout, recovery } = load as Load;
  // The last request of the load and each try of the final requests may time out.
  const timeoutSeconds = (1 + FINAL_TRIES) * clientTimeout;
  return warmup + timeLimit + timeoutSeconds + recovery + SETUP_MS / 1000 + BACKOFF_SECONDS;
}

/** Returns a check of a run's parameters. The check gives an error message, or undefined if they are valid. */
export function refusesLoad({ isSet }: DeclaredWorkload): NonNullable<Protocol["refuses"]> {
  const operationsMax = isSet ? SET_OPERATIONS_MAX : OPERATIONS_MAX;
  return ({ nodes, parameters }) => {
    const { rate, timeLimit, servers } = parameters as Load;
    if (servers > nodes)
      return `"servers" must not exceed the number of nodes (${nodes}), got ${servers}`;
    if (rate * timeLimit <= operationsMax) return undefined;
    return `rate * timeLimit must be at most ${operationsMax} operations, got ${rate * timeLimit}`;
  };
}
