/**
 * Finds how much a filter keeps in WebAssembly memories that outlive `create`. Such a memory never shrinks, and need
 * never grow, so only its content shows that it is used. That is too coarse for a figure, but shows when one is wrong.
 */
import { crc32 } from "node:zlib";
import { filterMachine } from "./machine.js";

const EMPTY_PAGE = Buffer.alloc(4096);

/** Of all filters of this thread. */
let memories: WeakRef<WebAssembly.Memory>[] = [];
/** By script. A trial with the seed of the last one may leave the same bytes, so a use is remembered. */
const usedMemories = new WeakMap<object, WeakSet<WebAssembly.Memory>>();

function noteMemories<T extends object>(made: T): T {
  const { instance = made } = made as { instance?: object };
  const { exports = { made } } = instance as { exports?: object };
  for (const value of filterMachine.isRunning ? Object.values(exports) : [])
    if (value instanceof WebAssembly.Memory) memories.push(new WeakRef(value));
  return made;
}

const NOTING: ProxyHandler<() => Promise<object>> = {
  construct: (real, values, target) =>
    noteMemories(Reflect.construct(real, values, target) as object),
  apply: (real, self, values) => real.apply(self, values as []).then(noteMemories),
};
const MAKERS = ["Memory", "Instance", "instantiate", "instantiateStreaming"].map(
  (name) => [name, new Proxy(Reflect.get(WebAssembly, name), NOTING)] as const,
);

/** From now on, notes each memory that a filter makes, or that one of its modules exports. */
export function noteNewMemories(): void {
  for (const [name, maker] of MAKERS) Reflect.set(WebAssembly, name, maker);
}

function checksums(): Map<WebAssembly.Memory, number> {
  memories = memories.filter((each) => each.deref());
  const live = memories.map((each) => each.deref()!);
  return new Map(live.map((memory) => [memory, crc32(new Uint8Array(memory.buffer))]));
}

/**
 * Call it before `create`.
 * @returns a function that gives the written bytes of the memories that the script has changed
 */
export function watchMemories(script: object): () => number {
  const used = usedMemories.getOrInsert(script, new WeakSet());
  noteNewMemories();
  const before = checksums();
  return () => {
    let bytes = 0;
    for (const [memory, checksum] of checksums()) {
      if (checksum !== before.get(memory)) used.add(memory);
      if (used.has(memory)) bytes += writtenBytes(memory);
    }
    return bytes;
  };
}

/** The size of the pages below `end` that are not all zeros. */
export function writtenBytes({ buffer }: WebAssembly.Memory, end = buffer.byteLength): number {
  const { length } = EMPTY_PAGE;
  let bytes = 0;
  for (let at = 0; at < end; at += length)
    if (!EMPTY_PAGE.equals(new Uint8Array(buffer, at, length))) bytes += length;
  return bytes;
}
