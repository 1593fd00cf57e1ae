/**
 * Chooses the nodes that an outage hits. It is a pure function of the seed, so the trial's memory
 * and the choice of origin agree.
 */
import { mulHigh } from "../../../shared/kernels/memory.js";
import { threefry } from "../../../shared/kernels/random.js";
import type { Outage } from "../../network/network.js";
import type { ZoneSizes } from "../../network/zones.js";

/** Random stream of outages; the low byte numbers the outage. */
export const OUTAGE_STREAM = 0xe8000000;

export interface ClusterShape {
  readonly nodes: number;
  readonly zones: ZoneSizes;
}

/**
 * Calls `hit` for each node that outage `index` hits, in ascending order. A share selects an exact number of nodes,
 * racks or data centres (at least one), uniformly at random (Knuth, The Art of Computer Programming 2, algorithm 3.4.2
 * S).
 */
export function eachHit(
  cluster: ClusterShape,
  selector: Outage["nodes"],
  index: number,
  seed: number,
  hit: (node: number) => void,
): void {
  const { nodes } = cluster;
  // The holders of a role are known only when the outage begins; see changing-hits.ts.
  if (selector.kind === "role") return;
  if (selector.kind === "range") {
    for (let node = selector.first; node < selector.end; node++) hit(node);
    return;
  }
  const starts = unitStarts(cluster, selector.of);
  const units = starts?.length ?? nodes;
  let wanted = Math.max(Math.ceil(selector.share), Math.round(selector.share * units));
  for (let unit = 0; unit < units && wanted > 0; unit++) {
    // Select this unit with the probability wanted / (units left).
    if (mulHigh(threefry(seed, OUTAGE_STREAM | index, 0, unit), units - unit) >= wanted) continue;
    wanted--;
    const first = starts?.[unit] ?? unit;
    const end = starts === undefined ? unit + 1 : (starts[unit + 1] ?? nodes);
    for (let node = first; node < end; node++) hit(node);
  }
}

/** First node of each rack or data centre; undefined where every node is a unit. */
function unitStarts(
  { nodes, zones }: ClusterShape,
  of: "nodes" | "racks" | "dcs",
): number[] | undefined {
  if (of === "nodes") return undefined;
  const { dc, rack } = zones;
  const starts: number[] = [];
  for (let first = 0; first < nodes; first += dc) {
    const end = Math.min(nodes, first + dc);
    for (let start = first; start < end; start += of === "racks" ? rack : dc) starts.push(start);
  }
  return starts;
}
