/** The neighbours that a `topology` request suggests, as Maelstrom arranges them. The network itself connects all nodes. */

type Neighbours = (node: number, nodes: number) => number[];

const tree =
  (width: number): Neighbours =>
  (node) => [
    Math.floor((node - 1) / width),
    ...Array.from({ length: width }, (_, child) => width * node + child + 1),
  ];

/** These may return ids out of range, which `topologyOf` drops. */
const SHAPES: Readonly<Record<string, Neighbours>> = {
  grid(node, nodes) {
    const side = Math.ceil(Math.sqrt(nodes));
    const column = node % side;
    return [
      node + side,
      node - side,
      column + 1 < side ? node + 1 : -1,
      column > 0 ? node - 1 : -1,
    ];
  },
  line: (node) => [node - 1, node + 1],
  total: (node, nodes) => [...Array(nodes).keys()].filter((other) => other !== node),
  tree: tree(2),
  tree2: tree(2),
  tree3: tree(3),
  tree4: tree(4),
};

export const TOPOLOGIES = Object.keys(SHAPES);

/** @param shape an index of TOPOLOGIES */
export function topologyOf(shape: number, names: readonly string[]): Record<string, string[]> {
  const nodes = names.length;
  const nameOf = (node: number): string => names[node]!;
  const neighbours = SHAPES[TOPOLOGIES[shape]!]!;
  const exists = (node: number): boolean => node >= 0 && node < nodes;
  return Object.fromEntries(
    Array.from({ length: nodes }, (_, node) => [
      nameOf(node),
      neighbours(node, nodes).filter(exists).map(nameOf),
    ]),
  );
}
