/**
 * Chooses the nodes that an outage hits. It is a pure function of the seed, so the trial's memory
 * and the choice of origin agree.
 */
import { mulHigh } from "../../../kernels/memory.js";
import { threefry } from "../../../kernels/random.js";
import type { Outage } from "../../network/network.js";
import { eachId, isFixed } from "../../network/id-sets.js";
import { nodesAt, type ZoneSizes } from "../../network/zones.js";

/** Random stream of outages; the low byte numbers the outage. */
export const OUTAGE_STREAM = 0xe8000000;

export interface ClusterShape {
  readonly nodes: number;
  /** The nodes per data centre (`dc`) and per rack. Each zone is a range of consecutive positions. */
  readonly zones: ZoneSizes;
}

/** Calls `hit` for each node that outage `index` hits. */
export function eachHit(
  cluster: ClusterShape,
  selector: Outage["nodes"],
  index: number,
  seed: number,
  hit: (node: number) => void,
): void {
  // The holders of a role are known only when the outage begins; see outage-marker.ts.
  if (selector.kind === "role") return;
  if (isFixed(selector)) {
    eachId(selector, hit);
    return;
  }
  const stream = OUTAGE_STREAM | index;
  if (selector.of === "nodes") {
    eachSampled(cluster.nodes, selector.share, seed, stream, hit);
    return;
  }
  // The outage hits a share of the racks or data centres, with all their nodes.
  const firstNodes = firstNodesOfZones(cluster, selector.of);
  eachSampled(firstNodes.length, selector.share, seed, stream, (zone) => {
    const end = firstNodes[zone + 1] ?? cluster.nodes;
    eachId(nodesAt(cluster.nodes, cluster.zones.moved, [firstNodes[zone]!, end]), hit);
  });
}

/**
 * Visits a random `share` of the items 0 .. count - 1, in ascending order. Selecting each item with the probability
 * wanted / itemsLeft gives a uniform sample of exactly the wanted size (Knuth, The Art of Computer Programming 2,
 * algorithm 3.4.2 S).
 */
function eachSampled(
  count: number,
  share: number,
  seed: number,
  stream: number,
  visit: (item: number) => void,
): void {
  const minimum = Math.ceil(share); // 1 for any share above 0.
  let wanted = Math.max(minimum, Math.round(share * count));
  for (let item = 0; item < count && wanted > 0; item++) {
    const itemsLeft = count - item;
    // A random integer from 0 to itemsLeft - 1.
    const draw = mulHigh(threefry(seed, stream, 0, item), itemsLeft);
    if (draw >= wanted) continue;
    wanted--;
    visit(item);
  }
}

/** The first position of each rack, or of each data centre. */
function firstNodesOfZones({ nodes, zones }: ClusterShape, kind: "racks" | "dcs"): number[] {
  const zoneSize = kind === "racks" ? zones.rack : zones.dc;
  const firstNodes: number[] = [];
  // No rack spans two data centres, so the last rack of each may be smaller.
  for (let dcFirst = 0; dcFirst < nodes; dcFirst += zones.dc) {
    const dcEnd = Math.min(nodes, dcFirst + zones.dc);
    for (let first = dcFirst; first < dcEnd; first += zoneSize) firstNodes.push(first);
  }
  return firstNodes;
}
