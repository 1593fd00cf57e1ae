/**
 * A Hilbert curve for any rectangle. It visits every cell once and always moves to an adjacent cell, although odd
 * side lengths may force one diagonal step. Based on J. Červený's generalised Hilbert curve: recursively halve an
 * elongated block, or split a squarish one into three.
 */

/**
 * Cells of a raster in the order of the curve, which starts in the top left corner.
 * @param width  cells in a row, at least 1
 * @param height rows, at least 1
 * @returns u32[width * height]; entry i is the cell (row * width + column) at place i of the curve
 */
export function gilbertCells(width: number, height: number): Uint32Array {
  const curve = new CurveBuilder(width, height);
  if (width >= height) curve.fill(0, 0, width, 0, 0, height);
  else curve.fill(0, 0, 0, height, width, 0);
  return curve.cells;
}

/**
 * Builds the curve block by block. Each method takes a block as a corner cell (x, y) and two vectors from there, its
 * length and its breadth. Each vector is parallel to an axis, so one of its two components is 0. The curve enters the
 * block at that corner, and leaves it at the far end of the length.
 */
class CurveBuilder {
  readonly cells: Uint32Array;
  private readonly width: number;
  private nextPlace = 0;

  constructor(width: number, height: number) {
    this.cells = new Uint32Array(width * height);
    this.width = width;
  }

  /** Appends all cells of a block to the curve. */
  fill(
    x: number,
    y: number,
    lengthX: number,
    lengthY: number,
    breadthX: number,
    breadthY: number,
  ): void {
    const length = Math.abs(lengthX + lengthY);
    const breadth = Math.abs(breadthX + breadthY);
    const isElongated = 2 * length > 3 * breadth;
    if (breadth === 1) this.fillLine(x, y, lengthX, lengthY);
    else if (length === 1) this.fillLine(x, y, breadthX, breadthY);
    else if (isElongated) this.fillHalves(x, y, lengthX, lengthY, breadthX, breadthY);
    else this.fillThreeParts(x, y, lengthX, lengthY, breadthX, breadthY);
  }

  /** Walks straight through a single row or column. */
  private fillLine(x: number, y: number, lengthX: number, lengthY: number): void {
    const { cells, width } = this;
    const count = Math.abs(lengthX + lengthY);
    const stepX = Math.sign(lengthX);
    const stepY = Math.sign(lengthY);
    for (let i = 0; i < count; i++)
      cells[this.nextPlace++] = (y + i * stepY) * width + x + i * stepX;
  }

  /** Halves the length, and fills the near half and then the far one. */
  private fillHalves(
    x: number,
    y: number,
    lengthX: number,
    lengthY: number,
    breadthX: number,
    breadthY: number,
  ): void {
    const halfX = evenHalf(lengthX);
    const halfY = evenHalf(lengthY);
    this.fill(x, y, halfX, halfY, breadthX, breadthY);
    this.fill(x + halfX, y + halfY, lengthX - halfX, lengthY - halfY, breadthX, breadthY);
  }

  /**
   * Fills a squarish block in Hilbert's shape:
   *
   *     breadth
   *        ^ +-----------------+
   *        | |    2: along     |
   *        | +--------+--------+  half the breadth
   *        | | 1: up  | 3: down|
   *        | +--------+--------+
   *     (x, y) -----------------> length
   */
  private fillThreeParts(
    x: number,
    y: number,
    lengthX: number,
    lengthY: number,
    breadthX: number,
    breadthY: number,
  ): void {
    // The two sides of part 1.
    const upX = evenHalf(breadthX);
    const upY = evenHalf(breadthY);
    const alongX = Math.trunc(lengthX / 2);
    const alongY = Math.trunc(lengthY / 2);
    this.fill(x, y, upX, upY, alongX, alongY);
    this.fill(x + upX, y + upY, lengthX, lengthY, breadthX - upX, breadthY - upY);
    // Part 3 starts in its top right cell, so both of its sides point backwards.
    const topRightX = x + lastCellOffset(lengthX) + lastCellOffset(upX);
    const topRightY = y + lastCellOffset(lengthY) + lastCellOffset(upY);
    this.fill(topRightX, topRightY, -upX, -upY, -(lengthX - alongX), -(lengthY - alongY));
  }
}

/**
 * About half of a signed number of cells, and even unless that number is 2: 8 gives 4, and -6 gives -4. A part needs an
 * even length for the curve to leave it next to the following part.
 */
function evenHalf(side: number): number {
  const half = Math.trunc(side / 2);
  const isOdd = Math.abs(half) % 2 === 1;
  return isOdd && Math.abs(side) > 2 ? half + Math.sign(side) : half;
}

/** The offset of the last cell of a side from its first: 4 gives 3, -4 gives -3, and 0 gives 0. */
function lastCellOffset(side: number): number {
  return side - Math.sign(side);
}
