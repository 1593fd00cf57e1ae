/** Evaluates liveness properties from the time spans in which they held. */

/** A relapse is a change of a property from true to false. A property with this many relapses counts as flapping. */
export const RELAPSES = 3;

/**
 * The spans in which a property held, in order. `until` is null if it held to the end of the trial.
 * For example, [[2, 5], [9, null]] is a property that was false before 2 and from 5 to 9.
 */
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
  const latestSpan = spans.findLast(([from]) => from <= time);
  // A property that has not held yet has been false since time 0.
  const [, heldUntil] = latestSpan ?? [0, 0];
  if (heldUntil === null || heldUntil > time) return undefined;
  const nextSpan = spans.find(([from]) => from > time);
  const holdsAgainAt = nextSpan === undefined ? null : nextSpan[0];
  return { from: Math.max(faultsEnd, heldUntil), until: holdsAgainAt };
}

/** The times of a property's relapses, which the outcome of a case calls its `losses`. */
export const lossesOf = (spans: Spans): number[] => spans.flatMap(([, until]) => until ?? []);

/**
 * The time of the last relapse. Undefined if there was none, or if the property held from `due` to the trial's end.
 * @param due the deadline, from which the property must hold
 */
export function relapseOf(spans: Spans, due: number): number | undefined {
  const lastSpan = spans.at(-1);
  if (lastSpan === undefined) return undefined;
  const [from, until] = lastSpan;
  const wasFalseSinceDue = until !== null || from > due;
  return wasFalseSinceDue ? lossesOf(spans).at(-1) : undefined;
}
