/**
 * Prepares a graph for protocols that keep state on links. A link has two half-links, one at each of its nodes.
 *
 * The graph is in compressed sparse rows: a node's row, targets[offsets[node] .. offsets[node + 1]), lists its peers in
 * ascending order. An entry is an index into `targets`, so each entry is one half-link. The engine stores a row in
 * another order: first the peers that the node dialled (opened the link to), and then the peers that dialled the node.
 *
 * For example, if node 0 dialled node 1, and node 1 dialled node 2:
 *
 *     row of node   0 | 1  1 | 2
 *     entry         0 | 1  2 | 3
 *     targets       1 | 0  2 | 1
 *     mirrors       1 | 0  3 | 2
 *     places        0 | 2  1 | 3
 *     dialled       1 | 1    | 0
 */
import { InputError } from "../../shared/errors.js";
import type { Csr } from "./network.js";

export interface HalfLinks {
  /** For each entry, its index in the engine's order. */
  readonly places: Uint32Array;
  /** For each entry, the entry of the same link in the peer's row. Both are in the graph's order. */
  readonly mirrors: Uint32Array;
  /** For each node, the number of peers that it dialled. */
  readonly dialled: Uint32Array;
}

/** @throws InputError for a graph whose edges go one way */
export function halfLinks(graph: Csr): HalfLinks {
  const mirrors = findMirrors(graph);
  const { places, dialled } = orderDialledFirst(graph);
  return { places, mirrors, dialled };
}

function findMirrors({ offsets, targets }: Csr): Uint32Array {
  const nodes = offsets.length - 1;
  const mirrors = new Uint32Array(targets.length);
  // For each row, its first entry that is not yet the mirror of another. The loop visits nodes in ascending order, and
  // rows list them in that order too. So the first unmatched entry in a peer's row must be the current node.
  const firstUnmatched = offsets.slice(0, nodes);
  for (let node = 0; node < nodes; node++) {
    for (let entry = offsets[node]!; entry < offsets[node + 1]!; entry++) {
      const peer = targets[entry]!;
      const mirror = firstUnmatched[peer]!++;
      if (targets[mirror] !== node || mirror >= offsets[peer + 1]!) throw directedGraphError();
      mirrors[entry] = mirror;
    }
  }
  return mirrors;
}

function orderDialledFirst({ offsets, targets, callers }: Csr): Omit<HalfLinks, "mirrors"> {
  const nodes = offsets.length - 1;
  // `callers` has one bit per entry, which is set if the peer dialled the row's node.
  const peerDialled = (entry: number): boolean =>
    callers !== undefined && ((callers[entry >> 3]! >> (entry & 7)) & 1) === 1;
  const dialled = new Uint32Array(nodes);
  const places = new Uint32Array(targets.length);
  for (let node = 0; node < nodes; node++) {
    const first = offsets[node]!;
    const end = offsets[node + 1]!;
    let place = first;
    for (let entry = first; entry < end; entry++) if (!peerDialled(entry)) places[entry] = place++;
    dialled[node] = place - first;
    for (let entry = first; entry < end; entry++) if (peerDialled(entry)) places[entry] = place++;
  }
  return { places, dialled };
}

function directedGraphError(): InputError {
  return new InputError(
    "network.directed must be false for a protocol that uses links, because replies travel " +
      "back over them; in an edge list, the first node of each pair dials the second",
  );
}
