/** Per-round counters of the bit path, which simulates a rumor with one bit per node. Each constant indexes an f64. */
// @values
export const ROUND_COUNTS: u32 = 10;

// @offsets round f64[ROUND_COUNTS]
/** Copies of the rumor in calls and in answers, and the copies that were lost. */
export const PUSHED: u32 = 0;
export const REPLIED: u32 = 1;
export const LOST: u32 = 2;
/** Nodes that the round informed. */
export const GAINED: u32 = 3;
/** Only bit-calls.ts counts these: calls without the rumor, nodes that are up, and the informed ones among them. */
export const REQUESTS: u32 = 4;
export const LIVE: u32 = 5;
export const LIVE_INFORMED: u32 = 6;
/** With zones: total bytes carried, and bytes that crossed into another data centre or rack. */
export const CARRIED: u32 = 7;
export const CROSS_DC: u32 = 8;
export const CROSS_RACK: u32 = 9;
