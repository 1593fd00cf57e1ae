/** Sizes and places of a shard's work area. This file has no imports, so the TypeScript bundle folds its constants. */

/** Entries of a batch: 4 strips of the sampling kernel. Its lists stay in the first two caches. */
export const BATCH: u32 = 512;
/** A list has room for a batch of u64. The spare cache line keeps the lists in different sets of the cache. */
export const LIST_BYTES: u32 = 4160;
export const LISTS_BYTES: u32 = 104000;
/** For each peer of a node: a batch of peers, a batch of edges, and the scratch of the sampling kernel. */
export const SAMPLING_BYTES_PER_PEER: u32 = 5120;
export const SETS: u32 = 3;
/** Tallies of a shard: those of the cells, the bits in all sets of known updates, and the nodes that wrote all updates. */
export const TALLY_COUNT: u32 = 16;
export const KNOWN_PAIRS: u32 = 14;
export const COMPLETE_NODES: u32 = 15;

export const enum List {
  /** The form of the trees, then the words of `Word`. */
  words,
  /** Nodes whose turn it is. */
  pushers, comparers,
  /** Pushes that arrived. */
  receivers, pushed, filterKeys, unseen,
  /** Pulled keys that arrived. */
  pullers, pulled,
  /** Requests to compare that arrived. */
  askers, answerers, delays, askerTrees, answererTrees,
  /** Of the requests whose roots differ: their place in the lists above, and their differing leaves. */
  places, masks,
  /** Writes. `numbers` also receives the numbers of compared hashes, and is the scratch of merkleUpdate. */
  writerNodes, keys, oldVersions, newVersions, numbers,
  /** Updates that every live node must have. */
  wanted,
  /** Pushes to send, four words each. They take the room of three lists. */
  outbox,
}

/** A node's row has these sets of updates, with a bit for each update. */
export const enum Updates {
  /** The node has them, or a later version of their key. */
  known,
  /** To push in the next turn. */
  hot,
  /** Known, but not in the tree yet. */
  unwritten,
}

export const enum Word {
  pushers = 8, comparers, writers, measurements,
  /** Bytes from the start of a replica to its root, and to its versions. */
  rootOffset, versionsOffset,
}

/** Trees have this fan-out, as a power of two, and at most 64 leaves, as merkleDiffPairs needs. */
export const FANOUT_BITS: u32 = 4;
export const LEAF_BITS_MAX: u32 = 6;
/** A prime above the largest number of keys. Its multiples visit every key once, far apart. */
export const KEY_STRIDE: u32 = 4133;
export const HASH_BYTES: u32 = 8;
/** Flag in the payload of a request to compare: the sender lost its state. The other bits are the delay of the link. */
export const WITHOUT_REPLICA: u32 = 0x40000000;
