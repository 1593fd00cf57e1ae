/** Judges the laws of liveness by the spans in which they held. */

/** A law that is lost this often is lost again and again. */
export const RELAPSES = 3;

/** The spans in which a law held. The last one has no end if it held to the end of the trial. */
export type Spans = readonly (readonly [from: number, until: number | null])[];

/** A span in which a law was false. */
export interface Gap {
  readonly from: number;
  /** null: to the end of the trial. */
  readonly until: number | null;
}

/**
 * The gap that contains a time; undefined when the law held then.
 * @param calm a gap counts from this time at the earliest
 */
export function gapAt(spans: Spans, time: number, calm: number): Gap | undefined {
  const last = spans.findLast(([from]) => from <= time);
  const lost = last === undefined ? 0 : last[1];
  if (lost === null || lost > time) return undefined;
  return { from: Math.max(calm, lost), until: spans.find(([from]) => from > time)?.[0] ?? null };
}

/** The times at which a law became false after it had held. */
export const lossesOf = (spans: Spans): number[] => spans.flatMap(([, until]) => until ?? []);

/** The last loss of a law that must stay true from `due` on, if the law was false at that time or later. */
export function relapseOf(spans: Spans, due: number): number | undefined {
  const [from = 0, until = null] = spans.at(-1) ?? [];
  return until !== null || from > due ? lossesOf(spans).at(-1) : undefined;
}
