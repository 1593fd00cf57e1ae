/** Finds a graph's weakly connected components, using union-find with path halving. */

export interface Components {
  readonly count: number;
  /** Number of nodes in the largest component. */
  readonly largest: number;
}

/** Links per node that the first pass follows. In most graphs they already connect all nodes. */
const FIRST_LINKS = 2;

/**
 * @param offsets links of node v are targets[offsets[v] .. offsets[v + 1])
 * @param counted the nodes that count towards the result; default: all. The links of all nodes are followed
 */
export function componentsOf(
  offsets: Uint32Array,
  targets: Uint32Array,
  counted?: Uint32Array,
): Components {
  const nodes = offsets.length - 1;
  const parents = new Uint32Array(nodes);
  for (let node = 0; node < nodes; node++) parents[node] = node;
  const graph = { offsets, targets, parents };
  const setsAfterFirstPass = unionLinks(graph, nodes, 0, FIRST_LINKS);
  // The second pass follows all remaining links: no node has more than `targets.length`.
  const sets = unionLinks(graph, setsAfterFirstPass, FIRST_LINKS, targets.length);
  if (sets === 1 && counted === undefined) {
    return { count: 1, largest: nodes };
  }
  const sizes = new Uint32Array(nodes);
  let count = 0;
  let largest = 0;
  for (let i = 0; i < (counted?.length ?? nodes); i++) {
    const size = ++sizes[rootOf(parents, counted?.[i] ?? i)]!;
    if (size === 1) count++;
    if (size > largest) largest = size;
  }
  return { count, largest };
}

/**
 * Joins each node with the targets of its links `from` .. `to` - 1, until only one set is left.
 * @returns how many of the `sets` are left
 */
function unionLinks(
  { offsets, targets, parents }: Readonly<Record<"offsets" | "targets" | "parents", Uint32Array>>,
  sets: number,
  from: number,
  to: number,
): number {
  let setsLeft = sets;
  for (let node = 0; node < parents.length && setsLeft > 1; node++) {
    let root = rootOf(parents, node);
    const end = Math.min(offsets[node + 1]!, offsets[node]! + to);
    for (let entry = offsets[node]! + from; entry < end; entry++) {
      const other = rootOf(parents, targets[entry]!);
      if (other === root) continue;
      // The root of a set is its smallest node.
      parents[Math.max(root, other)] = Math.min(root, other);
      root = Math.min(root, other);
      setsLeft--;
    }
  }
  return setsLeft;
}

function rootOf(parents: Uint32Array, node: number): number {
  let at = node;
  while (parents[at] !== at) {
    parents[at] = parents[parents[at]!]!;
    at = parents[at]!;
  }
  return at;
}
