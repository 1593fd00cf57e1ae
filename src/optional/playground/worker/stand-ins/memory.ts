/**
 * Browser replacement for src/shared/memory/memory.ts. Uses unshared memory, so the page needs no cross-origin
 * isolation headers.
 */
import { PAGE_BYTES } from "../../../../shared/memory/layout.js";

export function createMemory(bytes: number): WebAssembly.Memory {
  const pages = Math.max(2, Math.ceil(bytes / PAGE_BYTES));
  return new WebAssembly.Memory({ initial: pages, maximum: pages });
}

/** Growing this memory detaches existing views, so the workspace recreates them. */
export function createGrowableMemory(): WebAssembly.Memory {
  // 1 GiB: phones refuse to reserve the 4 GiB that WebAssembly allows.
  return new WebAssembly.Memory({ initial: 2, maximum: 2 ** 30 / PAGE_BYTES });
}
