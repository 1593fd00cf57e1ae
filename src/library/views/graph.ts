/**
 * A snapshot of an overlay's links between live nodes, as incoming and outgoing adjacency lists. Links to dead nodes
 * are counted, then omitted.
 */

/** Directed links, from each node to the nodes in its view. */
export interface OutGraph {
  readonly nodes: number;
  /** The live nodes. Dead nodes have no links. */
  readonly live: Uint32Array;
  /** Links of node v: outTargets[outOffsets[v] .. outOffsets[v + 1]). */
  readonly outOffsets: Uint32Array;
  readonly outTargets: Uint32Array;
  /** Links from live nodes to dead ones. */
  readonly deadLinks: number;
}

/** Adds the reverse direction: the nodes that link to v are inSources[inOffsets[v] .. inOffsets[v + 1]). */
export interface ViewGraph extends OutGraph {
  readonly inOffsets: Uint32Array;
  readonly inSources: Uint32Array;
}

export interface ViewSource {
  readonly nodes: number;
  isAlive(node: number): boolean;
  /** The number of entries in a node's view (its list of known peers). */
  sizeOf(node: number): number;
  /** Copies a node's view to `into` at offset `at`, and returns the number of ids copied. */
  copyView(node: number, into: Uint32Array, at: number): number;
}

export function snapshot(source: ViewSource): ViewGraph {
  const graph = outLinks(source);
  const { nodes, outOffsets, outTargets } = graph;
  // Counting sort of the links by target: count them, take prefix sums, then place each link.
  const inOffsets = new Uint32Array(nodes + 1);
  for (const target of outTargets) inOffsets[target + 1]!++;
  for (let node = 0; node < nodes; node++) inOffsets[node + 1]! += inOffsets[node]!;
  const next = inOffsets.slice();
  const inSources = new Uint32Array(outTargets.length);
  for (let node = 0; node < nodes; node++) {
    for (let entry = outOffsets[node]!; entry < outOffsets[node + 1]!; entry++) {
      inSources[next[outTargets[entry]!]!++] = node;
    }
  }
  return { ...graph, inOffsets, inSources };
}

/** A cheaper snapshot with only the outgoing links. */
export function outLinks(source: ViewSource): OutGraph {
  const { nodes } = source;
  const live = liveNodes(source);
  let allLinks = 0;
  for (const node of live) allLinks += source.sizeOf(node);
  const targets = new Uint32Array(allLinks);
  const outOffsets = new Uint32Array(nodes + 1);
  let liveLinks = 0;
  for (let node = 0; node < nodes; node++) {
    if (source.isAlive(node)) {
      // Append the whole view, then compact it in place so that only live targets remain.
      const end = liveLinks + source.copyView(node, targets, liveLinks);
      for (let entry = liveLinks; entry < end; entry++) {
        const target = targets[entry]!;
        if (source.isAlive(target)) targets[liveLinks++] = target;
      }
    }
    outOffsets[node + 1] = liveLinks;
  }
  const outTargets = targets.subarray(0, liveLinks);
  return { nodes, live, outOffsets, outTargets, deadLinks: allLinks - liveLinks };
}

export function liveNodes(source: Pick<ViewSource, "nodes" | "isAlive">): Uint32Array {
  const live = new Uint32Array(source.nodes);
  let count = 0;
  for (let node = 0; node < source.nodes; node++) {
    if (source.isAlive(node)) live[count++] = node;
  }
  return live.slice(0, count);
}
