/** Stops a trial of TypeScript nodes before it exhausts the memory of its thread. */
import { getHeapStatistics } from "node:v8";
import { collectGarbage } from "../../../shared/free-memory.js";
import { formatBytes } from "../../../shared/units.js";

/** The usable fraction of the heap limit. Beyond it, V8 spends most of its time collecting garbage. */
const HEAP_SHARE = 0.75;
/** After a forced garbage collection, memory must grow by this fraction of the limit before the next one. */
const SLACK = 0.05;
const RAISE_HINT = "raise the limit with NODE_OPTIONS=--max-old-space-size=MB";

/** The heap and the buffers that the nodes of one trial may hold. */
function limitBytes(): number {
  return HEAP_SHARE * getHeapStatistics().heap_size_limit;
}

/** This thread's heap and buffer usage, including uncollected garbage. */
function usedBytes(): number {
  const { used_heap_size: heap, external_memory: buffers } = getHeapStatistics();
  return heap + buffers;
}

/** Checks memory use between calls into nodes, on the trial's own thread. */
export class HeldMemory {
  readonly #limit: number;
  /** The baseline to subtract, because the engine's own memory may count as external memory. */
  readonly #base = getHeapStatistics().external_memory;
  /** The memory use, in bytes, above which the next garbage collection is forced. */
  #collectAt: number;

  constructor(limit = limitBytes()) {
    this.#limit = limit;
    this.#collectAt = limit;
  }

  /** Returns an error message if memory use still exceeds the limit after garbage collection. */
  excess(nodes: number): string | undefined {
    if (usedBytes() - this.#base <= this.#collectAt) return undefined;
    collectGarbage();
    const held = usedBytes() - this.#base;
    this.#collectAt = Math.max(this.#limit, held + SLACK * this.#limit);
    if (held <= this.#limit) return undefined;
    return `out of memory: the trial and its ${nodes} nodes hold more than ${formatBytes(this.#limit)}; use fewer nodes or a shorter trial, or ${RAISE_HINT}`;
  }
}

/**
 * Checks memory use from the watchdog thread, which works even if a call never returns.
 * @param call a description of the running call
 * @param grown the growth of the process during this call, in bytes
 */
export function runawayMemory(call: string, grown: number): string | undefined {
  return grown > limitBytes() ? fullHeapIn(call) : undefined;
}

export function fullHeapIn(call: string): string {
  return `out of memory: the trial exceeded ${formatBytes(limitBytes())} during ${call}; ${RAISE_HINT}`;
}
