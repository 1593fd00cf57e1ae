/**
 * Finds the weighted peers that rejection sampling misses, because nearly all weight lies on nodes that are ruled out.
 * Each peer takes two passes over all nodes, and has the same distribution as with rejection.
 */
import { NO_PEER, STRIP_NODES } from "../../kernels/peer-sampling.js";
import type { Workspace } from "../../kernels/backend/workspace.js";
import type { Distribution, SampleKey } from "./distribution.js";

/** A random stream that no kernel of the sampler uses. The slot is added in the low byte. */
const SCAN_STREAM = 0xf0000000;
const WORD_MAX = 2 ** 32 - 1;
/** The weighted kernels use only this much of the scratch. The rest has room for the peers of a strip. */
const KERNEL_SCRATCH_BYTES = 4 * STRIP_NODES * 4;

/** The kernels of a weighted distribution, which give up on a peer after 2^20 attempts. */
interface Rejection extends Pick<Distribution, "sampleExcept"> {
  /** Like `Distribution.sample`, for the nodes from .. to - 1 within their strips. A slot that fails gets NO_PEER. */
  sampleRange(outAt: number, from: number, to: number, key: SampleKey): number;
}

/** The weight with which `node` chooses another node. */
type WeightOf = (node: number, peer: number) => number;

/** A distribution in which a single node gets fewer than k peers only if no other has a weight above 0. */
export function withScan(
  space: Workspace,
  nodes: number,
  weightOf: WeightOf,
  byRejection: Rejection,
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
    sample(outAt, strip, strips, key) {
      const to = Math.min(nodes, (strip + strips) * STRIP_NODES);
      return byRejection.sampleRange(outAt, strip * STRIP_NODES, to, key);
    },
    resample(outAt, node, key) {
      const stripAt = key.scratchAt + KERNEL_SCRATCH_BYTES;
      const hasAll = byRejection.sampleRange(stripAt, node, node + 1, key) === NO_PEER;
      const firstWord = stripAt / 4 + (node % STRIP_NODES) * key.k;
      const peers = space.u32.subarray(firstWord, firstWord + key.k);
      space.u32.set(peers, outAt / 4);
      return hasAll ? key.k : complete(outAt, peers.indexOf(NO_PEER), node, [node], key);
    },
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
