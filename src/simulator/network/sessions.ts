/**
 * Builds the tables from which the engine samples session lengths (how long a node stays up or down) by inverse
 * transform sampling. Each entry is the length that sessions exceed with a given probability, the survival probability.
 *
 * Rare long sessions matter in churn (Stutzbach, Rejaie 2006), so a table gets finer towards its end. The survival
 * probability halves every 32 entries, and falls linearly in between:
 *
 *     entry                  0   16    32    48    64    ...   1024
 *     survival probability   1   3/4   1/2   3/8   1/4   ...   2^-32
 */

export const SESSION_ENTRIES = 1025;
const ENTRIES_PER_HALVING = 32;
const HALVINGS = 32;
/** Integrals are computed on a finer grid, which has this many points per table entry. */
const GRID_PER_ENTRY = 64;

export interface SessionTables {
  /** The length of a whole session, as a multiple of the mean length. */
  readonly whole: Float64Array;
  /**
   * The length of the rest of a session that is in progress at a random moment, in the same unit.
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
let gridSurvivals: Float64Array | undefined;

/**
 * Builds both tables for a distribution, and scales them so that the mean session has length 1.
 * @param lengthAt returns the length that a share `survival` of the sessions exceeds, 0 < survival <= 1
 */
function sessionTables(lengthAt: (survival: number) => number): SessionTables {
  const points = (SESSION_ENTRIES - 1) * GRID_PER_ENTRY + 1;
  gridSurvivals ??= new Float64Array(points).map((_, point) => survivalAt(point / GRID_PER_ENTRY));
  const lengths = gridSurvivals.map(lengthAt);
  const areas = areasUnderCurve(lengths, gridSurvivals);
  // The mean of a distribution is the whole area under its survival curve.
  const mean = areas[points - 1]!;
  const whole = new Float64Array(SESSION_ENTRIES);
  for (let entry = 0; entry < SESSION_ENTRIES; entry++) {
    whole[entry] = lengths[entry * GRID_PER_ENTRY]! / mean;
  }
  return { whole, rest: restTable(lengths, areas, mean) };
}

/** The area under the survival curve (survival probability by length) up to each grid point, as a sum of trapezoids. */
function areasUnderCurve(lengths: Float64Array, survivals: Float64Array): Float64Array {
  const areas = new Float64Array(lengths.length);
  for (let point = 1; point < areas.length; point++) {
    const step = lengths[point]! - lengths[point - 1]!;
    areas[point] = areas[point - 1]! + (step * (survivals[point]! + survivals[point - 1]!)) / 2;
  }
  return areas;
}

/**
 * By renewal theory, the rest of a session is at most x with probability (area up to x) / mean. So each entry is the
 * length at which the area reaches (1 - survival probability) * mean.
 */
function restTable(lengths: Float64Array, areas: Float64Array, mean: number): Float64Array {
  const rest = new Float64Array(SESSION_ENTRIES);
  let point = 0;
  for (let entry = 0; entry < SESSION_ENTRIES; entry++) {
    const targetArea = (1 - survivalAt(entry)) * mean;
    // Find the two grid points around the target, and interpolate linearly between them.
    while (point < areas.length - 2 && areas[point + 1]! < targetArea) point++;
    const areaBetween = areas[point + 1]! - areas[point]!;
    const fraction = areaBetween > 0 ? Math.min(1, (targetArea - areas[point]!) / areaBetween) : 1;
    rest[entry] = (lengths[point]! + (lengths[point + 1]! - lengths[point]!) * fraction) / mean;
  }
  return rest;
}

/** The survival probability at a table index, which may be fractional. */
function survivalAt(entry: number): number {
  // The last entry counts as the end of the last halving, not as the start of another.
  const halvingsBefore = Math.min(HALVINGS - 1, Math.floor(entry / ENTRIES_PER_HALVING));
  const progress = (entry - ENTRIES_PER_HALVING * halvingsBefore) / ENTRIES_PER_HALVING;
  return 2 ** -halvingsBefore * (1 - progress / 2);
}
