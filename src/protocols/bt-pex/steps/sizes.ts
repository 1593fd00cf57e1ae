/** Computes the wire size of a peer exchange (PEX) message. The result is also compared with captured messages. */

/** Length, type and extension id (6 bytes), and the bencoded dictionary without its strings and their lengths (30). */
const FIXED_BYTES: u32 = 36;

/** The decimal digits of a bencoded string's length. */
function digits(bytes: u32): u32 {
  return bytes < 10 ? 1 : bytes < 100 ? 2 : 3;
}
/**
 * The size of a PEX message (BEP 10, BEP 11): length, type and extension id, then three bencoded strings. Each address
 * takes 6 bytes, and each added address also has a flag byte.
 */
export function pexBytes(added: u32, dropped: u32): u32 {
  // Both are 6 times the count, written as shifts because portable code has no plain product.
  const addedBytes = (added << 2) + (added << 1);
  const droppedBytes = (dropped << 2) + (dropped << 1);
  return FIXED_BYTES + digits(addedBytes) + addedBytes + digits(added) + added + digits(droppedBytes) + droppedBytes;
}
