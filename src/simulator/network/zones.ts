/** Data centres and racks are ranges of node ids. A division gives the zone of a node, so no list is stored. */
import type { Zones } from "./network.js";

export interface ZoneSizes {
  /** The number of nodes per data centre and per rack. Both are 0 without zones. */
  readonly dc: number;
  readonly rack: number;
}

/** The sizes from which the engine computes a node's zones: data centre = node / dc, rack = node % dc / rack. */
export function zoneSizes(nodes: number, zones: Zones | undefined): ZoneSizes {
  if (zones === undefined) return { dc: 0, rack: 0 };
  const dc = Math.ceil(nodes / zones.dcs);
  return { dc, rack: Math.ceil(dc / zones.racks) };
}

/** Range [first, end) of the nodes of data centre `dc`; empty if the earlier data centres hold all nodes. */
export function dcRange(nodes: number, zones: Zones, dc: number): [number, number] {
  const size = Math.ceil(nodes / zones.dcs);
  return [Math.min(nodes, dc * size), Math.min(nodes, (dc + 1) * size)];
}

/** Like `dcRange`, for a host, which is modelled as a rack. Hosts are numbered across all data centres. */
export function hostRange(nodes: number, zones: Zones, host: number): [number, number] {
  const [first, end] = dcRange(nodes, zones, Math.floor(host / zones.racks));
  const { rack } = zoneSizes(nodes, zones);
  const from = first + (host % zones.racks) * rack;
  return [Math.min(end, from), Math.min(end, from + rack)];
}
