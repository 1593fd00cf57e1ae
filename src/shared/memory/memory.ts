/** Creates WebAssembly memories. A trial's memory has a fixed size, and the library's grows in place. */
import { MEMORY_LIMIT_BYTES, PAGE_BYTES } from "./layout.js";

/** @param bytes end of the layout; at most MEMORY_LIMIT_BYTES (checkBudget refuses more). */
export function createMemory(bytes: number): WebAssembly.Memory {
  const pages = Math.max(2, Math.ceil(bytes / PAGE_BYTES));
  return new WebAssembly.Memory({ initial: pages, maximum: pages, shared: true });
}

/** 256 MiB. */
const RESERVED_PAGES_MIN = 2 ** 12;

/**
 * Creates a growable memory. It is shared, so that growing it does not detach existing views. Browsers require
 * cross-origin isolation only for sending such a memory to another thread.
 */
export function createGrowableMemory(): WebAssembly.Memory {
  for (let maximum = MEMORY_LIMIT_BYTES / PAGE_BYTES; ; maximum /= 2) {
    try {
      return new WebAssembly.Memory({ initial: 2, maximum, shared: true });
    } catch (error) {
      // The maximum is reserved up front, and phones refuse 4 GiB, so retry with half.
      if (maximum <= RESERVED_PAGES_MIN) throw error;
    }
  }
}
