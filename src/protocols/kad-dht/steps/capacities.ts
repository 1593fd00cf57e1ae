/** The size of a bucket, for the declaration and for the steps. */

/**
 * Few nodes share a long prefix, so the last buckets are smaller than K.
 * @param wide 1: the first four buckets hold 128, 64, 32 and 16 contacts
 */
export function bucketCapacity(nodes: u32, k: u32, wide: u32, bucket: u32): u32 {
  const first: u32 = wide == 1 && bucket < 4 ? 128 >>> bucket : 0;
  const most: u32 = first > k ? first : k;
  const capacity: u32 = 8 + (((nodes >>> (bucket + 1)) + 1) << 1);
  return most < capacity ? most : capacity;
}
