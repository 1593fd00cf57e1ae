/** Where the model of Dynamo differs from the real system. */
import { type Limitations, type LimitedRun, TIMES, TRAFFIC } from "../limitations.js";
import { largeUnderLoss } from "../shared/large-messages.js";

type Name =
  | "activeKeys"
  | "operationInterval"
  | "replicas"
  | "requestTimeout"
  | "tokens"
  | "valueBytes"
  | "writeShare";

const FAILURES = ["failedReadShare", "failedWriteShare", "failedReads", "failedWrites"];

/** The share of the ring in which the last, smaller data centre has no places (steps/ranges.ts). */
function unevenShare(nodes: number, dcs: number): number {
  const size = Math.ceil(nodes / dcs);
  const lastSize = nodes - (dcs - 1) * size;
  return 1 - (dcs * Math.max(0, lastSize)) / nodes;
}

const absences = ({ faults }: LimitedRun) =>
  faults.filter(({ kind }) => kind === "crash" || kind === "pause");

/** The measures and series that count the keys which an absent home has missed. */
const MISSED_KEYS = [
  "hintsHeldMax",
  "hintsHeld",
  "hintsStored",
  "hintsDelivered",
  "hintsLost",
  "readRepairs",
  "repairedKeys",
  "syncBytesPerRepairedKey",
];

/**
 * Whether the model writes over a fifth too few of an absent home's keys, because it leaves out that home's clients
 * (steps/clients.ts). In a long outage, the clients of the other homes write most keys anyway.
 */
function writesTooFewKeys(run: LimitedRun<Name>): boolean {
  const { replicas, tokens, activeKeys, writeShare, operationInterval } = run.parameters;
  const trialMs = (run.measured["rounds"] ?? Infinity) * operationInterval;
  const writesPerKeyMs = writeShare / (operationInterval * tokens * activeKeys);
  return absences(run).some(({ nodes, startMs, endMs }) => {
    const writes = writesPerKeyMs * (Math.min(endMs, trialMs) - startMs);
    const servingShare = (1 - 1 / replicas) * (1 - (nodes - 1) / run.nodes);
    return 1 - Math.exp(-writes * servingShare) < 0.8 * (1 - Math.exp(-writes));
  });
}

export const limitations: Limitations<Name> = (run) => {
  const { nodes, dcs, nodesHit, cutMs, hasChurn, parameters: given } = run;
  return [
    largeUnderLoss(given.valueBytes, run.lossRatio, [TIMES, "slowShare"]),
    nodes > given.replicas &&
      dcs <= given.replicas &&
      unevenShare(nodes, dcs) > 0.2 && {
        measures: [TIMES, "slowShare", ...FAILURES],
        why: `Dynamo has a replica of each key in each data centre, which the model needs to be of similar size; use a multiple of ${dcs} nodes`,
      },
    absences(run).some((each) => each.nodes > nodes / 5) && {
      measures: [TRAFFIC],
      why: "the model does not send the requests of clients whose node is away, which are over a fifth; take fewer nodes away at once",
    },
    (hasChurn || writesTooFewKeys(run)) && {
      measures: MISSED_KEYS,
      why: "clients whose node is away would write further keys, which would need hints and repairs; use a longer outage or fewer activeKeys, and no churn",
    },
    // An operation fails at its second timeout.
    (nodesHit + cutMs > 0 || hasChurn) &&
      2 * given.requestTimeout > given.operationInterval && {
        measures: FAILURES,
        why: "a node skips operations while it waits for one; set operationInterval to at least twice requestTimeout",
      },
  ];
};
