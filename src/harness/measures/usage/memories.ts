/** Adds up the sizes of this thread's WebAssembly memories, which V8 omits from its heap statistics. */
import { sum } from "../../../shared/statistics/sum.js";

/**
 * Tracks every memory that JavaScript creates or receives as an export from now on.
 * @returns a function that returns the total bytes of the reachable memories
 */
export function watchMemories(): () => number {
  const { Memory, Instance } = WebAssembly;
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
