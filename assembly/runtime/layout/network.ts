/**
 * Memory layout of partitions, link rates, connections and geographic positions. Each `@offsets` section lists the
 * indexes of one record. A comment that names several things describes the constants below it, in order.
 */
// @values
export const CUT_WORDS: u32 = 6;
export const PLANNED_CUT_WORDS: u32 = 8;
export const STALL_WORDS: u32 = 8;
/** @public Only the check of offsets reads it. */
export const RECOVERY_WORDS: u32 = 4;
export const TRAFFIC_WORDS: u32 = 16;
/** Words of a connection, without and with shared downlinks. */
export const CONNECTION_WORDS: u32 = 4;
export const NUMBERED_CONNECTION_WORDS: u32 = 7;

// A partition ("cut") separates the nodes inside it from the others. The worker's context (context.ts) stores one
// active partition directly, as the id range [BLOCK_FIRST, BLOCK_END). Any further ones use this record.
// @offsets cut u32[CUT_WORDS]
/** The nodes inside have the ids [FIRST_ID, END_ID), unless ROLE_BIT is set. */
export const FIRST_ID: u32 = 0;
export const END_ID: u32 = 1;
/** If the nodes inside are chosen by role: the bit that marks them in their words at OUTAGE_HITS_AT. Otherwise 0. */
export const ROLE_BIT: u32 = 2;
/** The PASSES_ flags below, which say what the partition lets through. */
export const CUT_PASSES: u32 = 3;
/** A "partial" partition cuts its nodes off from this id range only. For any other partition both words are 0. */
export const OTHERS_FIRST_ID: u32 = 4;
export const OTHERS_END_ID: u32 = 5;
// @offsets cut u32[CUT_WORDS..PLANNED_CUT_WORDS]
/** In the table of all partitions: it lasts for the ticks [CUT_FROM, CUT_UNTIL). */
export const CUT_FROM: u32 = 6;
export const CUT_UNTIL: u32 = 7;

// @bits passes
/** A partition may let through messages from the nodes inside it, messages to them, and messages over connections. */
export const PASSES_OUT: u32 = 1;
export const PASSES_IN: u32 = 2;
export const PASSES_CONNECTIONS: u32 = 4;

// @offsets rates f64[CLASS_RATES + 1]
/** Bytes per tick in each direction, and the ticks that a message may wait. */
export const UP: u32 = 0;
export const DOWN: u32 = 1;
export const LONGEST_WAIT: u32 = 2;
/** From here on: bytes per tick up and down for each class of nodes. */
export const CLASS_RATES: u32 = 4;

// The traffic of one node. A "burst" is the large messages that it sends in one tick, which share its uplink.
// A "transfer" is a large message that has a share of its downlink. See network/transport.ts.
// @offsets traffic f64[TRAFFIC_WORDS / 2]
/** The time at which the node's small messages will have left. */
export const SMALL_BUSY: u32 = 0;
/** The time at which its open burst, the one that still collects messages, starts to leave. */
export const BURST_START: u32 = 1;
/** All open transfers progress equally. This is the running total of the bytes that each gets, modulo SERVED_WRAP. */
export const SERVED: u32 = 2;
/** The time at which the node's downlink will be idle. */
export const DRAINED: u32 = 3;
// @offsets traffic u32[TRAFFIC_WORDS]
/** The number of open transfers, and the tick at which SERVED was last updated. */
export const OPEN_TRANSFERS: u32 = 8;
export const SERVED_TICK: u32 = 9;
/** The first and the last message of the node's open burst. */
export const BURST_FIRST: u32 = 10;
export const BURST_LAST: u32 = 11;
/** The nodes that have an open burst form a linked list. This link is the next node's id + 1, or 0 at the end. */
export const BURST_NEXT: u32 = 12;
/** The latest tick at which a delayed message from the node is due. */
export const LATE_UNTIL: u32 = 13;
/** The latest tick at which a message over a connection leaves the queue of the node's downlink. */
export const HELD_UNTIL: u32 = 14;
/** A count: the undelivered messages to this node that have a sequence number (see NEXT_NUMBER). */
export const NUMBERED: u32 = 15;

// @offsets connection u32[CONNECTION_WORDS]
/** The window in bytes, 0 until data is sent; the last tick with data. */
export const WINDOW: u32 = 0;
export const USED: u32 = 1;
/** For its delayed messages: the latest tick at which one reaches the peer, and at which one is complete. */
export const REACH: u32 = 2;
export const DUE: u32 = 3;
// On a shared downlink, a message could finish before an earlier transfer from the same peer. So the receiver gives
// sequence numbers to transfers and to the messages behind them, and delivers them in that order.
// @offsets connection u32[CONNECTION_WORDS..NUMBERED_CONNECTION_WORDS]
/** The sequence number to assign next. */
export const NEXT_NUMBER: u32 = 4;
/** The sequence number of the message whose turn it is to be delivered. It equals NEXT_NUMBER if none is waiting. */
export const TURN: u32 = 5;
/** The tick at which the receiver next checks whether message number TURN is complete. Later messages wait for it. */
export const NEXT_LOOK: u32 = 6;

// A connection stalls while its sender waits for an acknowledgement; see network/stalls.ts.
// @offsets stall u32[STALL_WORDS]
/** The sender sends nothing new in the ticks [STALL_FROM, RESUME). RESUME is 0 until the first recovery. */
export const STALL_FROM: u32 = 0;
export const RESUME: u32 = 1;
/** The tick at which the waiting messages begin to leave, and their bytes. */
export const FLUSH: u32 = 2;
export const WAITING_SIZE: u32 = 3;
/** Ticks by which the round trip that the sender measured at RESUME was too long. */
export const ROUND_TRIP_EXCESS: u32 = 4;
/** Bytes of the window that losses in large messages have left; 0 before the first. See congestion.ts. */
export const SHRUNK_WINDOW: u32 = 5;
/**
 * For a message that a partition stopped halfway (interruptions.ts). The low 31 bits are a tick, and the top bit is the
 * flag NEVER_COMPLETE. Without the flag, the message resumes at that tick. With it, the connection breaks at that tick.
 */
export const INTERRUPTED_UNTIL: u32 = 6;
/** The tick (not an address) at which the connection breaks; 0 when its stall ends with an acknowledgement. */
export const BREAKS_AT: u32 = 7;

// How a lost segment is recovered; see resends.ts. Each word is a tick, or NO_TICK when that never happens.
// @offsets recovery u32[RECOVERY_WORDS]
/** The send time of the first transmission that reaches the receiver. */
export const GETS_THROUGH: u32 = 0;
/** The acknowledgement reaches the sender. Without one the connection breaks. */
export const ACKNOWLEDGED: u32 = 1;
/** The sender stops sending new segments. */
export const STOPS_SENDING: u32 = 2;
/** The send time of a later segment whose acknowledgement is lost. Its round trip is measured up to ACKNOWLEDGED. */
export const TIMED_SEGMENT: u32 = 3;

// When a node evicts a busy connection from its full table, it notes the tick at which the last message arrives, so
// that later ones cannot overtake it. A "cell" holds that tick for the peers that hash to it (network/forgotten.ts).
// @offsets forgotten u32[2]
/** The latest tick in any cell, and the index at which the cells begin. */
export const FORGOTTEN_UNTIL: u32 = 0;
export const FORGOTTEN_CELLS: u32 = 1;

// A table of delays in ticks, ascending.
// @offsets quantiles u16[QUANTILE_ENTRIES]
export const LEAST_QUANTILE: u32 = 0;

// A node's place on the globe, as a unit vector.
// @offsets place i16[4]
export const PLACE_X: u32 = 0;
export const PLACE_Y: u32 = 1;
export const PLACE_Z: u32 = 2;
