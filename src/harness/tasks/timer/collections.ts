/**
 * Finds the garbage collections that fall into timed blocks. A block's time includes the collections, and the record
 * reports them.
 */
import { constants, PerformanceObserver } from "node:perf_hooks";
import type { Collections } from "../../../records/timing/round-evidence.js";

/** In milliseconds. */
interface Span {
  readonly from: number;
  readonly to: number;
}

/** Node's performance entry for one collection. It is declared here because `PerformanceEntry` lacks `detail`. */
export interface GcEntry {
  readonly startTime: number;
  readonly duration: number;
  readonly detail?: unknown;
}

/** Reports the collections of this process from now on. */
function observeCollections(report: (entries: readonly GcEntry[]) => void): void {
  new PerformanceObserver((list) => report(list.getEntries())).observe({ entryTypes: ["gc"] });
}

/** Call `begin`, then `block` after each timed block, and `end` to get the collections inside those blocks. */
export class CollectionLog {
  readonly #observe: typeof observeCollections;
  readonly #entries: GcEntry[] = [];
  #blocks: Span[] = [];
  #isObserving = false;

  constructor(observe = observeCollections) {
    this.#observe = observe;
  }

  /** Starts recording blocks. Collections between blocks do not count. */
  begin(): void {
    this.#blocks = [];
    this.#entries.length = 0;
    if (this.#isObserving) return;
    this.#isObserving = true;
    this.#observe((entries) => this.#entries.push(...entries));
  }

  /** Records the time span of one block. */
  block(from: number, to: number): void {
    this.#blocks.push({ from, to });
  }

  async end(): Promise<Collections> {
    // Node delivers the entries in later turns of the event loop.
    for (let turn = 0; turn < 3; turn++) await new Promise((settle) => setImmediate(settle));
    return collectionsIn(this.#blocks, this.#entries.map(spanOf));
  }
}

function spanOf({ startTime, duration, detail }: GcEntry): Span & { isMajor: boolean } {
  const { kind } = (detail ?? {}) as { kind?: number };
  const isMajor = kind === constants.NODE_PERFORMANCE_GC_MAJOR;
  return { from: startTime, to: startTime + duration, isMajor };
}

/** Duration of collections inside blocks, and the blocks in which a full collection took place. */
export function collectionsIn(
  blocks: readonly Span[],
  collections: readonly (Span & { readonly isMajor: boolean })[],
): Collections {
  let ms = 0;
  const majorBlocks: number[] = [];
  for (const [index, block] of blocks.entries()) {
    let hasMajor = false;
    for (const { from, to, isMajor } of collections) {
      const overlapMs = Math.min(to, block.to) - Math.max(from, block.from);
      if (overlapMs <= 0) continue;
      ms += overlapMs;
      hasMajor ||= isMajor;
    }
    if (hasMajor) majorBlocks.push(index);
  }
  return { ms, majorBlocks };
}
