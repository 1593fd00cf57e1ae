/** Memory layout for rumor/contacts.ts. A contact is a compact call or reply, and a draft is a contact not yet sent. */
// @values
export const CONTACT_BYTES: u32 = 8;
/** Drafts in a block. */
export const DRAFTS: u32 = 512;
/** Byte offset in the scratch, after the drafts, of one list per tick of the current window ("stretch"). */
export const SORTED_LISTS: u32 = 8192;

// @offsets contact u32[CONTACT_BYTES / 4]
export const CONTACT_TO: u32 = 0;
/** Packs the sender's id (in as few bits as possible), the tick's offset in its stretch, and a two-bit kind. */
export const CONTACT_INFO: u32 = 1;

// @bits contact
/** ASKS: the contact asks for an answer. CARRIES: it carries the rumor. A draft with neither is only counted. */
export const ASKS: u32 = 1;
export const CARRIES: u32 = 2;

// Columns in the worker's scratch, with a u32 for each draft.
// @offsets drafts u8[SORTED_LISTS]
export const DRAFT_TO: u32 = 0; // length 4 * DRAFTS
export const DRAFT_FROM: u32 = 2048; // length 4 * DRAFTS
export const DRAFT_KIND: u32 = 4096; // length 4 * DRAFTS
export const DRAFT_RANDOM: u32 = 6144; // length 4 * DRAFTS
