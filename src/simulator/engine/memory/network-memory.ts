/** Copies a network into the memory of a trial, once per plan; trials only read it. */
import { halfLinks, type HalfLinks } from "../../network/half-links.js";
import type { Csr, Network } from "../../network/network.js";
import { delayTables } from "../environment/delays.js";
import { writeEnvironment } from "../environment/environment-memory.js";
import type { TrialPlan } from "../plan/plan.js";

/**
 * Writes the half-links, each of which is one node's end of a link; see assembly/runtime/peers/overlay.ts.
 * - "links" has a record per half-link: the peer, the index of the peer's half (its mirror), then protocol state.
 * - "firstLinks", if planned, keeps a copy of the initial peer and mirror.
 * - "ends" has two indexes per node: its first half-link, and its first incoming one, which follows those it dialled.
 *
 * For each entry of the graph's `targets`, `places` gives the index of its half-link, and `mirrors` the entry of the
 * opposite direction. `dialled` gives the number of links that each node dialled.
 */
function writeLinks(
  { fields, linkWords }: TrialPlan,
  { offsets, targets }: Csr,
  { places, mirrors, dialled }: HalfLinks,
  memory: WebAssembly.Memory,
): void {
  const links = new Uint32Array(memory.buffer, fields.links!.at, fields.links!.count);
  const ends = new Uint32Array(memory.buffer, fields.ends!.at, fields.ends!.count);
  const { firstLinks } = fields;
  const initialLinks =
    firstLinks && new Uint32Array(memory.buffer, firstLinks.at, firstLinks.count);
  for (let entry = 0; entry < targets.length; entry++) {
    const record = places[entry]! * linkWords;
    links[record] = targets[entry]!;
    links[record + 1] = places[mirrors[entry]!]!;
    initialLinks?.set(links.subarray(record, record + 2), 2 * places[entry]!);
  }
  for (let node = 0; node < offsets.length; node++) {
    ends[2 * node] = offsets[node]!;
    ends[2 * node + 1] = offsets[node]! + (dialled[node] ?? 0);
  }
}

/** Reorders a per-edge table to match the half-links. */
function inHalfLinkOrder(table: Uint16Array, { places }: HalfLinks): Uint16Array {
  const ordered = new Uint16Array(table.length);
  for (let entry = 0; entry < places.length; entry++) ordered[places[entry]!] = table[entry]!;
  return ordered;
}

export function writeNetwork(plan: TrialPlan, network: Network, memory: WebAssembly.Memory): void {
  const write = (
    name: string,
    source: Uint32Array | Uint16Array | Int16Array,
    offset = 0,
  ): void => {
    const field = plan.fields[name];
    if (field === undefined) return;
    const bytes = new Uint8Array(source.buffer, source.byteOffset, source.byteLength);
    new Uint8Array(memory.buffer, field.at + offset, bytes.length).set(bytes);
  };
  const tables = delayTables(network, plan.clock);
  let delays = tables.table;
  const hasLinks = plan.linkWords > 0;
  if (network.topology.kind === "graph" && hasLinks) {
    const { csr } = network.topology;
    const links = halfLinks(csr);
    writeLinks(plan, csr, links, memory);
    if (network.latency.kind === "edge") delays = inHalfLinkOrder(delays, links);
  } else if (network.topology.kind === "graph") {
    const { csr, views } = network.topology;
    // Changing views are copied from here when each trial begins; see overlay.ts.
    if (views !== undefined) write("overlayStart", views.rows);
    else {
      write("offsets", csr.offsets);
      write("targets", csr.targets);
    }
  }
  write("delays", delays);
  if (tables.tail !== undefined) write("delays", tables.tail, delays.byteLength);
  write("inflation", tables.inflation);
  const rule = network.selection?.rule;
  if (rule !== undefined && "table" in rule) write("selection", rule.table);
  if (network.latency.kind === "distance") write("places", network.latency.places);
  writeEnvironment(plan, network, memory);
}
