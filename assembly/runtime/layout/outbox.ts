/**
 * Memory layout of a worker's outbox (stages/outbox.ts). A few other tables of the worker share its block of memory.
 * The POST_ constants are byte offsets into that block, and `// length` gives a table's bytes.
 */
// @values
/** The outbox is flushed once it has this many entries. */
export const BATCH: u32 = 252;
/** The capacity is larger than BATCH, because a node adds the entries for all its peers at once. */
export const OUTBOX_ENTRIES: u32 = 320;
/** The number of bits in POST_FRESH, the bitmap of nodes that may just have got the rumor. */
export const FRESH_BITS: u32 = 16384;
/** The most nodes in POST_ACTORS, the list of those that act next. */
export const LISTED_ACTORS: u32 = 128;
/** The maximum number of deferred messages (see POST_DEFERRED), and the maximum bytes of each after its header. */
export const DEFERRED_MAX: u32 = 256;
export const DEFERRED_BYTES: u32 = 32;
/** The size of the largest message that POST_SINK has room for. */
export const SINK_MESSAGE_BYTES: u32 = 48;
/**
 * The offset of the last table, which has a row for each entry: the words that the protocol adds to its message.
 * The tables below all come before it, so this is also their total size.
 */
export const POST_WORDS: u32 = 55872;

// @offsets outbox u8[POST_WORDS]
// Entries are stored in columns of u32. Code refers to entry i by the address `entry = block + 4 * i`, so that its
// receiver is at `entry + POST_TO`, its sender at `entry + POST_FROM`, and so on.
export const POST_TO: u32 = 0; // length 4 * OUTBOX_ENTRIES
export const POST_FROM: u32 = 1280; // length 4 * OUTBOX_ENTRIES
export const POST_KIND: u32 = 2560; // length 4 * OUTBOX_ENTRIES
export const POST_PAYLOAD: u32 = 3840; // length 4 * OUTBOX_ENTRIES
/** The message's bytes beyond the fixed size of its kind. */
export const POST_BYTES: u32 = 5120; // length 4 * OUTBOX_ENTRIES
// The next four columns also hold intermediate results during a flush; see kernels/batch.ts.
/** The edge of the network's graph that leads to the receiver; or, if the entry was posted with WAITED, its wait. */
export const POST_EDGE: u32 = 6400; // length 4 * OUTBOX_ENTRIES
/** The delay in ticks. */
export const POST_DELAY: u32 = 7680; // length 4 * OUTBOX_ENTRIES
/** A random u32. At the end of a flush, it is the message's address in the wheel. */
export const POST_RANDOM: u32 = 8960; // length 4 * OUTBOX_ENTRIES
/** The index at which the sender's edges begin in the graph's adjacency list. */
export const POST_ROW: u32 = 10240; // length 4 * OUTBOX_ENTRIES
/** Message counts (u32) and byte totals (f64). The index is the low byte of a message's kind. */
export const POST_TALLIES: u32 = 11520; // length 4 * 256
export const POST_SIZES: u32 = 12544; // length 8 * 256
// A flush appends each entry to a list of the wheel. Two dummy lists let it treat special entries like all others.
/** A list that never has room. It sends the entries that are due in the far future to the slow path. */
export const POST_FULL_LIST: u32 = 14592; // length LIST_BYTES
/** A list that takes the lost messages and is never delivered, and its memory. */
export const POST_SINK_LIST: u32 = 14608; // length LIST_BYTES
export const POST_SINK: u32 = 14656; // length SINK_MESSAGE_BYTES * OUTBOX_ENTRIES
/** A bitmap of the nodes that may have got the rumor in this tick; see rumor/infection.ts. */
export const POST_FRESH: u32 = 30016; // length FRESH_BITS / 8
/** The ids of the next nodes that act in this tick, without those that are down or paused; see timers.ts. */
export const POST_ACTORS: u32 = 32064; // length 4 * LISTED_ACTORS
/**
 * Messages that the engine itself creates during a batch, such as timers, are "deferred" until the flush, so that they
 * do not overtake the entries (stages/deferred.ts). They have their own copy of the columns POST_TO to POST_ROW.
 */
export const POST_DEFERRED: u32 = 32576; // length POST_TALLIES
/** The words that follow the header of each deferred message. */
export const POST_DEFERRED_WORDS: u32 = 44096; // length DEFERRED_MAX * DEFERRED_BYTES
/** The addresses of the entries and of the deferred messages, in the order in which they enter the wheel. */
export const POST_ORDER: u32 = 52288; // length 4 * OUTBOX_ENTRIES + 4 * DEFERRED_MAX
/** A further column, for entries over connections: the delay before slow nodes, queues and resends add to it. */
export const POST_LATENCY: u32 = 54592; // length 4 * OUTBOX_ENTRIES
