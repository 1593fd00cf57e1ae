/**
 * Compares the versions that a node has heard with those in a message. Each word of `heard` packs a 26-bit version
 * above 6 timestamp bits. The message's `words` have a version in their low 26 bits, and flags above them.
 * The *Bits functions compare up to 32 entries and return one bit per entry.
 * TypeScript version of assembly/kernels/versions.ts.
 */
import { u16, u32 } from "./memory.js";

const TIME_BITS = 6;
const VERSION_MASK = 0x3ffffff;
/** A full timestamp has 22 bits, and wraps around. */
const TIME_MASK = 0x3fffff;
/** An interval window packs the number of intervals into the high bits, and their sum into the low SUM_BITS. */
const SUM_BITS = 22;
const SUM_MASK = 0x3fffff;

/** Bit i is set if words[i] has any of `flags` and a later version than heard[i]. */
export function laterBits(heard: number, words: number, flags: number, count: number): number {
  const memory = u32;
  const heardStart = heard >>> 2;
  const messageStart = words >>> 2;
  let bits = 0;
  for (let i = 0; i < count; i++) {
    const word = memory[messageStart + i]!;
    if ((word & VERSION_MASK) > memory[heardStart + i]! >>> TIME_BITS && (word & flags) !== 0) {
      bits |= 1 << i;
    }
  }
  return bits >>> 0;
}

/** Like laterBits, for an earlier version. */
export function earlierBits(heard: number, words: number, flags: number, count: number): number {
  const memory = u32;
  const heardStart = heard >>> 2;
  const messageStart = words >>> 2;
  let bits = 0;
  for (let i = 0; i < count; i++) {
    const word = memory[messageStart + i]!;
    if ((word & VERSION_MASK) < memory[heardStart + i]! >>> TIME_BITS && (word & flags) !== 0) {
      bits |= 1 << i;
    }
  }
  return bits >>> 0;
}

/** Bit i is set if words[i] and heard[i] differ in the version bits selected by `mask`. */
export function otherBits(heard: number, words: number, mask: number, count: number): number {
  const memory = u32;
  const heardStart = heard >>> 2;
  const messageStart = words >>> 2;
  let bits = 0;
  for (let i = 0; i < count; i++) {
    const version = memory[heardStart + i]! >>> TIME_BITS;
    if (((memory[messageStart + i]! ^ version) & mask) !== 0) bits |= 1 << i;
  }
  return bits >>> 0;
}

/** Bit i is set if the version of heard[i] is later than `least`. */
export function knownBits(heard: number, least: number, count: number): number {
  const memory = u32;
  const heardStart = heard >>> 2;
  let bits = 0;
  for (let i = 0; i < count; i++) if (memory[heardStart + i]! >>> TIME_BITS > least) bits |= 1 << i;
  return bits >>> 0;
}

export function writeVersions(to: number, heard: number, count: number): void {
  const memory = u32;
  const at = to >>> 2;
  const heardStart = heard >>> 2;
  for (let i = 0; i < count; i++) memory[at + i] = memory[heardStart + i]! >>> TIME_BITS;
}

/**
 * Writes u32[count] to `to`. Entry i is the version heard plus `flag` if bit i of `chosen` is set, the version plus
 * `otherFlag` if bit i of `others` is set, and otherwise 0.
 */
export function writeChosen(
  to: number,
  heard: number,
  count: number,
  chosen: number,
  flag: number,
  others: number,
  otherFlag: number,
): void {
  const memory = u32;
  const at = to >>> 2;
  const heardStart = heard >>> 2;
  for (let i = 0; i < count; i++) {
    const version = memory[heardStart + i]! >>> TIME_BITS;
    if (((chosen >>> i) & 1) === 1) memory[at + i] = flag | version;
    else memory[at + i] = ((others >>> i) & 1) === 1 ? otherFlag | version : 0;
  }
}

/**
 * Returns 1 if any known node has been silent for more than `limit` times its mean interval between versions, else 0.
 * The mean covers the node's entry in `windows`, plus `prior` assumed intervals that sum to `priorSum`.
 */
export function isAnySilent(
  heard: number,
  last: number,
  windows: number,
  count: number,
  now: number,
  prior: number,
  priorSum: number,
  limit: number,
): number {
  const words = u32;
  const halves = u16;
  const heardStart = heard >>> 2;
  const lastStart = last >>> 1;
  const windowsStart = windows >>> 2;
  for (let i = 0; i < count; i++) {
    const word = words[heardStart + i]!;
    if (word >>> TIME_BITS === 0) continue;
    // The time of the last version has its top six bits in `heard`, and its low 16 in `last`.
    const silence = (now - (((word & 0x3f) << 16) | halves[lastStart + i]!)) & TIME_MASK;
    const window = words[windowsStart + i]!;
    const intervalSum = (window & SUM_MASK) + priorSum;
    // silence > limit * mean interval, multiplied out to avoid a division.
    if (silence * ((window >>> SUM_BITS) + prior) > limit * intervalSum) return 1;
  }
  return 0;
}
