/** Finds the "movers" between two WebAssembly modules: the functions whose size in bytes changed. */
import type { ModuleSize } from "./record.js";

export interface Mover {
  readonly name: string;
  readonly before: number;
  readonly after: number;
}

const UNNAMED = "(unnamed functions)";

/** Functions whose size changed, the largest change first; those without a name count together. */
export function moversOf(before: ModuleSize, after: ModuleSize): Mover[] {
  const sums = [before, after].map(({ functions }) => {
    const bytesByName = new Map<string, number>();
    for (const { name, bytes } of functions) {
      const key = name ?? UNNAMED;
      bytesByName.set(key, (bytesByName.get(key) ?? 0) + bytes);
    }
    return bytesByName;
  });
  const names = new Set(sums.flatMap((sum) => [...sum.keys()]));
  return [...names]
    .map((name) => ({ name, before: sums[0]!.get(name) ?? 0, after: sums[1]!.get(name) ?? 0 }))
    .filter((mover) => mover.before !== mover.after)
    .sort((a, b) => Math.abs(b.after - b.before) - Math.abs(a.after - a.before));
}
