/**
 * Four copies of a constant that stay in a register. V8 builds a constant vector again in each pass of a loop, with three
 * instructions. It does not when the value seems to depend on an address.
 * @param address any even one
 */
export function heldWords(word: u32, address: u32): v128 {
  return i32x4.splat(word + (address & 1));
}
