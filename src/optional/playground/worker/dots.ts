/** Chooses the nodes that the playground draws ("dots"), and their layout. */
import type { Film, Layout } from "../browser/jobs.js";
import type { CityPlace } from "../../../simulator/network/network.js";
import { dcRange, positionTables } from "../../../simulator/network/zones.js";
import type { Scenario } from "../../../simulator/scenario/scenario.js";

export type Dots = Pick<Film, "ids" | "layout" | "nodes">;

/** A grid of up to this many nodes is drawn like a network without geometry. */
const SMALL_GRID_NODES_MAX = 100;

/** Picks up to about `most` nodes, evenly spread over the ids. */
export function dotsOf({ nodes, network }: Scenario, most: number): Dots {
  const { description, cityPlaces, zones, environment } = network;
  const isGrid = description["topology"] === "grid" && cityPlaces === undefined;
  if (isGrid && nodes > SMALL_GRID_NODES_MAX) return gridDots(nodes, most);
  const count = Math.min(nodes, most);
  const ids = Uint32Array.from({ length: count }, (_, dot) => Math.floor((dot * nodes) / count));
  // An outage of a single node must be visible, so that node replaces the nearest pick at or below its id.
  for (const { nodes: targets } of environment?.outages ?? []) {
    const isSingleNode = targets.kind === "range" && targets.end - targets.first === 1;
    if (!isSingleNode) continue;
    const nearestDot = ids.findLastIndex((id) => id <= targets.first);
    ids[nearestDot] = targets.first;
  }
  let layout: Layout = { kind: "plain" };
  if (cityPlaces !== undefined) {
    layout = { kind: "map", places: placesOf(ids, cityPlaces) };
  } else if (zones !== undefined && zones.dcs > 1) {
    const [, nodesInFirstDataCentre] = dcRange(nodes, zones, 0);
    const table = zones.moved && positionTables(nodes, zones.moved);
    const moved = table && { positions: ids.map((id) => table[id]!) };
    layout = { kind: "zones", nodes: nodesInFirstDataCentre, ...moved };
  }
  return { nodes, ids, layout };
}

/** Samples rows and columns at the same stride, so that a spreading wave keeps its shape. */
function gridDots(nodes: number, most: number): Dots {
  const side = Math.round(Math.sqrt(nodes));
  const stride = Math.ceil(Math.sqrt(nodes / most));
  const columns = Math.ceil(side / stride);
  // Nodes that do not fit in the square form one more row. Ids past the last node are dropped.
  const rows = columns + 1;
  const ids = Uint32Array.from({ length: columns * rows }, (_, dot) => {
    const row = Math.floor(dot / columns);
    const column = dot % columns;
    return stride * (row * side + column);
  }).filter((id) => id < nodes);
  return { nodes, ids, layout: { kind: "square", columns } };
}

/** The latitude and longitude of each dot, interleaved. Each city holds the next `nodes` consecutive ids. */
function placesOf(ids: Uint32Array, cities: readonly CityPlace[]): Float32Array {
  const places = new Float32Array(2 * ids.length);
  let city = -1;
  let firstIdOfNextCity = 0;
  for (const [dot, id] of ids.entries()) {
    while (id >= firstIdOfNextCity) {
      city++;
      firstIdOfNextCity += cities[city]!.nodes;
    }
    places[2 * dot] = cities[city]!.lat;
    places[2 * dot + 1] = cities[city]!.lon;
  }
  return places;
}
