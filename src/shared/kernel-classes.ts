/** The public classes through which `hearsay wasm` times the kernels. */
import { listInWords } from "./words.js";

const KERNEL_CLASSES: ReadonlyMap<string, string> = new Map([
  ["peer-sampling", "PeerSampler"],
  ["bloom-dedup", "BloomFilter"],
  ["merkle-diff", "MerkleTree"],
]);

/** Says what was timed, because a kernel alone has another speed-up. Empty for a user's functions. */
export function classNotes(functions: readonly string[]): string[] {
  const classes = functions.flatMap((name) => KERNEL_CLASSES.get(name) ?? []);
  if (classes.length === 0) return [];
  const noun = classes.length === 1 ? "class" : "classes";
  return [
    `Timed end to end through the public ${noun} ${listInWords(classes)}, with checks and copies. hearsay bench overview times the kernels alone.`,
  ];
}
