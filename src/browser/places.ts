/**
 * Loads node locations for the map. Within a location, nodes are drawn in the order they were informed, so a city
 * appears as a patch that spreads from its centre. In id order it would be noise, which small screens blur into one
 * colour. Nearby towns are merged for the same reason.
 */
import { inflate } from "./inflate.js";

/** Bytes per place: a u32 node count, an i16 latitude and an i16 longitude. Each of the three has its own array. */
const PLACE_BYTES = 8;
/** Towns within this distance are merged. In hundredths of a degree; about 80 km. */
const TOWN_DISTANCE = 75;

export interface Places {
  /** Node count per place, in node id order. */
  readonly nodes: Uint32Array;
  /** Hundredths of degrees. */
  readonly lat: Int16Array;
  readonly lon: Int16Array;
}

/** @param packed Picture.places */
export async function loadPlaces(packed: string): Promise<Places> {
  const { buffer, length } = await inflate(packed);
  const count = Math.floor(length / PLACE_BYTES);
  return mergeNearbyTowns({
    nodes: new Uint32Array(buffer, 0, count),
    lat: new Int16Array(buffer, 4 * count, count),
    lon: new Int16Array(buffer, 6 * count, count),
  });
}

/** Merges consecutive nearby towns (towns in one region have adjacent ids) at the location of the largest. */
export function mergeNearbyTowns({ nodes, lat, lon }: Places): Places {
  const groups: { nodes: number; largest: number }[] = [];
  // The first town of the current group, from which distances are measured.
  let first = 0;
  for (let place = 0; place < nodes.length; place++) {
    const group = groups.at(-1);
    // Meridians converge towards the poles. 18,000 hundredths of a degree are π.
    const longitudeScale = Math.cos((lat[place]! * Math.PI) / 18_000);
    const distance = Math.hypot(
      lat[place]! - lat[first]!,
      longitudeScale * (lon[place]! - lon[first]!),
    );
    if (group === undefined || distance > TOWN_DISTANCE) {
      first = place;
      groups.push({ nodes: nodes[place]!, largest: place });
    } else {
      group.nodes += nodes[place]!;
      if (nodes[place]! > nodes[group.largest]!) group.largest = place;
    }
  }
  return {
    nodes: Uint32Array.from(groups, (group) => group.nodes),
    lat: Int16Array.from(groups, ({ largest }) => lat[largest]!),
    lon: Int16Array.from(groups, ({ largest }) => lon[largest]!),
  };
}

/**
 * Counting-sorts each place's nodes by the step at which they were informed. Uninformed nodes come last.
 * @param steps u8[nodes]; 0 = never
 * @returns u32[nodes]: a node's number for each position
 */
export function byArrival({ nodes }: Places, steps: Uint8Array): Uint32Array {
  const order = new Uint32Array(steps.length);
  // Subtract 1 modulo 256, so that step 0 (never) sorts last.
  const sortKey = (node: number): number => (steps[node]! + 255) & 255;
  // For each sort key, the next free position within the place. It is built as a prefix sum of the keys' counts.
  const next = new Uint32Array(257);
  let first = 0;
  for (const count of nodes) {
    const end = Math.min(steps.length, first + count);
    next.fill(0);
    for (let node = first; node < end; node++) next[sortKey(node) + 1]!++;
    for (let key = 1; key < next.length; key++) next[key]! += next[key - 1]!;
    for (let node = first; node < end; node++) {
      order[first + next[sortKey(node)]!++] = node;
    }
    first = end;
  }
  return order;
}
