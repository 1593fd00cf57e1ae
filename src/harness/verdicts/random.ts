/**
 * A seeded random generator for shuffling the measurement order. It must be reproducible, but need not be of high
 * quality.
 */
import { mixed } from "../../shared/seeded.js";

/** Uniform in [0, 1) from a 32-bit counter mixed by the finaliser of MurmurHash3 (Appleby 2011). */
export function uniform(seed: number): () => number {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x9e3779b9) >>> 0;
    return (mixed(state) >>> 0) / 2 ** 32;
  };
}

/** A seed for one part of a run: same parent and name, same seed. */
export function childSeed(seed: number, name: string): number {
  let state = seed >>> 0;
  for (let i = 0; i < name.length; i++)
    state = mixed((state ^ name.charCodeAt(i)) + 0x9e3779b9) >>> 0;
  return state;
}

/** Fisher-Yates over a copy. */
export function shuffled<T>(values: readonly T[], random: () => number): T[] {
  const result = [...values];
  for (let last = result.length - 1; last > 0; last--) {
    const other = Math.floor(random() * (last + 1));
    [result[last], result[other]] = [result[other]!, result[last]!];
  }
  return result;
}
