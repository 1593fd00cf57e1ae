/**
 * Finds the weighted peers that rejection sampling misses, because nearly all weight lies on nodes that are ruled out.
 * Each peer takes two passes over all nodes, and has the same distribution as with rejection.
 */
import type { Workspace } from "../../shared/kernels/workspace.js";
import type { Distribution, SampleKey } from "./distribution.js";

/** A random stream that no kernel of the sampler uses. The slot is added in the low byte. */
const SCAN_STREAM = 0xf0000000;
const WORD_MAX = 2 ** 32 - 1;

/** The weight with which `node` chooses another node. */
type WeightOf = (node: number, peer: number) => number;

/** Extends a distribution, so that a single node gets fewer than k peers only if no other has a weight above 0. */
export function withScan(
  space: Workspace,
  nodes: number,
  weightOf: WeightOf,
  byRejection: Required<Omit<Distribution, "sampleOne">>,
): Distribution {
  /** Fills the slots from `found` on, and returns the new number of peers. */
  function complete(
    outAt: number,
    found: number,
    node: number,
    excluded: Iterable<number>,
    { k, distinct, seed, tick }: SampleKey,
  ): number {
    for (let slot = found; slot < k; slot++) {
      const taken = distinct === 1 ? space.u32.subarray(outAt / 4, outAt / 4 + slot) : [];
      const ruledOut = new Set([...excluded, ...taken]);
      const word = space.kernels.drawBelow(seed, SCAN_STREAM + slot, tick, node, WORD_MAX) >>> 0;
      const peer = pick(nodes, word / WORD_MAX, (id) =>
        ruledOut.has(id) ? 0 : weightOf(node, id),
      );
      if (peer === undefined) return slot;
      space.u32[outAt / 4 + slot] = peer;
    }
    return k;
  }
  return {
    ...byRejection,
    resample: (outAt, node, key) =>
      complete(outAt, byRejection.resample(outAt, node, key), node, [node], key),
    sampleExcept: (outAt, node, exclude, key) =>
      complete(outAt, byRejection.sampleExcept(outAt, node, exclude, key), node, exclude.ids, key),
  };
}

/** The node at which the running sum of the weights passes `share` of their total. Undefined if all weights are 0. */
function pick(nodes: number, share: number, weightOf: (id: number) => number): number | undefined {
  let total = 0;
  for (let id = 0; id < nodes; id++) total += weightOf(id);
  let left = share * total;
  let chosen: number | undefined;
  for (let id = 0; id < nodes && left >= 0; id++) {
    const weight = weightOf(id);
    if (weight > 0) chosen = id;
    left -= weight;
  }
  return chosen;
}
