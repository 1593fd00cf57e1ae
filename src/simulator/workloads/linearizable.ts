/**
 * Checks that the history of one register is linearizable. Uses the search of Wing and Gong (Testing and Verifying
 * Concurrent Objects, 1993), with Lowe's cache of visited states (Testing for Linearizability, 2017).
 */

/**
 * A read `needs` a value, a write `sets` one, and a compare-and-set does both. A failed compare-and-set `excludes` one.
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

/**
 * Searches depth-first for a valid order. Every access with a known outcome must be placed: `open` lists the remaining
 * ones, and `done` is a bitset of the placed ones. Accesses with an unknown outcome are optional, and `used` is a
 * bitset of those applied so far. For a violation, `stuck` is the latest access that no order gets past.
 */
function search<T extends Access>(
  history: readonly T[],
  initial: string,
  budget: Budget,
): Result<{ readonly stuck: T }> {
  const entries = history.map((access, index) => ({ access, bit: 1n << BigInt(index) }));
  const certain = entries.filter(({ access }) => access.end < Infinity);
  const unknown = entries.filter(({ access }) => access.end === Infinity);
  /** Maps each visited state (completed accesses and register value) to the sets of unknown accesses used to reach it. */
  const seen = new Map<string, bigint[]>();
  let stuck: T | undefined;

  /** Whether the open accesses can be ordered validly, starting from the register value `value`. */
  const completes = (open: typeof certain, done: bigint, used: bigint, value: string): boolean => {
    if (open.length === 0) return true;
    const key = `${done.toString(32)} ${value}`;
    const earlier = seen.get(key) ?? [];
    // Comparing with 16 earlier sets counts as one more step.
    budget.steps -= 1 + (earlier.length >> 4);
    // Prune if this state was already reached using a subset of these unknown accesses.
    if (budget.steps < 0 || earlier.some((other) => (other & used) === other)) return false;
    earlier.push(used);
    seen.set(key, earlier);
    const earliestEnding = open.reduce((a, b) => (b.access.end < a.access.end ? b : a)).access;
    if (stuck === undefined || earliestEnding.end > stuck.end) stuck = earliestEnding;
    // An access can come next if no open access ended before it started, and the register's value suits it. An access
    // without `needs` accepts the current value, hence the default `needs = value` here and below.
    const canComeNext = ({
      access: { start, needs = value, excludes },
    }: (typeof entries)[number]) =>
      start <= earliestEnding.end && (value === ANY || (needs === value && excludes !== value));
    const next = open.filter(canComeNext);
    // A read of the current value changes nothing, so taking it first rules out no order.
    const read = next.find(({ access: { needs = value, sets } }) => !sets && needs === value);
    for (const entry of read === undefined ? next : [read]) {
      const rest = open.filter((other) => other !== entry);
      // An access that writes nothing leaves the value that it read, which also resolves the wildcard ANY.
      const valueAfter = entry.access.sets ?? entry.access.needs ?? value;
      if (completes(rest, done | entry.bit, used, valueAfter)) return true;
    }
    if (read !== undefined) return false;
    // No open access leads to a valid order, so try to apply an access with an unknown outcome first.
    // Identical unknown accesses that have all started are interchangeable, so try only one of each.
    // A write of the current value changes nothing, so it counts as tried.
    const tried = new Set([value]);
    for (const entry of unknown) {
      const { needs, sets } = entry.access;
      // A write and a compare-and-set of the same new value get different signatures, so both are tried. They are not
      // interchangeable, because only the write can take effect on any value.
      const signature = needs === undefined ? sets! : `${needs} ${sets}`;
      if ((used & entry.bit) !== 0n || !canComeNext(entry) || tried.has(signature)) continue;
      tried.add(signature);
      if (completes(open, done, used | entry.bit, sets!)) return true;
    }
    return false;
  };

  if (completes(certain, 0n, 0n, initial)) return { verdict: "linearizable" };
  return budget.steps < 0 ? { verdict: "undecided" } : { verdict: "violated", stuck: stuck! };
}

/**
 * Shrinks a violating history to a short proof. It narrows the time window, makes accesses at its edges optional,
 * allows any initial value, and drops reads. Each step only permits more orders, so a violation that remains is real.
 */
function proofOf<T extends Access>(history: readonly T[], last: T, budget: Budget): T[] {
  const isInside = ({ start, end }: Access, from: number): boolean =>
    start >= from && end <= last.end;
  /** Whether the accesses still show a violation in the time window from `from` to the end of `last`. */
  const fails = (accesses: readonly T[], from: number): boolean => {
    const window = accesses.flatMap((access): Access[] => {
      if (isInside(access, from)) return [access];
      const mayAct = access.sets !== undefined && access.end >= from && access.start <= last.end;
      return mayAct ? [{ ...access, end: Infinity }] : [];
    });
    const startsWithHistory = from === -Infinity;
    return search(window, startsWithHistory ? ABSENT : ANY, budget).verdict === "violated";
  };
  const starts = history.map(({ start }) => start).filter((start) => start <= last.start);
  // Take the shortest window that still shows the violation, or else the whole history.
  const from = starts.findLast((start) => fails(history, start)) ?? -Infinity;
  let kept = history;
  for (const access of history) {
    const isRead = access.sets === undefined;
    if (access === last || !isRead || !isInside(access, from)) continue;
    const fewer = kept.filter((other) => other !== access);
    if (fails(fewer, from)) kept = fewer;
  }
  return [...kept.filter((access) => access !== last && isInside(access, from)), last];
}
