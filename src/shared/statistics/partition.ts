/**
 * Cuts a series into parts, each flat or sloping, so that the weighted squares plus a penalty for each part and each
 * slope are least (optimal partitioning, Jackson et al. 2005). For each end, it seeks the best start of the last part.
 * A lower bound rules out whole blocks of starts, so the time grows as n log n, even in a series without any cut.
 */

/** With fewer points, a step and a slope look alike. */
const SLOPE_POINTS_MIN = 8;
/** Fewer starts are as fast to try as to rule out. */
const BLOCK_POINTS_MIN = 4;
/** A bound must exceed a known cost by this factor, so that rounding rules out no start. */
const ROUNDING_MARGIN = 1 + 1e-9;

interface Point {
  readonly index: number;
  readonly value: number;
}

/** The points from `start` to `end - 1`. */
export interface Part {
  readonly start: number;
  readonly end: number;
  readonly slopes: boolean;
}

/** Adjacent starts. Their number is a power of two that divides the position of the block's end. */
interface Block {
  readonly start: number;
  readonly sums: LineSums;
  /** The least cost up to the block's end, if the last part starts within the block and is flat, or slopes. */
  readonly flat: number;
  readonly sloping: number;
}

export function bestPartition(
  points: readonly Point[],
  weights: readonly number[],
  penalty: number,
): Part[] {
  // For the first n points: costs[n] is their least cost, lastParts[n] the last part of that fit, and blocks[n] has the
  // blocks that end there, largest first.
  const costs = [0];
  const lastParts: Part[] = [{ start: 0, end: 0, slopes: false }];
  const blocks: Block[][] = [[]];
  const savingOf = (count: number, sums: LineSums): number =>
    count < SLOPE_POINTS_MIN ? 0 : Math.max(0, sums.slopeGain - penalty);

  function blocksUpTo(end: number): Block[] {
    const found: Block[] = [];
    const sums = new LineSums();
    let flat = Infinity;
    let sloping = Infinity;
    for (let size = BLOCK_POINTS_MIN, start = end; end % size === 0; size *= 2) {
      while (start > end - size) {
        sums.add(points[--start]!, weights[start]!);
        flat = Math.min(flat, costs[start]! + penalty + sums.yy);
        sloping = Math.min(sloping, costs[start]! + 2 * penalty + sums.yy - sums.slopeGain);
      }
      found.unshift({ start, sums: new LineSums().merge(sums), flat, sloping });
    }
    return found;
  }

  const sums = new LineSums();
  const lastSums = new LineSums();
  for (let end = 1; end <= points.length; end++) {
    blocks.push(blocksUpTo(end));
    // The last part of the previous fit, with one more point, is nearly always the best. Its cost is the one to beat.
    const known = lastParts[end - 1]!.start;
    lastSums.add(points[end - 1]!, weights[end - 1]!);
    const ceiling = costs[known]! + penalty + lastSums.yy - savingOf(end - known, lastSums);
    sums.clear();
    let least = Infinity;
    lastParts.push({ start: 0, end, slopes: false });
    for (let start = end; start > 0;) {
      // One line through a part leaves at least as much as two: one up to the block's end, and one from there on.
      const room = Math.min(ceiling, least) * ROUNDING_MARGIN - sums.yy;
      const block = blocks[start]!.find(
        (each) =>
          (known < each.start || known >= start) &&
          Math.min(each.flat, each.sloping - sums.slopeGain) > room,
      );
      if (block !== undefined) {
        sums.merge(block.sums);
        start = block.start;
        continue;
      }
      sums.add(points[--start]!, weights[start]!);
      const saving = savingOf(end - start, sums);
      const cost = costs[start]! + penalty + sums.yy - saving;
      if (!(cost < least)) continue;
      least = cost;
      lastParts[end] = { start, end, slopes: saving > 0 };
      lastSums.clear().merge(sums);
    }
    costs.push(least);
  }
  const parts: Part[] = [];
  for (let end = points.length; end > 0; end = lastParts[end]!.start) parts.push(lastParts[end]!);
  return parts.reverse();
}

/** The weighted means of index (x) and value (y), and the sums of products around them, by Welford's update. */
export class LineSums {
  weight = 0;
  x = 0;
  y = 0;
  xx = 0;
  xy = 0;
  yy = 0;

  add({ index, value }: Point, weight: number): void {
    this.#addAt(index, value, weight);
  }

  merge({ weight, x, y, xx, xy, yy }: LineSums): this {
    this.#addAt(x, y, weight);
    this.xx += xx;
    this.xy += xy;
    this.yy += yy;
    return this;
  }

  clear(): this {
    this.weight = this.x = this.y = this.xx = this.xy = this.yy = 0;
    return this;
  }

  /** How much less a sloping line leaves of the weighted squares than a flat one. */
  get slopeGain(): number {
    return this.xx === 0 ? 0 : this.xy ** 2 / this.xx;
  }

  #addAt(x: number, y: number, weight: number): void {
    const dx = x - this.x;
    const dy = y - this.y;
    const share = weight / (this.weight + weight);
    const spread = this.weight * share;
    this.weight += weight;
    this.x += share * dx;
    this.y += share * dy;
    this.xx += spread * dx * dx;
    this.xy += spread * dx * dy;
    this.yy += spread * dy * dy;
  }
}
