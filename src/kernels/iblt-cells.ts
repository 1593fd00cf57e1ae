/** The layout of a "cell", which is an entry of a table in iblt.ts and stores one symbol in iblt-rateless.ts. */

/** The first word of a cell counts its ids. These words hold the XORs of their checksums and of the ids themselves. */
export const CELL_CHECKSUM = 1;
export const CELL_ID_LOW = 2;
export const CELL_ID_HIGH = 3;
export const CELL_WORDS = 4;
