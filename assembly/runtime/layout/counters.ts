/** The counters of one worker and step. SENT_COUNTS_AT and ARRIVED_COUNTS_AT each point to such a table. */
// @values
export const COUNTERS: u32 = 56;

// @offsets counters f64[COUNTERS]
/** Newly informed nodes. */
export const INFORMED: u32 = 0;
/** SENT and LOST count messages that carry what is spread. The REQUEST counters count all other messages. */
export const SENT: u32 = 1;
export const REQUESTED: u32 = 2;
export const LOST: u32 = 3;
/** Copies that arrived at a node that already had the rumor. */
export const REDUNDANT: u32 = 4;
export const REQUESTS_LOST: u32 = 5;
export const REQUESTS_ARRIVED: u32 = 6;
/** Tick + 1 at which a node was last informed; combined by maximum, all others by sum. */
export const LAST_TICK: u32 = 7;
/** Arrivals that count as neither new nor redundant, such as shares of a sum, and replies. */
export const ARRIVED: u32 = 8;
/** Nodes that acted while spreading the rumor. If this stays 0 for a while, the rumor has died out. */
export const ACTIVE: u32 = 9;
/** Bytes sent beyond the fixed sizes of messages. */
export const BYTES: u32 = 10;
/** With zones: bytes taken into another data centre, and into another rack of the same one. */
export const CROSS_DC: u32 = 11;
export const CROSS_RACK: u32 = 12;
/** Second copies of messages with the rumor, which the network created. */
export const DUPLICATED: u32 = 13;
/** Live nodes, and informed live nodes, at the end of a step. */
export const LIVE: u32 = 14;
export const LIVE_INFORMED: u32 = 15;
/** With zones: bytes that the network carried, excluding lost messages. */
export const CARRIED: u32 = 16;
/** With links: the worker's share of the bytes in the timing wheel as a step ends (WAITING_BYTES in context.ts). */
export const WAITING: u32 = 17;
/** Messages that entered the wheel, less those that left it. Timers do not count. */
export const UNDER_WAY: u32 = 18;
/** With links: two doubles per message kind, the messages and the bytes sent. */
export const KIND_COUNTS: u32 = 24; // length 2 * 16
