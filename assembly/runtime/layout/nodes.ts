/** Memory layout of small records about nodes. */
// @values
export const LOAD_BYTES: u32 = 12;
export const TURN_WORDS: u32 = 3;

// A link is a lasting relation between two nodes (peers/overlay.ts). Each of them has a record of it, its "half-link".
// @offsets link u32[LINK_OWN + 1]
/** The node at the other end, and the index of that node's half-link. */
export const LINK_PEER: u32 = 0;
export const LINK_MIRROR: u32 = 1;
/** From here on: the protocol's own words. */
export const LINK_OWN: u32 = 2;

// A node's half-links are adjacent in one table. Those of the links that it opened ("dialled") itself come first.
// @offsets ends u32[2]
/** The index of the node's first half-link. */
export const ENDS_DIALLED: u32 = 0;
/** The index at which the half-links of the links that other nodes opened begin. */
export const ENDS_CALLERS: u32 = 1;

// The message counters of one node.
// @offsets load u32[LOAD_BYTES / 4]
/** The number of messages that the node has sent or received. */
export const LOAD_MESSAGES: u32 = 0;
/** The last round in which the node sent, and how many messages it sent in that round. */
export const LOAD_ROUND: u32 = 1;
export const LOAD_IN_ROUND: u32 = 2;

// A field is an array with some state of every node. This record names a field to prefetch (nodes/ahead.ts).
// @offsets field ahead u32[2]
/** The address of the array, and its bytes per node. */
export const AHEAD_AT: u32 = 0;
export const AHEAD_BYTES: u32 = 1;

// A node acts once per gossip period, and its "phase" is the tick of the period in which it does. The engine keeps a
// list of the nodes sorted by phase. Those of one phase have the indexes [PHASE_FIRST, PHASE_END) in that list.
// @offsets phase u32[2]
export const PHASE_FIRST: u32 = 0;
export const PHASE_END: u32 = 1;

// Some events happen at each node only once in n periods. Each node then has a number from 0 to n - 1, and the numbers
// take turns, one per period. This record caches whose turn it is (duePhase in peers/members.ts).
// @offsets turn u32[TURN_WORDS]
/** The tick for which the record is valid, plus 1, so that 0 means an empty cache. */
export const TURN_TICK: u32 = 0;
/** The n for which the record is valid. */
export const TURN_PERIODS: u32 = 1;
/** The number whose turn it is. */
export const TURN_DUE: u32 = 2;
