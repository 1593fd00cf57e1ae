/** Random stream ids for a round's calls. Bitmap-based and message-based rounds use the same streams. */

/** The low byte numbers the slot, bits 8..17 count attempts, 18..27 repeats. */
export const NEIGHBOUR: u32 = 0x40000000;
export const REPEAT: u32 = 0x50000000;
export const LOSS_OF_PUSH: u32 = 0x30000000;
export const LOSS_OF_REPLY: u32 = 0x31000000;
/** The stream of non-uniform choices. The full id of a draw is `stream | (attempt << RETRY_SHIFT) | slot`. */
export const CHOICE_STREAM: u32 = 0xf0000000;
/** The result when no peer or edge was found. */
export const NOBODY: u32 = 0xffffffff;
