/**
 * The layout of a routing table. All buckets share one array of contacts, and a "place" is an index into it. A bucket
 * occupies the places from `firstPlace` up to, but not including, `endPlace`.
 */
import { nodes, settings, shard, sizes } from "../model";
import { bucketCapacity } from "./capacities";

export function placeBuckets(): void {
  for (let bucket = 0; bucket < sizes.buckets; bucket++) {
    const capacity = bucketCapacity(nodes.length, settings.k, settings.wideBuckets ? 1 : 0, bucket);
    shard.bucketStarts[bucket + 1] = shard.bucketStarts[bucket] + capacity;
  }
}
export function firstPlace(bucket: u32): u32 {
  return shard.bucketStarts[bucket];
}
export function endPlace(bucket: u32): u32 {
  return shard.bucketStarts[bucket + 1];
}
