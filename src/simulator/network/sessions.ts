/**
 * Builds the tables from which the engine samples session lengths (how long a node stays up or down) by inverse
 * transform sampling. Each entry is the length that sessions exceed with a given probability, the survival probability.
 * Heavy tails matter in churn (Stutzbach, Rejaie 2006), so a table is finer towards the tail: the survival probability
 * halves every 32 entries, and is 2^-z (1 - s / 64) at entry 32 z + s.
 */

export const SESSION_ENTRIES = 1025;
/** The integration grid for means and remaining times has this many points per table entry. */
const GRID_PER_ENTRY = 64;

export interface SessionTables {
  /** The length of a whole session, as a multiple of the mean length. */
  readonly whole: Float64Array;
  /**
   * The residual length of the session in progress at a random moment, in the same unit. By the renewal theorem, its
   * density is the survival function divided by the mean.
   */
  readonly rest: Float64Array;
}

/**
 * Caches the tables of recent shapes. Building them takes longer than a small trial, and every
 * WASM memory in a run needs a copy.
 */
const tablesByShape = new Map<number, SessionTables>();
const CACHED_SHAPES_MAX = 16;

/**
 * Weibull distribution of mean 1. The tables are shared, and must not be modified.
 * @param shape 1 = exponential, below 1 = heavier tail; 0.1 .. 10
 */
export function weibullTables(shape: number): SessionTables {
  const tables =
    tablesByShape.get(shape) ?? sessionTables((survival) => (-Math.log(survival)) ** (1 / shape));
  if (tablesByShape.size === CACHED_SHAPES_MAX) tablesByShape.clear();
  tablesByShape.set(shape, tables);
  return tables;
}

/** The survival probabilities at the grid points, which are the same for all distributions. */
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
  // The CDF of the residual length is area / mean. Invert it by linear interpolation between grid points.
  let point = 0;
  for (let entry = 0; entry < SESSION_ENTRIES; entry++) {
    whole[entry] = lengths[entry * GRID_PER_ENTRY]! / mean;
    const targetArea = (1 - survivalAt(entry)) * mean;
    while (point < points - 2 && areas[point + 1]! < targetArea) point++;
    const width = areas[point + 1]! - areas[point]!;
    const fraction = width > 0 ? Math.min(1, (targetArea - areas[point]!) / width) : 1;
    rest[entry] = (lengths[point]! + (lengths[point + 1]! - lengths[point]!) * fraction) / mean;
  }
  return { whole, rest };
}

/** The survival probability at a table index, which may be fractional. */
function survivalAt(entry: number): number {
  const octave = Math.min(31, Math.floor(entry / 32));
  return 2 ** -octave * (1 - (entry - 32 * octave) / 64);
}
