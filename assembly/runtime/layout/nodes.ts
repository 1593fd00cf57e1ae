/** Memory layout of small per-node records: links, load counters, phases and turns. */
// @values
export const LOAD_BYTES: u32 = 12;
export const TURN_WORDS: u32 = 3;

// One end of a link, also called a half-link; see peers/overlay.ts.
// @offsets link u32[LINK_OWN + 1]
/** The node at the other end, and the half-link there. */
export const LINK_PEER: u32 = 0;
export const LINK_MIRROR: u32 = 1;
/** From here on: the protocol's own words. */
export const LINK_OWN: u32 = 2;

// A node's half-links: the index of the first that it dialled itself, and of the first that another node dialled.
// @offsets ends u32[2]
export const ENDS_DIALLED: u32 = 0;
export const ENDS_CALLERS: u32 = 1;

// @offsets queue of a link u32[2]
/** The tick until which the link is busy, and the bytes of that tick's capacity that are already used. */
export const QUEUE_BUSY: u32 = 0;
export const QUEUE_TAKEN: u32 = 1;

// @offsets load u32[LOAD_BYTES / 4]
/** Messages sent and received, the last round in which the node sent, and how many it sent in that round. */
export const LOAD_MESSAGES: u32 = 0;
export const LOAD_ROUND: u32 = 1;
export const LOAD_IN_ROUND: u32 = 2;

// A field that is read ahead; see nodes/ahead.ts.
// @offsets field ahead u32[2]
/** Its address, and the bytes of each node. */
export const AHEAD_AT: u32 = 0;
export const AHEAD_BYTES: u32 = 1;

// The nodes that act in the same tick of each period (a "phase"), as an index range in the list at PHASE_NODES_AT.
// @offsets phase u32[2]
export const PHASE_FIRST: u32 = 0;
export const PHASE_END: u32 = 1;

// @offsets turn u32[TURN_WORDS]
/** A cache entry of duePhase (peers/members.ts). Its key is tick + 1 and the interval; its value is the due phase. */
export const TURN_TICK: u32 = 0;
export const TURN_PERIODS: u32 = 1;
export const TURN_DUE: u32 = 2;
