/** Defines the parameters, measures and trial length that a workload adds to a run of TypeScript nodes. */
import type { MeasureText } from "../../../protocols/measure-text.js";
import type { DeclaredWorkload, Program } from "../../../protocols/program.js";
import type { Measures, Parameters, ParameterSpec, Protocol } from "../../../protocols/protocol.js";
import { measure, sums } from "../../../protocols/shared/measure.js";
import { choice, onOff, real, whole } from "../../../protocols/shared/parameters.js";
import { TOPOLOGIES } from "../../workloads/topologies.js";

/** Operations are limited because a trial's whole history is kept in memory. */
const OPERATIONS_MAX = 1e6;
/** Each read of a set returns all values, so the work of the nodes is quadratic: about 1e9 values at this limit. */
const SET_OPERATIONS_MAX = 100_000;
/** Maelstrom waits this long for the reply to `init`. */
export const SETUP_MS = 10_000;
/** Final requests are retried, because random packet loss continues after the faults end. */
export const FINAL_TRIES = 10;
/** Twice Linux's maximum retransmission timeout (TCP_RTO_MAX): once for the data and once for its acknowledgement. */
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
  firstNodeName: whole("number at which node names start; 1 gives n1, n2, …", [0, 0, 1e6]),
  strictReplies: onOff("fail on an extra field or a missing echo, as Maelstrom does", 0),
};
const topology = choice("topology suggested to the nodes", TOPOLOGIES);
const probeReads = onOff("repeat each trial with probe reads, to measure spreading", 1);

export type Load = Parameters<keyof typeof LOAD>;

/** `isSet` marks a workload whose clients add values to a set and read it back, such as `broadcast`. */
export function loadParameters({
  hasTopology,
  isSet,
}: DeclaredWorkload): Record<string, ParameterSpec> {
  return { ...LOAD, ...(hasTopology && { topology }), ...(isSet && { probeReads }) };
}

/** Parameters that a node's own setting of the same name may hide. Nodes written for 1.2.0 may use these names. */
export const HIDEABLE = {
  firstNodeName: LOAD.firstNodeName,
  strictReplies: LOAD.strictReplies,
  probeReads,
};

/** The parameters for the workload, with hidden ones reset to their defaults. */
export function loadOf({ settings }: Program, parameters: Parameters): Parameters {
  const hidden = Object.entries(HIDEABLE).filter(([name]) => Object.hasOwn(settings, name));
  return {
    ...parameters,
    ...Object.fromEntries(hidden.map(([name, spec]) => [name, spec.default])),
  };
}

/**
 * The engine's counters for a workload. `covered` counts the live nodes. The clients write `unjudged`, which is 1 until
 * the history has been checked, and `successes`, which makes the trial's digest depend on the replies.
 */
export const CELLS = ["covered", "unjudged", "successes"];

/** The measures of a workload. `times` maps the name of each time that it measures to a description. */
export function workloadMeasures({ times, isSet }: DeclaredWorkload): Measures {
  const timeMeasures = Object.entries(times).flatMap(([name, meaning]) => {
    // One measure per statistic, such as `stableMsP50`. In `says`, "#" stands for the value.
    const time = (suffix: string, statistic: string, more?: Partial<MeasureText>) => {
      const isStable = isSet && name === "stable";
      const label = isStable ? `${statistic} stable latency` : `${statistic} time ${meaning}`;
      const says = isStable ? `a ${label} of #` : `a ${statistic} time of # ${meaning}`;
      const text = { label, says, ...more };
      return [
        `${name}Ms${suffix}`,
        measure("ms", `${meaning}, ${statistic}`, "lower", text),
      ] as const;
    };
    return [
      time("P50", "median"),
      time("P95", "95th percentile"),
      time("P99", "99th percentile"),
      time("Max", "longest", { hasCurve: true }),
    ];
  });
  return {
    named: {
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
      ...Object.fromEntries(timeMeasures),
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
      ...(isSet && {
        withoutProbes: measure(
          "share",
          "trials whose spreading times are lower bounds",
          undefined,
          {
            label: "trials without probe reads",
          },
        ),
      }),
      operations: measure("number", "total client requests", undefined, { label: "operations" }),
    },
    cells: sums(CELLS),
    derive: ([, unjudged = 0]) => ({ unjudged }), // The counters are in the order of `CELLS`.
    open: (values) => values["unjudged"] ?? 0, // The trial goes on until this is 0.
    endsWhenAnswered: true,
    spreadsNothing: true,
    summary: () => ({}),
  };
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
