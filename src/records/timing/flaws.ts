/**
 * Interprets the flaws of a row, which compares one benchmark on the base and the head. A flaw is a sign that one of
 * the two sides does not measure what it claims.
 */
import type { Flaw } from "./flaw-schema.js";

interface JudgedRow {
  readonly flaws?: readonly Flaw[] | undefined;
  readonly verdict: { readonly state: string };
}

const CAUSES: Readonly<Record<Flaw["kind"], string>> = {
  // The first calls use up the input.
  "used-up": "its calls do unequal work",
  // Each call is slower than the last.
  slowing: "its calls do unequal work",
  // The benchmark returns an iterator that is never consumed.
  iterator: "its work is unfinished",
  // The benchmark leaves promises, callbacks or requests pending.
  open: "its work is unfinished",
  order: "it relies on an earlier task",
  foreign: "it loads no code from the repository",
  stale: "it loads built files that may be out of date",
  script: "its script may run it differently",
  result: "its return value differs from the base's",
};

export const causeOfFlaw = ({ kind }: Flaw): string => CAUSES[kind];

/** Finds a "result" flaw: the head returns a different value. That may be intended, so it causes only a warning. */
export function resultFlaw({ flaws }: JudgedRow): Flaw | undefined {
  return flaws?.find(({ kind }) => kind === "result");
}

/** Finds a flaw that voids the comparison of the two times. A regression that the gate has let stand has none. */
export function voidingFlaw({ flaws = [], verdict }: JudgedRow): Flaw | undefined {
  return verdict.state === "regressed" ? undefined : flaws.find(({ kind }) => kind !== "result");
}

export function baseFlaw({ flaws }: JudgedRow): Flaw | undefined {
  return flaws?.find(({ side, kind }) => side === "base" && kind !== "result");
}
