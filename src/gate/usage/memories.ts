/** The WebAssembly memories of this thread. Newer versions of V8 leave them out of their statistics. */
import { getHeapStatistics } from "node:v8";
import { sum } from "../../shared/statistics/sum.js";

const PAGE_BYTES = 2 ** 16;
const PROBE_PAGES = 16;

/**
 * Tracks every memory that JavaScript creates or receives as an export from now on.
 * @returns a function that returns the total bytes of the reachable memories, or 0 if V8 already counts them
 */
export function watchMemories(): () => number {
  const { Memory, Instance } = WebAssembly;
  // Allocate a small memory to see whether this V8 counts it.
  const before = getHeapStatistics().external_memory;
  const probe = new Memory({ initial: PROBE_PAGES }).buffer;
  if (getHeapStatistics().external_memory - before > probe.byteLength - PAGE_BYTES) return () => 0;
  const known = new WeakSet<object>();
  const memories: WeakRef<WebAssembly.Memory>[] = [];
  const note = <T>(value: T): T => {
    if (value instanceof Memory && !known.has(value)) memories.push(new WeakRef(value));
    known.add(value as object);
    return value;
  };
  WebAssembly.Memory = new Proxy(Memory, {
    construct: (target, args, derived) => note(Reflect.construct(target, args, derived) as object),
  });
  const exports = Object.getOwnPropertyDescriptor(Instance.prototype, "exports")!;
  Object.defineProperty(Instance.prototype, "exports", {
    ...exports,
    get(this: WebAssembly.Instance) {
      const all = exports.get!.call(this) as object;
      if (!known.has(all)) [all, ...(Object.values(all) as unknown[])].forEach(note);
      return all;
    },
  });
  return () => sum(memories, (memory) => memory.deref()?.buffer.byteLength ?? 0);
}
