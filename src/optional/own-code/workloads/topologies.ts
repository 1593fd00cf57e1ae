/** The neighbours that a `topology` request suggests, as Maelstrom arranges them. The network itself connects all nodes. */

/** Lists the ids of a node's neighbours. It may include ids out of range, which `topologyOf` drops. */
type Neighbours = (node: number, nodeCount: number) => number[];

/** A tree that is numbered level by level. With 2 children each, node 0 has 1 and 2, node 1 has 3 and 4, and so on. */
function tree(childCount: number): Neighbours {
  return (node) => {
    const parent = Math.floor((node - 1) / childCount);
    const firstChild = childCount * node + 1;
    const children = Array.from({ length: childCount }, (_, index) => firstChild + index);
    return [parent, ...children];
  };
}

const SHAPES: Readonly<Record<string, Neighbours>> = {
  // A square that is filled row by row.
  grid(node, nodeCount) {
    const side = Math.ceil(Math.sqrt(nodeCount));
    const column = node % side;
    const below = node + side;
    const above = node - side;
    const neighbours = [below, above];
    if (column + 1 < side) neighbours.push(node + 1);
    if (column > 0) neighbours.push(node - 1);
    return neighbours;
  },
  line: (node) => [node - 1, node + 1],
  total: (node, nodeCount) => [...Array(nodeCount).keys()].filter((other) => other !== node),
  tree: tree(2),
  tree2: tree(2),
  tree3: tree(3),
  tree4: tree(4),
};

export const TOPOLOGIES = Object.keys(SHAPES);

/**
 * Maps the name of each node to the names of its neighbours.
 * @param shape an index of TOPOLOGIES
 */
export function topologyOf(shape: number, names: readonly string[]): Record<string, string[]> {
  const nodeCount = names.length;
  const nameOf = (node: number): string => names[node]!;
  const neighbours = SHAPES[TOPOLOGIES[shape]!]!;
  const exists = (node: number): boolean => node >= 0 && node < nodeCount;
  return Object.fromEntries(
    Array.from({ length: nodeCount }, (_, node) => [
      nameOf(node),
      neighbours(node, nodeCount).filter(exists).map(nameOf),
    ]),
  );
}
