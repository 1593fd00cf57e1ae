/**
 * Zones are data centres and their racks. Each is a range of node ids, so a division gives the zone of a node, and no
 * list is stored. For example, 10 nodes in 2 data centres (`zones.dcs`) of 2 racks each (`zones.racks`):
 *
 *     data centre   0           | 1
 *     rack          0     | 1   | 0     | 1
 *     nodes         0 1 2 | 3 4 | 5 6 7 | 8 9
 */
import type { Zones } from "./network.js";

export interface ZoneSizes {
  /** The number of nodes per data centre and per rack. Both are 0 without zones. */
  readonly dc: number;
  readonly rack: number;
}

/** The sizes are rounded up, so the last data centre, and the last rack of each, may have fewer nodes. */
export function zoneSizes(nodes: number, zones: Zones | undefined): ZoneSizes {
  if (zones === undefined) return { dc: 0, rack: 0 };
  const dcSize = Math.ceil(nodes / zones.dcs);
  return { dc: dcSize, rack: Math.ceil(dcSize / zones.racks) };
}

/** Range [first, end) of the nodes of data centre `dc`; empty if the earlier data centres hold all nodes. */
export function dcRange(nodes: number, zones: Zones, dc: number): [number, number] {
  const size = Math.ceil(nodes / zones.dcs);
  return [Math.min(nodes, dc * size), Math.min(nodes, (dc + 1) * size)];
}

/** Like `dcRange`, for a host, which is modelled as a rack. Hosts are numbered across all data centres. */
export function hostRange(nodes: number, zones: Zones, host: number): [number, number] {
  const [dcFirst, dcEnd] = dcRange(nodes, zones, Math.floor(host / zones.racks));
  const rackSize = zoneSizes(nodes, zones).rack;
  const first = dcFirst + (host % zones.racks) * rackSize;
  return [Math.min(dcEnd, first), Math.min(dcEnd, first + rackSize)];
}
