/**
 * Distributions of how long a node stays up or down, as tables that the portable code inverts. Heavy tails matter
 * in churn (Stutzbach, Rejaie 2006), so a table grows finer towards the tail: entry 32 z + s is the length
 * that a share 2^-z (1 - s / 64) of all sessions exceeds.
 */

export const SESSION_ENTRIES = 1025;
/** Points of the finer grid over which means and remaining times are integrated, a multiple of the table's. */
const GRID_PER_ENTRY = 64;

export interface SessionTables {
  /** Lengths as multiples of their mean. */
  readonly whole: Float64Array;
  /**
   * Remaining time of the session that is found at a random moment, in the same unit. Its density is the share of
   * longer sessions divided by the mean (renewal theorem), because long sessions are found more often.
   */
  readonly rest: Float64Array;
}

/**
 * Caches the tables of recent shapes. Building them takes longer than a small trial, and every
 * memory of a run needs them.
 */
const tablesByShape = new Map<number, SessionTables>();
const CACHED_SHAPES_MAX = 16;

/**
 * Weibull distribution of mean 1. Callers share the tables: read them, and change none.
 * @param shape 1 = exponential, below 1 = heavier tail; 0.1 .. 10
 */
export function weibullTables(shape: number): SessionTables {
  const tables =
    tablesByShape.get(shape) ?? sessionTables((survival) => (-Math.log(survival)) ** (1 / shape));
  if (tablesByShape.size === CACHED_SHAPES_MAX) tablesByShape.clear();
  tablesByShape.set(shape, tables);
  return tables;
}

/** The shares at the points of the finer grid, which are the same for all distributions. */
let grid: Float64Array | undefined;

/**
 * @param length returns the length that a share `survival` of the sessions exceeds, 0 < survival <= 1; it may have any
 * mean
 */
function sessionTables(length: (survival: number) => number): SessionTables {
  const points = (SESSION_ENTRIES - 1) * GRID_PER_ENTRY + 1;
  grid ??= new Float64Array(points).map((_, point) => survivalAt(point / GRID_PER_ENTRY));
  const survivals = grid;
  const lengths = survivals.map(length);
  // Area under the survival curve up to each point, by the trapezoidal rule.
  const areas = new Float64Array(points);
  for (let point = 1; point < points; point++) {
    const step = lengths[point]! - lengths[point - 1]!;
    areas[point] = areas[point - 1]! + (step * (survivals[point]! + survivals[point - 1]!)) / 2;
  }
  const mean = areas[points - 1]!;
  const whole = new Float64Array(SESSION_ENTRIES);
  const rest = new Float64Array(SESSION_ENTRIES);
  let point = 0;
  for (let entry = 0; entry < SESSION_ENTRIES; entry++) {
    whole[entry] = lengths[entry * GRID_PER_ENTRY]! / mean;
    const wanted = (1 - survivalAt(entry)) * mean;
    while (point < points - 2 && areas[point + 1]! < wanted) point++;
    const width = areas[point + 1]! - areas[point]!;
    const part = width > 0 ? Math.min(1, (wanted - areas[point]!) / width) : 1;
    rest[entry] = (lengths[point]! + (lengths[point + 1]! - lengths[point]!) * part) / mean;
  }
  return { whole, rest };
}

/** Share of sessions longer than entry `entry`, which may lie between two. */
function survivalAt(entry: number): number {
  const octave = Math.min(31, Math.floor(entry / 32));
  return 2 ** -octave * (1 - (entry - 32 * octave) / 64);
}
