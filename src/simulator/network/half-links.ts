/**
 * Splits each link into two half-links, one per endpoint, for protocols that keep state on links. A node's row begins
 * with the peers that the node dialled, followed by the peers that dialled the node. Each half-link stores the index of
 * its mirror, the same link in the row of the peer.
 */
import { InputError } from "../../shared/errors.js";
import type { Csr } from "./network.js";

export interface HalfLinks {
  /** u32[entries]: where each entry of the graph's rows moves within its row, so that dialled peers come first. */
  readonly places: Uint32Array;
  /** u32[entries]: for each entry of the graph's rows, the entry of the same link at its peer. */
  readonly mirrors: Uint32Array;
  /** u32[nodes]: links that each node dialled. */
  readonly dialled: Uint32Array;
}

/** @throws InputError for a graph whose edges go one way */
export function halfLinks({ offsets, targets, callers }: Csr): HalfLinks {
  const nodes = offsets.length - 1;
  const mirrors = new Uint32Array(targets.length);
  // Rows are sorted, so visiting nodes in ascending order reaches each peer's entries in row order.
  const next = offsets.slice(0, nodes);
  for (let node = 0; node < nodes; node++) {
    for (let entry = offsets[node]!; entry < offsets[node + 1]!; entry++) {
      const peer = targets[entry]!;
      const mirror = next[peer]!++;
      if (targets[mirror] !== node || mirror >= offsets[peer + 1]!) throw oneWay();
      mirrors[entry] = mirror;
    }
  }
  // Whether the entry's peer dialled (opened the link to) the row's node. `callers` has one bit per entry.
  const isCaller = (entry: number): boolean =>
    callers !== undefined && ((callers[entry >> 3]! >> (entry & 7)) & 1) === 1;
  const dialled = new Uint32Array(nodes);
  const places = new Uint32Array(targets.length);
  for (let node = 0; node < nodes; node++) {
    const first = offsets[node]!;
    const end = offsets[node + 1]!;
    let place = first;
    for (let entry = first; entry < end; entry++) if (!isCaller(entry)) places[entry] = place++;
    dialled[node] = place - first;
    for (let entry = first; entry < end; entry++) if (isCaller(entry)) places[entry] = place++;
  }
  return { places, mirrors, dialled };
}

function oneWay(): InputError {
  return new InputError(
    "network.directed must be false for a protocol that uses links, because replies travel " +
      "back over them; in an edge list, the first node of each pair dials the second",
  );
}
