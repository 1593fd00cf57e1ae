/** The Hilbert curve, which orders the cells of a square so that consecutive cells are adjacent. */

/**
 * The position of cell (x, y) along the curve (Hilbert 1891). Descends one quadrant at a time, rotating the
 * coordinates.
 * @param order the square has 2^order cells a side, 1 .. 26 (the position stays exact in a double)
 * @param x whole, 0 .. 2^order - 1
 * @param y whole, 0 .. 2^order - 1
 * @returns 0 .. 4^order - 1
 */
export function hilbertIndex(order: number, x: number, y: number): number {
  let column = x;
  let row = y;
  let index = 0;
  for (let side = 2 ** (order - 1); side >= 1; side /= 2) {
    const right = (column & side) === 0 ? 0 : 1;
    const upper = (row & side) === 0 ? 0 : 1;
    // The curve visits the quadrants in this order: lower left 0, upper left 1, upper right 2, lower right 3.
    index += side * side * ((3 * right) ^ upper);
    column &= side - 1;
    row &= side - 1;
    if (upper === 1) continue;
    // Rotate for the lower quadrants: swap the axes, and also mirror them in the right-hand one.
    const across = right === 1 ? side - 1 - row : row;
    row = right === 1 ? side - 1 - column : column;
    column = across;
  }
  return index;
}
