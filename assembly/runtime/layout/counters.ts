/**
 * Indexes into a table of f64 counters, which covers one worker and one step of simulated time. A worker has one table
 * for what is sent and one for what arrives (SENT_COUNTS_AT and ARRIVED_COUNTS_AT in context.ts). The engine sums each
 * counter over the workers, except LAST_TICK.
 */
// @values
export const COUNTERS: u32 = 56;

// @offsets counters f64[COUNTERS]
/** Newly informed nodes. */
export const INFORMED: u32 = 0;
/** Copies sent. */
export const SENT: u32 = 1;
/** Requests sent. */
export const REQUESTED: u32 = 2;
/** Copies lost. */
export const LOST: u32 = 3;
/** Copies that arrived at a node that already had the rumor. */
export const REDUNDANT: u32 = 4;
export const REQUESTS_LOST: u32 = 5;
export const REQUESTS_ARRIVED: u32 = 6;
/** The last tick at which a node was informed, plus 1 so that 0 means none. The engine takes the workers' maximum. */
export const LAST_TICK: u32 = 7;
/** Arrivals that count as neither new nor redundant, such as shares of a sum, and replies. */
export const ARRIVED: u32 = 8;
/** Nodes that acted while spreading the rumor. If this stays 0 for a while, the rumor has died out. */
export const ACTIVE: u32 = 9;
/** Bytes sent beyond the fixed sizes of messages. */
export const BYTES: u32 = 10;
/** If nodes are placed in data centres and racks: bytes sent to another data centre, and to another local rack. */
export const CROSS_DC: u32 = 11;
export const CROSS_RACK: u32 = 12;
/** Copies that the network duplicated. */
export const DUPLICATED: u32 = 13;
/** Live nodes, and informed live nodes, at the end of a step. */
export const LIVE: u32 = 14;
export const LIVE_INFORMED: u32 = 15;
/** If nodes are placed in data centres and racks: bytes that the network carried, excluding lost messages. */
export const CARRIED: u32 = 16;
/** The worker's share of the bytes in the timing wheel, where messages wait until they are due, as a step ends. */
export const WAITING: u32 = 17;
/** Messages that entered the wheel, less those that left it. Timers do not count. */
export const UNDER_WAY: u32 = 18;
/** Two counters per kind of message: KIND_COUNTS + 2 * kind counts the messages sent, and the next one their bytes. */
export const KIND_COUNTS: u32 = 24; // length 2 * 16
