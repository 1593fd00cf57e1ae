/**
 * Compares the versions that a node has heard of other nodes with those in a message. `heard` and `words` are byte
 * addresses of u32 arrays, with one entry for each of those other nodes:
 *
 *                bits 31 .. 6    bits 5 .. 0
 *     heard[i]   version         top of the time at which that version arrived
 *
 *                bits 31 .. 26   bits 25 .. 0
 *     words[i]   flags           version in the message
 *
 * The *Bits functions test `count` (at most 32) entries and return a mask with one bit per entry. For example, if only
 * entries 0 and 2 of the message have later versions, `laterBits` can return 0b101.
 * TypeScript version of assembly/kernels/versions.ts.
 */
import { u16, u32 } from "./memory.js";

const TIME_BITS = 6;
const VERSION_MASK = 0x3ffffff;
/** An arrival time has 22 bits, and wraps around. Its top 6 bits are in `heard`, and its low 16 in a separate array. */
const TIME_MASK = 0x3fffff;
const TIME_TOP_MASK = 0x3f;
const TIME_LOW_BITS = 16;
/** A "window" describes the recent intervals between the arrivals of a node's versions: `number << SUM_BITS | sum`. */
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

/** Bit i is set if the version of heard[i] is later than `threshold`. */
export function knownBits(heard: number, threshold: number, count: number): number {
  const memory = u32;
  const heardStart = heard >>> 2;
  let bits = 0;
  for (let i = 0; i < count; i++)
    if (memory[heardStart + i]! >>> TIME_BITS > threshold) bits |= 1 << i;
  return bits >>> 0;
}

/** Writes the versions of `heard`, without their time bits, to the u32[count] at `to`. */
export function writeVersions(to: number, heard: number, count: number): void {
  const memory = u32;
  const at = to >>> 2;
  const heardStart = heard >>> 2;
  for (let i = 0; i < count; i++) memory[at + i] = memory[heardStart + i]! >>> TIME_BITS;
}

/**
 * Writes the u32[count] of a message at `to`. Entry i is the first of these that applies:
 *
 *     flag | version of heard[i]        if bit i of `chosen` is set
 *     otherFlag | version of heard[i]   if bit i of `others` is set
 *     0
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
 * Returns 1 if any node has been silent for more than `limit` times its mean interval between versions, else 0. Nodes
 * with version 0 have never been heard of, and are skipped. The mean includes `prior` assumed intervals:
 *
 *     mean = (sum in the window + priorSum) / (number in the window + prior)
 *
 * @param last    address of u16[count], the low bits of each node's last arrival time
 * @param windows address of u32[count], each node's window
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
  const memory = u32;
  const halves = u16;
  const heardStart = heard >>> 2;
  const lastStart = last >>> 1;
  const windowsStart = windows >>> 2;
  for (let i = 0; i < count; i++) {
    const word = memory[heardStart + i]!;
    if (word >>> TIME_BITS === 0) continue;
    const arrivalTime = ((word & TIME_TOP_MASK) << TIME_LOW_BITS) | halves[lastStart + i]!;
    const silence = (now - arrivalTime) & TIME_MASK;
    const window = memory[windowsStart + i]!;
    const intervalSum = (window & SUM_MASK) + priorSum;
    const intervalCount = (window >>> SUM_BITS) + prior;
    // silence > limit * mean, multiplied out to avoid a division.
    if (silence * intervalCount > limit * intervalSum) return 1;
  }
  return 0;
}
