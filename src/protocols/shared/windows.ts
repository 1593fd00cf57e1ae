/** Sizes a model's window: the ring of slots in which it tracks the latest items of a stream. */
import type { ParameterSpec } from "../protocol.js";

/**
 * The default of a window's parameter: a slot for every item that may spread at the same time. It stays within the
 * parameter's declared default and its maximum. Beyond that, the model counts an overflow when it drops an item.
 */
export function windowFor(items: number, { default: least, max }: ParameterSpec): number {
  return Math.min(max, Math.max(least, Math.ceil(items)));
}
