/** Adds up the sizes of this thread's WebAssembly memories, which newer versions of V8 omit from heap statistics. */
import { getHeapStatistics } from "node:v8";
import { sum } from "../../../shared/statistics/sum.js";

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
  const isCountedByV8 =
    getHeapStatistics().external_memory - before > probe.byteLength - PAGE_BYTES;
  if (isCountedByV8) return () => 0;
  const seen = new WeakSet<object>();
  const memories: WeakRef<WebAssembly.Memory>[] = [];
  /** Marks any object as seen, and adds it to `memories` if it is a new memory. */
  const track = <T>(value: T): T => {
    if (value instanceof Memory && !seen.has(value)) memories.push(new WeakRef(value));
    seen.add(value as object);
    return value;
  };
  WebAssembly.Memory = new Proxy(Memory, {
    construct: (target, args, derived) => track(Reflect.construct(target, args, derived) as object),
  });
  // A module can also create its own memory, which JavaScript first sees among the exports of an instance.
  const originalProperty = Object.getOwnPropertyDescriptor(Instance.prototype, "exports")!;
  Object.defineProperty(Instance.prototype, "exports", {
    ...originalProperty,
    get(this: WebAssembly.Instance) {
      const instanceExports = originalProperty.get!.call(this) as object;
      if (!seen.has(instanceExports))
        [instanceExports, ...(Object.values(instanceExports) as unknown[])].forEach(track);
      return instanceExports;
    },
  });
  return () => sum(memories, (memory) => memory.deref()?.buffer.byteLength ?? 0);
}
