/** Evaluates liveness properties from the time spans in which they held. */

/** A property that becomes false this many times counts as flapping. */
export const RELAPSES = 3;

/** The spans in which a property held. The last one has no end if it held to the end of the trial. */
export type Spans = readonly (readonly [from: number, until: number | null])[];

/** A span in which a property was false. */
export interface Gap {
  readonly from: number;
  /** Null if the property stayed false until the end of the trial. */
  readonly until: number | null;
}

/**
 * The gap that contains `time`, or undefined if the property held at that time.
 * @param faultsEnd when the faults ended; the gap's start is clamped to this time
 */
export function gapAt(spans: Spans, time: number, faultsEnd: number): Gap | undefined {
  const last = spans.findLast(([from]) => from <= time);
  const lostAt = last === undefined ? 0 : last[1];
  if (lostAt === null || lostAt > time) return undefined;
  return {
    from: Math.max(faultsEnd, lostAt),
    until: spans.find(([from]) => from > time)?.[0] ?? null,
  };
}

/** The times at which a property went from true to false. */
export const lossesOf = (spans: Spans): number[] => spans.flatMap(([, until]) => until ?? []);

/** When a property last became false, provided that it was false at `due` or later. */
export function relapseOf(spans: Spans, due: number): number | undefined {
  const [from = 0, until = null] = spans.at(-1) ?? [];
  const wasFalseSinceDue = until !== null || from > due;
  return wasFalseSinceDue ? lossesOf(spans).at(-1) : undefined;
}
