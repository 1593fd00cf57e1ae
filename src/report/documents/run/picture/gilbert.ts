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
  const cells = new Uint32Array(width * height);
  let place = 0;

  /** Fills the block at (x, y), spanned by the direction of travel (ax, ay) and its perpendicular (bx, by). */
  const fill = (x: number, y: number, ax: number, ay: number, bx: number, by: number): void => {
    // Both vectors are parallel to an axis, so one term of each sum is 0.
    const length = Math.abs(ax + ay);
    const breadth = Math.abs(bx + by);
    const alongX = Math.sign(ax);
    const alongY = Math.sign(ay);
    const acrossX = Math.sign(bx);
    const acrossY = Math.sign(by);
    if (breadth === 1 || length === 1) {
      const [stepX, stepY] = breadth === 1 ? [alongX, alongY] : [acrossX, acrossY];
      const count = breadth === 1 ? length : breadth;
      for (let i = 0; i < count; i++) cells[place++] = (y + i * stepY) * width + x + i * stepX;
      return;
    }
    let halfAx = Math.trunc(ax / 2);
    let halfAy = Math.trunc(ay / 2);
    let halfBx = Math.trunc(bx / 2);
    let halfBy = Math.trunc(by / 2);
    if (2 * length > 3 * breadth) {
      // Halve an elongated block. The first half needs an even length, so that the curve exits next to the second.
      if (Math.abs(halfAx + halfAy) % 2 === 1 && length > 2) {
        halfAx += alongX;
        halfAy += alongY;
      }
      fill(x, y, halfAx, halfAy, bx, by);
      fill(x + halfAx, y + halfAy, ax - halfAx, ay - halfAy, bx, by);
      return;
    }
    // Hilbert's shape: up the first part, along the second, down the third.
    if (Math.abs(halfBx + halfBy) % 2 === 1 && breadth > 2) {
      halfBx += acrossX;
      halfBy += acrossY;
    }
    fill(x, y, halfBx, halfBy, halfAx, halfAy);
    fill(x + halfBx, y + halfBy, ax, ay, bx - halfBx, by - halfBy);
    fill(
      x + (ax - alongX) + (halfBx - acrossX),
      y + (ay - alongY) + (halfBy - acrossY),
      -halfBx,
      -halfBy,
      -(ax - halfAx),
      -(ay - halfAy),
    );
  };

  if (width >= height) fill(0, 0, width, 0, 0, height);
  else fill(0, 0, 0, height, width, 0);
  return cells;
}
