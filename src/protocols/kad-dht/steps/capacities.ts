/** Computes the capacity of a routing table bucket. Both the memory layout (state.ts) and the steps use it. */

/**
 * Few nodes share a long prefix, so the last buckets are smaller than K.
 * @param wide 1: the first four buckets hold 128, 64, 32 and 16 contacts
 */
export function bucketCapacity(nodes: u32, k: u32, wide: u32, bucket: u32): u32 {
  const wideCapacity: u32 = wide == 1 && bucket < 4 ? 128 >>> bucket : 0;
  const limit: u32 = wideCapacity > k ? wideCapacity : k;
  // About nodes / 2^(bucket + 1) ids fall into the bucket's range. Leave room for twice that, plus 10.
  const populationBound: u32 = 8 + (((nodes >>> (bucket + 1)) + 1) << 1);
  return limit < populationBound ? limit : populationBound;
}
