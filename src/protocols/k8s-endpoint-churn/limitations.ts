/** Where the model differs from Kubernetes and Consul. */
import { TIMES, TRAFFIC, type Limitations } from "../limitations.js";
import { largeUnderLoss } from "../shared/large-messages.js";
import { TIMED } from "./measures.js";
import { GOSSIP, WATCH, type Name } from "./parameters.js";

const CHANGE_TIMES = ["knownByAll", "knownTo99", "knownByAllMax"];
const DEAD_REQUESTS = ["deadRequestShare", "deadRequestShareMax"];
const LOAD = [TRAFFIC, "hubMessages", "hubBytesStepMax", "staleChangesMax", "staleChanges"];

export const limitations: Limitations<Name> = ({ parameters: given, faults, series, ...run }) => {
  const hasHubs = given.mode !== GOSSIP;
  /** Whether a server was missing while a change was spreading. */
  const isMissed = (missing: readonly number[] = []): boolean =>
    hasHubs &&
    given.hubs > 1 &&
    missing.some((count, step) => count > 0 && series.staleChanges![step]! > 0);
  const isAway = isMissed(series.hubsAway);
  // Nobody waits for a node that is down, unless it is a server.
  const mayDelay = faults.some(
    ({ kind, lowest }) => kind !== "crash" || (hasHubs && lowest < given.hubs),
  );
  return [
    given.changes > TIMED &&
      mayDelay && {
        measures: CHANGE_TIMES,
        why: `only the first ${TIMED} of ${given.changes} changes are timed, and a fault may delay the others; use --set changes=${TIMED}`,
      },
    (isAway || isMissed(series.hubsCut)) && {
      // During a partition, a change cannot reach all nodes through any server.
      measures: [...DEAD_REQUESTS, ...LOAD, ...(isAway ? [TIMES] : [])],
      why: `real nodes turn to another server, but in the model no server takes over from one that they cannot reach; spare the servers, nodes 0 to ${given.hubs - 1}`,
    },
    given.mode === WATCH &&
      largeUnderLoss(given.sliceSize * given.endpointBytes, run.lossRatio, CHANGE_TIMES),
    run.hasChurn && {
      measures: [...DEAD_REQUESTS, ...LOAD, "crashKnownByAll"],
      why: "the endpoints of a node that churn has taken down still count as alive; simulate crashes instead",
    },
    hasHubs &&
      given.hubs === 1 &&
      run.lowestCrashed === 0 && {
        measures: [],
        why: "node 0 is the only server, and the crash may hit it: while it is down, no change spreads and no dead node is found. To spare it, name the nodes, as in --crash 1..5@30s",
      },
  ];
};
