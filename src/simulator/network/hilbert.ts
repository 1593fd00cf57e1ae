/** The Hilbert curve, which orders the cells of a square so that consecutive cells are adjacent. */

/**
 * The position of cell (x, y) along the curve (Hilbert 1891). The curve visits a square's quadrants in this order, and
 * fills each of them with a smaller copy of itself:
 *
 *     1 2
 *     0 3
 *
 * Each pass of the loop finds the cell's quadrant, counts the cells of the earlier quadrants, and descends into it.
 * @param order the square has 2^order cells a side, 1 .. 26 (the position stays exact in a double)
 * @param x whole, 0 .. 2^order - 1
 * @param y whole, 0 .. 2^order - 1
 * @returns 0 .. 4^order - 1
 */
export function hilbertIndex(order: number, x: number, y: number): number {
  let column = x;
  let row = y;
  let index = 0;
  for (let quadrantSide = 2 ** (order - 1); quadrantSide >= 1; quadrantSide /= 2) {
    const right = (column & quadrantSide) === 0 ? 0 : 1;
    const upper = (row & quadrantSide) === 0 ? 0 : 1;
    const quadrant = (3 * right) ^ upper; // Its number in the diagram above.
    index += quadrantSide * quadrantSide * quadrant;
    column &= quadrantSide - 1;
    row &= quadrantSide - 1;
    if (upper === 1) continue;
    // The copies in the lower quadrants lie on their side. Swap the axes, and in quadrant 3 also reverse them.
    const nextColumn = right === 1 ? quadrantSide - 1 - row : row;
    row = right === 1 ? quadrantSide - 1 - column : column;
    column = nextColumn;
  }
  return index;
}
