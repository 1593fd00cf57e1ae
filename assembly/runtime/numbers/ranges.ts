/** Comparisons of ids without a branch. They use the sign bit, because V8 compiles a comparison to a branch. */

/** 0 for an offset in [0, size), otherwise 1. */
export function isOutside(offset: u32, size: u32): u32 {
  return (offset | (size - 1 - offset)) >>> 31;
}

/** Adds 1 to a number >= `node`, to skip the node itself. */
export function otherThan(node: u32, number: u32): u32 {
  return number + ((node - 1 - number) >>> 31);
}
