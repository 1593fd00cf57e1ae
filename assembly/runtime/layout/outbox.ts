/**
 * Memory layout of a worker's outbox (stages/outbox.ts), which collects sent messages ("entries") so that they are
 * processed in batches. Other per-worker tables share the block. The POST_ constants are byte offsets from OUTBOX_AT.
 */
// @values
/** The outbox is flushed at BATCH entries. Its capacity, OUTBOX_ENTRIES, leaves room for one more node's peers. */
export const BATCH: u32 = 252;
export const OUTBOX_ENTRIES: u32 = 320;
/** Capacities of POST_FRESH and POST_ACTORS. */
export const FRESH_BITS: u32 = 16384;
export const LISTED_ACTORS: u32 = 128;
/** Maximum number of deferred items, and maximum size of each without its header. */
export const DEFERRED_MAX: u32 = 256;
export const DEFERRED_BYTES: u32 = 32;
/** Start of the entries' own words, in one message-sized row per entry. */
export const POST_WORDS: u32 = 54592;

// @offsets outbox u8[POST_WORDS]
/** Columns with a u32 for each entry. An entry is the address of its word in the first column. */
export const POST_TO: u32 = 0; // length 4 * OUTBOX_ENTRIES
export const POST_FROM: u32 = 1280; // length 4 * OUTBOX_ENTRIES
export const POST_KIND: u32 = 2560; // length 4 * OUTBOX_ENTRIES
export const POST_PAYLOAD: u32 = 3840; // length 4 * OUTBOX_ENTRIES
export const POST_BYTES: u32 = 5120; // length 4 * OUTBOX_ENTRIES
export const POST_EDGE: u32 = 6400; // length 4 * OUTBOX_ENTRIES
export const POST_DELAY: u32 = 7680; // length 4 * OUTBOX_ENTRIES
export const POST_RANDOM: u32 = 8960; // length 4 * OUTBOX_ENTRIES
export const POST_ROW: u32 = 10240; // length 4 * OUTBOX_ENTRIES
/** Message counts (u32) and byte totals (f64), indexed by kind and counting flags. Then a list that is always full. */
export const POST_TALLIES: u32 = 11520; // length 4 * 256
export const POST_SIZES: u32 = 12544; // length 8 * 256
export const POST_FULL_LIST: u32 = 14592; // length LIST_BYTES
/** A list for lost messages, and its memory for entries of up to 48 bytes. */
export const POST_SINK_LIST: u32 = 14608; // length LIST_BYTES
export const POST_SINK: u32 = 14656; // length 48 * OUTBOX_ENTRIES
/** Nodes that may have got the rumor in this tick; see rumor/infection.ts. */
export const POST_FRESH: u32 = 30016; // length FRESH_BITS / 8
/** Actors that are known to be awake; see timers.ts. */
export const POST_ACTORS: u32 = 32064; // length 4 * LISTED_ACTORS
/** The items of stages/deferred.ts: the same columns once more, and the words of each item behind its header. */
export const POST_DEFERRED: u32 = 32576; // length POST_TALLIES
export const POST_DEFERRED_WORDS: u32 = 44096; // length DEFERRED_MAX * DEFERRED_BYTES
/** The entries and the deferred items, in the order in which they enter the wheel. */
export const POST_ORDER: u32 = 52288; // length 4 * OUTBOX_ENTRIES + 4 * DEFERRED_MAX
