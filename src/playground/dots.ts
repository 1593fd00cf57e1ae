/** Chooses the nodes that the playground draws ("dots"), and their layout. */
import type { Film, Layout } from "../browser/playground/jobs.js";
import type { CityPlace } from "../simulator/network/network.js";
import { dcRange } from "../simulator/network/zones.js";
import type { Scenario } from "../simulator/scenario/scenario.js";

export type Dots = Pick<Film, "ids" | "layout" | "nodes">;

/**
 * Picks up to about `most` nodes, evenly spread over the ids. Except on a large grid, a node that is the only target of
 * an outage replaces the nearest pick below it, so that the outage is visible.
 */
export function dotsOf({ nodes, network }: Scenario, most: number): Dots {
  const { description, cityPlaces, zones, environment } = network;
  if (description["topology"] === "grid" && cityPlaces === undefined && nodes > 100) {
    return gridDots(nodes, most);
  }
  const count = Math.min(nodes, most);
  const ids = Uint32Array.from({ length: count }, (_, dot) => Math.floor((dot * nodes) / count));
  for (const { nodes: targets } of environment?.outages ?? []) {
    if (targets.kind !== "range" || targets.end - targets.first !== 1) continue;
    ids[ids.findLastIndex((id) => id <= targets.first)] = targets.first;
  }
  let layout: Layout = { kind: "plain" };
  if (cityPlaces !== undefined) {
    layout = { kind: "map", places: placesOf(ids, cityPlaces) };
  } else if (zones !== undefined && zones.dcs > 1) {
    const [, nodesInFirstDc] = dcRange(nodes, zones, 0);
    layout = { kind: "zones", nodes: nodesInFirstDc };
  }
  return { nodes, ids, layout };
}

/** Samples rows and columns at the same stride, so that a spreading wave keeps its shape. */
function gridDots(nodes: number, most: number): Dots {
  const side = Math.round(Math.sqrt(nodes));
  const stride = Math.ceil(Math.sqrt(nodes / most));
  const columns = Math.ceil(side / stride);
  const ids = Uint32Array.from(
    { length: columns * (columns + 1) },
    (_, dot) => stride * (Math.floor(dot / columns) * side + (dot % columns)),
  ).filter((id) => id < nodes);
  return { nodes, ids, layout: { kind: "square", columns } };
}

/** The latitude and longitude of each dot, interleaved. Each city holds the next `nodes` consecutive ids. */
function placesOf(ids: Uint32Array, cities: readonly CityPlace[]): Float32Array {
  const places = new Float32Array(2 * ids.length);
  let city = -1;
  let end = 0;
  for (const [dot, id] of ids.entries()) {
    while (id >= end) end += cities[++city]!.nodes;
    places[2 * dot] = cities[city]!.lat;
    places[2 * dot + 1] = cities[city]!.lon;
  }
  return places;
}
