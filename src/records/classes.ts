/**
 * Checks that two records come from the same environment class, so that their times are comparable. A class is one
 * combination of CPU model, Node, V8 and flags (environment.ts). Merging shards and computing trends need no such
 * check: they combine ratios whose base and head were measured alternately on one machine.
 */
import { InputError } from "../shared/errors.js";

export interface Classed {
  /** The name of the record in messages. */
  readonly source: string;
  /** Absent when a tool does not report it. Then a comparison is allowed. */
  readonly class?: string | undefined;
}

export function isSameClass(a: Pick<Classed, "class">, b: Pick<Classed, "class">): boolean {
  return a.class === undefined || b.class === undefined || a.class === b.class;
}

/** @throws InputError, one line, when the classes differ and the user did not allow this */
export function checkClasses(a: Classed, b: Classed, allowsCrossClass: boolean): void {
  if (allowsCrossClass || isSameClass(a, b)) return;
  throw new InputError(
    `${JSON.stringify(a.source)} and ${JSON.stringify(b.source)} are from different machine classes (${a.class}, ${b.class}): use --cross-class to compare them anyway`,
  );
}
