/** `--set fixed=1` selects the version of a library that has the fix. A node loads only one of the two. */
import type { NodeContext } from "hearsay/node";

export const isFixed = ({ setting }: NodeContext): boolean => setting("fixed", 0) === 1;

/** Calls `act` with 0, 1, … at an interval. */
export function repeat(count: number, everyMs: number, act: (index: number) => void): void {
  for (let index = 0; index < count; index++) setTimeout(act, (index + 1) * everyMs, index);
}
