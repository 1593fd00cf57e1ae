/**
 * Loads the places of the world map. A place is a town, or a group of nearby towns, and holds a range of node ids.
 *
 * The map draws a place's nodes outwards from its centre, in the order they were informed, so the place appears as a
 * spreading patch. In id order it would be noise, which small screens blur into one colour. Nearby towns are merged for
 * the same reason.
 */
import { inflate } from "./inflate.js";

/** Bytes per place: a u32 node count, an i16 latitude and an i16 longitude. Each of the three has its own array. */
const PLACE_BYTES = 8;
/** Towns within this distance are merged. In hundredths of a degree; about 80 km. */
const TOWN_DISTANCE = 75;
/** One sort key for each value of a byte. */
const SORT_KEYS = 256;

export interface Places {
  /** Node count per place. With [3, 2], the first place holds nodes 0 to 2, and the second holds nodes 3 and 4. */
  readonly nodes: Uint32Array;
  /** Hundredths of degrees. */
  readonly lat: Int16Array;
  readonly lon: Int16Array;
}

/** @param packed the three arrays of `Places`, one after the other, deflated and base64-encoded */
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
 * @param steps for each node, the step (time slot, 1 to 255) in which it was informed, or 0 if it never was
 * @returns all node ids in drawing order, place by place
 */
export function byArrival({ nodes: nodeCounts }: Places, steps: Uint8Array): Uint32Array {
  const order = new Uint32Array(steps.length);
  // Subtract 1 modulo 256, so that step 0 (never) sorts last.
  const sortKey = (node: number): number => (steps[node]! + 255) & 255;
  const countByKey = new Uint32Array(SORT_KEYS);
  // For each sort key, the index in `order` at which the next node with that key goes.
  const nextIndexByKey = new Uint32Array(SORT_KEYS);
  let first = 0;
  for (const count of nodeCounts) {
    const end = Math.min(steps.length, first + count);
    countByKey.fill(0);
    for (let node = first; node < end; node++) countByKey[sortKey(node)]!++;
    // The nodes of each key start where those of the previous key end.
    nextIndexByKey[0] = first;
    for (let key = 1; key < SORT_KEYS; key++) {
      nextIndexByKey[key] = nextIndexByKey[key - 1]! + countByKey[key - 1]!;
    }
    for (let node = first; node < end; node++) {
      const index = nextIndexByKey[sortKey(node)]!++;
      order[index] = node;
    }
    first = end;
  }
  return order;
}
