/** The size of a report, for the steps and for the comparison with captured messages. */

function digits(bytes: u32): u32 {
  return bytes < 10 ? 1 : bytes < 100 ? 2 : 3;
}
/**
 * The size of a PEX message (BEP 10, BEP 11): length, type and extension id, then three bencoded strings. Each address
 * takes 6 bytes, and each added address also has a flag byte.
 */
export function pexBytes(added: u32, dropped: u32): u32 {
  const gained = (added << 2) + (added << 1);
  const lost = (dropped << 2) + (dropped << 1);
  return 36 + digits(gained) + gained + digits(added) + added + digits(lost) + lost;
}
