/**
 * Splats a constant so that it stays in a register. V8 rebuilds a constant vector in every loop iteration, using three
 * instructions, unless the value appears to depend on an address.
 * @param address any even address
 */
export function heldWords(word: u32, address: u32): v128 {
  return i32x4.splat(word + (address & 1));
}
