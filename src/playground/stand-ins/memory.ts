/** Replaces src/shared/memory/memory.ts. A page has shared memory only when its host sends special headers. */
import { PAGE_BYTES } from "../../shared/memory/layout.js";

export function createMemory(bytes: number): WebAssembly.Memory {
  const pages = Math.max(2, Math.ceil(bytes / PAGE_BYTES));
  return new WebAssembly.Memory({ initial: pages, maximum: pages });
}

/** Growth detaches older views of this memory. The workspace makes new ones after each allocation. */
export function createGrowableMemory(): WebAssembly.Memory {
  // 1 GiB: phones refuse to reserve the 4 GiB that WebAssembly allows.
  return new WebAssembly.Memory({ initial: 2, maximum: 2 ** 30 / PAGE_BYTES });
}
