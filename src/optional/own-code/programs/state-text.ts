/** The state of a TypeScript node as text. */
import { inspect } from "node:util";

/** Deeper levels and further list items are omitted. */
const STATE_DEPTH = 4;
const STATE_ITEMS_MAX = 200;

/** Formats a view on one line, without running node code such as getters. */
export function stateText(view: unknown): string {
  const limits = { depth: STATE_DEPTH, maxArrayLength: STATE_ITEMS_MAX };
  return inspect(view ?? null, {
    ...limits,
    breakLength: Infinity,
    compact: true,
    customInspect: false,
  });
}
