/** Turns masks into lists, for the kernels that work on sets and on trees. */

/**
 * Appends base + bit for each set bit to the list that ends at `next`, and returns its new end. The number of bits is
 * unpredictable, so `atOnce` entries, 2 or 3, are written whether they exist or not.
 * @inline */
export function appendBits<Bits extends number>(next: u32, base: u32, bits: Bits, atOnce: u32): u32 {
  const end = next + (<u32>popcnt(bits) << 2);
  do {
    store<u32>(next, base + <u32>ctz(bits));
    bits = <Bits>(bits & (bits - 1));
    store<u32>(next, base + <u32>ctz(bits), 4);
    bits = <Bits>(bits & (bits - 1));
    if (atOnce == 3) {
      store<u32>(next, base + <u32>ctz(bits), 8);
      bits = <Bits>(bits & (bits - 1));
    }
    next += 4 * atOnce;
  } while (bits != 0);
  return end;
}

/** The same without a loop, for a mask whose `width` is 2 or 4 bits. It may write one entry past the new end. @inline */
export function appendFewBits(next: u32, base: u32, bits: u32, width: u32): u32 {
  store<u32>(next, base);
  next += (bits & 1) << 2;
  store<u32>(next, base + 1);
  next += (bits & 2) << 1;
  if (width == 2) return next;
  store<u32>(next, base + 2);
  next += bits & 4;
  store<u32>(next, base + 3);
  return next + ((bits & 8) >>> 1);
}
