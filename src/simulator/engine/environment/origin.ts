/** Picks the node at which a trial's rumor starts, and counts the nodes that it can reach. */
import { InputError } from "../../../shared/errors.js";
import { mulHigh } from "../../../kernels/memory.js";
import { threefry } from "../../../kernels/random.js";
import { batchOf } from "../../network/batches.js";
import { numberInOwnUnit } from "../../network/duration.js";
import type { Network, Outage, Topology } from "../../network/network.js";
import { zoneSizes } from "../../network/zones.js";
import { has } from "./effects.js";
import { eachHit } from "./outage-hits.js";
import { isFixed } from "../../network/id-sets.js";

/** Random stream that chooses the origin. */
const ORIGIN_STREAM = 0x37000000;

export interface Origin {
  readonly origin: number;
  /** The number of nodes reachable from the origin, including itself. */
  readonly reachable: number;
}

/** Give up looking for an eligible origin after this many draws. */
const ATTEMPTS_MAX = 100_000;

/**
 * Picks a random node that is not in an outage at the start and, on a graph, has a neighbour. If every node is
 * affected, picks one that can still act, such as a slow node.
 * @throws InputError if no node is up at the start
 */
export function pickOrigin(network: Network, seed: number): Origin {
  const avoidAll: IsAvoided = () => true;
  const avoidStopping: IsAvoided = (outage) => has(outage, "stopsNodes");
  const found = sampleOrigin(network, seed, avoidAll) ?? sampleOrigin(network, seed, avoidStopping);
  if (found !== undefined) return found;
  throw new InputError(
    "environment must leave at least one node up at the start, to originate the rumor",
  );
}

/** Whether the nodes that an outage hits at the start are ineligible as the origin. */
type IsAvoided = (outage: Outage) => boolean;

function sampleOrigin(network: Network, seed: number, isAvoided: IsAvoided): Origin | undefined {
  const { topology } = network;
  const isIneligible = ineligibleAtStart(network, seed, isAvoided);
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    // mulHigh scales a random u32 to the range of node ids.
    const origin = mulHigh(threefry(seed, ORIGIN_STREAM, 0, attempt), topology.nodes);
    if (isIneligible(origin)) continue;
    // With `views`, the neighbours change during the trial, so all nodes count as reachable.
    if (topology.kind === "complete" || topology.views !== undefined) {
      return { origin, reachable: topology.nodes };
    }
    // The neighbours of node v are targets[offsets[v] .. offsets[v + 1]).
    const { offsets, targets } = topology.csr;
    const hasEdges = targets.length > 0;
    const isIsolated = offsets[origin] === offsets[origin + 1];
    if (hasEdges && isIsolated) continue;
    return {
      origin,
      reachable: topology.isConnected === true ? topology.nodes : countReachable(topology, origin),
    };
  }
  return undefined;
}

/** Returns a test for the nodes that an avoided outage hits at the start, or that churn keeps down then. */
function ineligibleAtStart(
  network: Network,
  seed: number,
  isAvoided: IsAvoided,
): (node: number) => boolean {
  const { topology, environment, zones } = network;
  const { nodes } = topology;
  const hitNodes = new Set<number>();
  environment?.outages.forEach((outage, index) => {
    const { from, nodes: selector, batches } = outage;
    const beginsLater = numberInOwnUnit(from) > 0;
    if (beginsLater || !isAvoided(outage)) return;
    // A rolling restart, which has `batches`, hits only its first batch at the start.
    const hitAtStart =
      batches !== undefined && isFixed(selector) ? batchOf(selector, batches, 0) : selector;
    eachHit({ nodes, zones: zoneSizes(nodes, zones) }, hitAtStart, index, seed, (node) =>
      hitNodes.add(node),
    );
  });
  const churn = environment?.churn;
  return (node) => {
    if (hitNodes.has(node)) return true;
    if (churn?.kind !== "trace") return false;
    // A churn trace lists the times at which a node goes up, down, up, …, beginning at timesMs[offsets[node]].
    // So the node is up at the start only if its first time is 0.
    const firstChange = churn.offsets[node];
    return firstChange === undefined || churn.timesMs[firstChange] !== 0;
  };
}

/** Breadth-first search along the directed edges. */
function countReachable(topology: Topology & { kind: "graph" }, origin: number): number {
  const { offsets, targets } = topology.csr;
  const seen = new Uint8Array(topology.nodes);
  const queue = new Uint32Array(topology.nodes);
  let end = 1;
  queue[0] = origin;
  seen[origin] = 1;
  for (let head = 0; head < end && end < topology.nodes; head++) {
    const node = queue[head]!;
    for (let edge = offsets[node]!; edge < offsets[node + 1]!; edge++) {
      const peer = targets[edge]!;
      if (seen[peer] !== 0) continue;
      seen[peer] = 1;
      queue[end++] = peer;
    }
  }
  return end;
}
