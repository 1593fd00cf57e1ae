/**
 * Checks that the history of one register is linearizable. Uses the search of Wing and Gong (Testing and Verifying
 * Concurrent Objects, 1993), with Lowe's cache of visited states (Testing for Linearizability, 2017).
 */

/**
 * One operation on the register, whose values are JSON text. A read `needs` the register to hold a value, a write
 * `sets` one, and a compare-and-set does both. A failed compare-and-set `excludes` the value that it expected.
 */
export interface Access {
  readonly start: number;
  /** Infinity when the outcome is unknown: it may take effect at any later time, or never. */
  readonly end: number;
  readonly needs?: string;
  readonly sets?: string;
  readonly excludes?: string;
}

/** The value of a register that was never written. */
export const ABSENT = "null";
/** A wildcard for an unknown register value. It cannot collide with a real one, because JSON is never empty. */
const ANY = "";
/** A time before every access. */
const START_OF_HISTORY = -Infinity;

/** Visiting a state of the search costs one step, and this many comparisons with earlier visits cost another. */
const COMPARISONS_PER_STEP = 16;

/** How much more searching is allowed. Once `steps` is negative, the verdict is "undecided". */
interface Budget {
  steps: number;
}

type Result<Evidence> =
  | { readonly verdict: "linearizable" | "undecided" }
  | ({ readonly verdict: "violated" } & Evidence);

/**
 * @param history sorted by start time
 * @param budget reduced by the number of steps taken
 * @returns for a violation, a few accesses as proof; no valid order explains the last one
 */
export function checkRegister<T extends Access>(
  history: readonly T[],
  budget: Budget,
): Result<{ readonly proof: T[] }> {
  const result = search(history, ABSENT, budget);
  if (result.verdict !== "violated") return result;
  return { verdict: "violated", proof: proofOf(history, result.stuck, budget) };
}

/** An access, with the bit that stands for it in a bitset of accesses. */
interface Entry<T> {
  readonly access: T;
  readonly bit: bigint;
}

/**
 * Searches depth-first for a valid order, placing one access after another. An access with a known outcome is required
 * in the order. One with an unknown outcome is optional, because it may never have taken effect.
 * @returns for a violation, `stuck`: the latest access that no order gets past
 */
function search<T extends Access>(
  history: readonly T[],
  initial: string,
  budget: Budget,
): Result<{ readonly stuck: T }> {
  const entries = history.map((access, index) => ({ access, bit: 1n << BigInt(index) }));
  const required = entries.filter(({ access }) => access.end < Infinity);
  const optional = entries.filter(({ access }) => access.end === Infinity);
  const visited = new VisitedStates(budget);
  let stuck: T | undefined;

  /**
   * Whether a partial order can be finished.
   * @param remaining the required accesses that are not placed yet
   * @param placedRequired a bitset of the required accesses that are placed
   * @param placedOptional a bitset of the optional accesses that are placed
   * @param value the register's value after the placed accesses
   */
  const canFinish = (
    remaining: readonly Entry<T>[],
    placedRequired: bigint,
    placedOptional: bigint,
    value: string,
  ): boolean => {
    if (remaining.length === 0) return true;
    if (!visited.tryVisit(placedRequired, placedOptional, value)) return false;
    const firstToEnd = remaining.reduce((a, b) => (b.access.end < a.access.end ? b : a)).access;
    if (stuck === undefined || firstToEnd.end > stuck.end) stuck = firstToEnd;
    // An access that starts after `firstToEnd` has ended must be placed after it.
    const canComeNext = ({ access }: Entry<T>): boolean =>
      access.start <= firstToEnd.end && accepts(access, value);

    // First, try each required access. A read of the current value changes nothing, so placing it now rules out no
    // order. If there is such a read, nothing else needs to be tried.
    const candidates = remaining.filter(canComeNext);
    const read = candidates.find(({ access }) => onlyReads(access, value));
    for (const entry of read === undefined ? candidates : [read]) {
      const rest = remaining.filter((other) => other !== entry);
      // An access that writes nothing leaves the value that it read, which also resolves the wildcard ANY.
      const valueAfter = entry.access.sets ?? entry.access.needs ?? value;
      if (canFinish(rest, placedRequired | entry.bit, placedOptional, valueAfter)) return true;
    }
    if (read !== undefined) return false;

    // Then try the optional accesses. Those with the same effect are interchangeable, so only one of them is tried.
    // A write of the current value changes nothing, so its effect counts as tried from the start.
    const triedEffects = new Set([value]);
    for (const entry of optional) {
      const isPlaced = (placedOptional & entry.bit) !== 0n;
      const effect = effectOf(entry.access);
      if (isPlaced || !canComeNext(entry) || triedEffects.has(effect)) continue;
      triedEffects.add(effect);
      const valueAfter = entry.access.sets!;
      if (canFinish(remaining, placedRequired, placedOptional | entry.bit, valueAfter)) return true;
    }
    return false;
  };

  if (canFinish(required, 0n, 0n, initial)) return { verdict: "linearizable" };
  return budget.steps < 0 ? { verdict: "undecided" } : { verdict: "violated", stuck: stuck! };
}

/** Whether the access can take effect while the register holds `value`. */
function accepts({ needs, excludes }: Access, value: string): boolean {
  if (value === ANY) return true;
  return (needs === undefined || needs === value) && excludes !== value;
}

/** Whether the access writes nothing, and needs no value other than `value`. */
function onlyReads({ needs, sets }: Access, value: string): boolean {
  return !sets && (needs === undefined || needs === value);
}

/** What a writing access does, as text: "3" for a write of 3, and "1 3" for a compare-and-set from 1 to 3. */
function effectOf({ needs, sets }: Access): string {
  return needs === undefined ? sets! : `${needs} ${sets}`;
}

/** The states that a search has visited. A state is the set of placed required accesses, and the register's value. */
class VisitedStates {
  /** For each state, one bitset per visit: the optional accesses that were placed to reach the state. */
  readonly #visitsByState = new Map<string, bigint[]>();
  readonly #budget: Budget;

  constructor(budget: Budget) {
    this.#budget = budget;
  }

  /**
   * Records a visit, and charges it to the budget.
   * @returns false if the search must turn back, because the budget is spent or the visit can find nothing new
   */
  tryVisit(placedRequired: bigint, placedOptional: bigint, value: string): boolean {
    const state = `${placedRequired.toString(32)} ${value}`;
    const visits = this.#visitsByState.get(state) ?? [];
    this.#budget.steps -= 1 + Math.floor(visits.length / COMPARISONS_PER_STEP);
    if (this.#budget.steps < 0) return false;
    // An earlier visit that had placed only a subset of these optional accesses had every choice that this one has.
    if (visits.some((earlier) => (earlier & placedOptional) === earlier)) return false;
    visits.push(placedOptional);
    this.#visitsByState.set(state, visits);
    return true;
  }
}

/**
 * Shrinks a violating history to a short proof that ends with `last`, the access at which the search got stuck. It
 * narrows the history to a time window, from `from` to the end of `last`, and then drops the reads that are not needed.
 * Both changes only permit more orders, so a violation that remains is real.
 */
function proofOf<T extends Access>(history: readonly T[], last: T, budget: Budget): T[] {
  const isInside = ({ start, end }: Access, from: number): boolean =>
    start >= from && end <= last.end;
  const showsViolation = (accesses: readonly T[], from: number): boolean => {
    const window = accesses.flatMap((access): Access[] => {
      if (isInside(access, from)) return [access];
      // A write that is only partly inside the window may have taken effect outside it, so it becomes optional.
      const overlaps = access.end >= from && access.start <= last.end;
      return access.sets !== undefined && overlaps ? [{ ...access, end: Infinity }] : [];
    });
    const initial = from === START_OF_HISTORY ? ABSENT : ANY;
    return search(window, initial, budget).verdict === "violated";
  };
  const starts = history.map(({ start }) => start).filter((start) => start <= last.start);
  // Take the shortest window that still shows the violation, or else the whole history.
  const from = starts.findLast((start) => showsViolation(history, start)) ?? START_OF_HISTORY;
  let kept = history;
  for (const access of history) {
    const isRead = access.sets === undefined;
    if (access === last || !isRead || !isInside(access, from)) continue;
    const fewer = kept.filter((other) => other !== access);
    if (showsViolation(fewer, from)) kept = fewer;
  }
  return [...kept.filter((access) => access !== last && isInside(access, from)), last];
}
