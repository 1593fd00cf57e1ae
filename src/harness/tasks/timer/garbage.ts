/** Collects garbage between timed blocks, but only when enough has been allocated. */
import { getHeapStatistics, setFlagsFromString, type HeapInfo } from "node:v8";
import { runInNewContext } from "node:vm";

/** A full collection takes 5 ms. It is skipped when less than this was allocated since the last one. */
const COLLECT_BYTES_MIN = 2 ** 20;

/** @returns a function that collects when enough was allocated since the last collection */
export function collector(allocated: () => number, collect: () => void): () => void {
  let bytesAtLastCollection = -Infinity;
  return () => {
    if (allocated() - bytesAtLastCollection < COLLECT_BYTES_MIN) return;
    collect();
    bytesAtLastCollection = allocated();
  };
}

type Gc = (options?: { readonly type: "minor" }) => void;

let gc: Gc | undefined;

export const collectGarbage = collector(allocatedBytes, () => {
  gc ??= exposedGc();
  gc();
});

/**
 * Moves all live objects to V8's old generation, which takes two minor collections. Unlike a full one, they deoptimise
 * no code.
 */
export function promoteSurvivors(): void {
  gc ??= exposedGc();
  gc({ type: "minor" });
  gc({ type: "minor" });
}

/**
 * V8 collects a nearly full young generation when the event loop next turns, which is between two blocks. Whether it
 * is nearly full there depends on the task, so 5 % more objects could cost a tenth fewer timed collections.
 */
export function collectOnlyWhenFull(): void {
  setFlagsFromString("--no-minor-gc-task");
}

/**
 * Bytes that V8 has allocated since the process began, including buffers outside the heap. Freed bytes are not
 * subtracted.
 */
export function allocatedBytes(statistics: () => HeapInfo = getHeapStatistics): number {
  // Node's types lack the field.
  const heap = statistics() as HeapInfo & { total_allocated_bytes: number };
  return heap.total_allocated_bytes + heap.external_memory;
}

/** The garbage collector, also in a process that was started without --expose-gc, such as vitest's own. */
function exposedGc(): Gc {
  if (globalThis.gc !== undefined) return globalThis.gc as Gc;
  setFlagsFromString("--expose-gc");
  return runInNewContext("gc") as Gc;
}
