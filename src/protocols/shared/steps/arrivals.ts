/**
 * What a node knows of each tracked subject: its latest version, the arrival time, and the window of intervals for
 * phi. 10 bytes for each pair, and a bit for the verdict.
 *
 * The window is a count and a sum. When it is full, each new interval replaces the mean instead of the oldest
 * interval; src/protocols/shared/arrivals.test.ts compares it with a ring of intervals.
 */
import { isAnySilent } from "../../../../assembly/kernels/versions";
import {
  END, FIRST, PERIOD, TICK, UNITS, UNITS_TICK, acquit, addCell, addF64, clearBit, convict, countBeliever, div32, field, forgetBelievers,
  getBit, getF64, getU16, getU32, getU8, isUp, lowestBit, mul32, setBit, setU16, setU32, setU8, shardTallies, toF64,
  toU32,
} from "../../../../assembly/steps";
import { ArrivalCell, ArrivalField } from "../../../../assembly/runtime/names";

/** Times are counted in 256ths of a period, modulo 2^22: they repeat after 16,384 periods. */
export const PERIOD_UNITS: u32 = 256;
const TIME_MASK: u32 = 0x3fffff;
const TIME_TOP: u32 = 6;
/** A version is a generation above the heartbeats of that generation; 0 = never heard of. */
const BEAT_BITS: u32 = 18;
export const VERSION_MASK: u32 = 0x3ffffff;
export const GENERATION_MASK: u32 = 0x3fc0000;
const GENERATION_MAX: u32 = 255;
/** A window: count of samples above their sum in time units; 1000 samples of 8 periods fit. */
const SUM_BITS: u32 = 22;
const SUM_MASK: u32 = 0x3fffff;

/** Tallies of a shard, f64 each: sampled pairs, their mean intervals, their phi by quarters. */
const PAIRS: u32 = ArrivalCell.pairsSampled - ArrivalCell.pairsSampled;
const MEANS: u32 = ArrivalCell.meanIntervals - ArrivalCell.pairsSampled;
const PHIS: u32 = ArrivalCell.phi0 - ArrivalCell.pairsSampled;
const PHI_BINS: u32 = 48;
const BINS_PER_PHI: f64 = 4;
/** First tally of the model itself, and how many a shard has. */
export const OWN_TALLIES: u32 = 50;
const SHARD_TALLIES: u32 = 64;

/** The time now, in units of the cells: each message asks, and it is worked out once a tick. */
export function clockUnits(c: u32): u32 {
  const tick = getU32(c, TICK);
  if (getU32(c, UNITS_TICK) != tick + 1) {
    const units = (toF64(tick) * toF64(PERIOD_UNITS)) / toF64(getU32(c, PERIOD));
    setU32(c, UNITS_TICK, tick + 1);
    setU32(c, UNITS, toU32(units) & TIME_MASK);
  }
  return getU32(c, UNITS);
}

/**
 * A node's row: versions with the top bits of when they came, windows, u32 each; then low bits of when they came,
 * u16. Values that are read together are neighbours.
 */
export function rowOf(c: u32, subjects: u32, node: u32): u32 {
  return field(c, ArrivalField.arrivals) + (mul32(node, rowWords(subjects)) << 2);
}
function rowWords(subjects: u32): u32 {
  return (subjects << 1) + ((subjects + 1) >>> 1);
}
function windowsIn(row: u32, subjects: u32): u32 {
  return row + (subjects << 2);
}
function lastIn(row: u32, subjects: u32): u32 {
  return row + (subjects << 3);
}

/** Newest version of subject `s`, from the node's row. */
export function versionOf(row: u32, s: u32): u32 {
  return getU32(row, s) >>> TIME_TOP;
}
export function generationOf(version: u32): u32 {
  return version >>> BEAT_BITS;
}
/** Units since a version came. */
export function silenceOf(row: u32, subjects: u32, s: u32, now: u32): u32 {
  const top = getU32(row, s) & 0x3f;
  return (now - ((top << 16) | getU16(lastIn(row, subjects), s))) & TIME_MASK;
}
/** Writes a version and the time it came. */
export function hear(row: u32, subjects: u32, s: u32, version: u32, now: u32): void {
  setU32(row, s, (version << TIME_TOP) | (now >>> 16));
  setU16(lastIn(row, subjects), s, now & 0xffff);
}

/**
 * A subject's next heartbeat. The first one of a node without state starts a new generation. The number of
 * generations is on its disk, so it survives the restart.
 * @param row of the subject itself
 */
export function beat(c: u32, row: u32, subjects: u32, s: u32, now: u32): u32 {
  const before = versionOf(row, s);
  const version = before == 0 ? boot(c, s) : before + 1;
  hear(row, subjects, s, version, now);
  return version;
}
/** The first version of a subject that has just been started. */
export function boot(c: u32, s: u32): u32 {
  const boots = getU8(field(c, ArrivalField.boots), s);
  const generation = boots < GENERATION_MAX ? boots + 1 : boots;
  setU8(field(c, ArrivalField.boots), s, generation);
  return (generation << BEAT_BITS) | 1;
}

/** Samples in a window; 0 = it has none. */
export function samplesOf(row: u32, subjects: u32, s: u32): u32 {
  return getU32(windowsIn(row, subjects), s) >>> SUM_BITS;
}
/** Mean interval in units; the window must not be empty. */
export function meanOf(row: u32, subjects: u32, s: u32): f64 {
  const window = getU32(windowsIn(row, subjects), s);
  return toF64(window & SUM_MASK) / toF64(window >>> SUM_BITS);
}
/** true when phi of the exponential law exceeds a threshold. @param limit threshold times ln 10 */
export function isOverdue(row: u32, subjects: u32, s: u32, now: u32, limit: f64): bool {
  const window = getU32(windowsIn(row, subjects), s);
  const count = toF64(window >>> SUM_BITS);
  // Without samples both sides are 0.
  return toF64(silenceOf(row, subjects, s, now)) * count > limit * toF64(window & SUM_MASK);
}
/** The first subject from `from` on for which isOverdue holds; `subjects` when there is none. */
export function nextOverdue(row: u32, subjects: u32, from: u32, now: u32, limit: f64): u32 {
  for (let s = from; s < subjects; s++) if (isOverdue(row, subjects, s, now, limit)) return s;
  return subjects;
}
/**
 * Whether the silence of a subject exceeds `limit` times the mean of its window, to which `prior` intervals with the
 * sum `priorSum` are added.
 */
export function isAnyOverdue(
  row: u32, subjects: u32, now: u32, prior: f64, priorSum: f64, limit: f64,
): bool {
  const last = lastIn(row, subjects);
  return isAnySilent(row, last, windowsIn(row, subjects), subjects, now, prior, priorSum, limit) == 1;
}
export function clearWindow(row: u32, subjects: u32, s: u32): void {
  setU32(windowsIn(row, subjects), s, 0);
}

/**
 * Takes the time since the last arrival into the window; call before `hear`.
 * @param first   what an empty window takes for the sample that it cannot know, in units
 * @param longest longest sample that counts, in units
 * @param size    samples of a full window, 2 .. 1000
 * @returns the sample, or `longest` + 1 when none was taken
 */
export function reportArrival(
  row: u32, subjects: u32, s: u32, now: u32, first: u32, longest: u32, size: u32,
): u32 {
  const windows = windowsIn(row, subjects);
  const window = getU32(windows, s);
  let sample = window >>> SUM_BITS == 0 ? first : silenceOf(row, subjects, s, now);
  if (sample > longest) return longest + 1;
  // A mean must not become 0.
  if (sample == 0) sample = 1;
  setU32(windows, s, withSample(window, sample, size, now));
  return sample;
}

/** What reportArrival and `hear` do together, for many subjects of one node. */
export function takeArrival(
  row: u32, subjects: u32, s: u32, version: u32, now: u32, first: u32, longest: u32, size: u32,
): void {
  reportArrival(row, subjects, s, now, first, longest, size);
  hear(row, subjects, s, version, now);
}

/** A window with one sample more. The share that leaves is rounded at random, so that it has no bias. */
export function withSample(window: u32, sample: u32, size: u32, now: u32): u32 {
  const count = window >>> SUM_BITS;
  const sum = window & SUM_MASK;
  if (count < size) return (((count + 1) << SUM_BITS) | (sum + sample)) >>> 0;
  const dither = (mul32(now + sample, 0x9e3779b1) >>> 8) % size;
  return ((count << SUM_BITS) | (sum + sample - div32(sum + dither, size))) >>> 0;
}

/** Bits of 32 subjects that a node believes down. */
export function downsOf(c: u32, subjects: u32, node: u32, word: u32): u32 {
  return getU32(field(c, ArrivalField.downs), mul32(node, (subjects + 31) >>> 5) + word);
}
/** Whether a node believes any subject down. */
export function believesAnyDown(c: u32, subjects: u32, node: u32): bool {
  let downs: u32 = 0;
  for (let word: u32 = 0; word < (subjects + 31) >>> 5; word++) downs = downs | downsOf(c, subjects, node, word);
  return downs != 0;
}
/** Index of the verdict's bit: rows of whole words. */
function downBit(subjects: u32, node: u32, s: u32): u32 {
  return (mul32(node, (subjects + 31) >>> 5) << 5) + s;
}
/** 1 when `node` believes the subject down. */
export function believesDown(c: u32, subjects: u32, node: u32, s: u32): u32 {
  return getBit(field(c, ArrivalField.downs), downBit(subjects, node, s));
}
export function believeDown(c: u32, subjects: u32, node: u32, s: u32): void {
  setBit(field(c, ArrivalField.downs), downBit(subjects, node, s));
  convict(c, subjects, node, s);
}
export function believeUp(c: u32, subjects: u32, node: u32, s: u32): void {
  clearBit(field(c, ArrivalField.downs), downBit(subjects, node, s));
  acquit(c, subjects, s);
}
function talliesOf(c: u32): u32 {
  return shardTallies(c, ArrivalField.tallies, SHARD_TALLIES);
}
export function tally(c: u32, entry: u32, amount: f64): void {
  addF64(talliesOf(c), entry, amount);
}
/** Notes mean and phi of a pair that was looked at. @param mean in units */
export function tallyPair(c: u32, mean: f64, phi: f64): void {
  const top = toF64(PHI_BINS - 1);
  const bin = phi * BINS_PER_PHI;
  tally(c, PAIRS, 1.0);
  tally(c, MEANS, mean / toF64(PERIOD_UNITS));
  tally(c, PHIS + toU32(bin < top ? bin : top), 1.0);
}
/** Counts, among the nodes that are up, those that take each subject for down. */
export function countBelievers(c: u32, subjects: u32): void {
  forgetBelievers(c, subjects);
  const words = (subjects + 31) >>> 5;
  const downs = field(c, ArrivalField.downs);
  const end = mul32(getU32(c, END), words);
  // Next to nobody believes anything.
  for (let at = nextSet(downs, mul32(getU32(c, FIRST), words), end); at < end; at = nextSet(downs, at + 1, end)) {
    if (isUp(c, div32(at, words)) == 1) countBits(c, subjects, (at % words) << 5, getU32(downs, at));
  }
}
/** Index of the first word from `from` on that is not 0; `end` when there is none. */
function nextSet(words: u32, from: u32, end: u32): u32 {
  let at = from;
  for (; at + 4 <= end; at += 4) {
    const four = words + (at << 2);
    if ((getU32(four, 0) | getU32(four, 1) | getU32(four, 2) | getU32(four, 3)) != 0) break;
  }
  while (at < end && getU32(words, at) == 0) at++;
  return at;
}
function countBits(c: u32, subjects: u32, first: u32, bits: u32): void {
  for (let rest = bits; rest != 0; rest = rest & (rest - 1)) {
    countBeliever(c, subjects, first + lowestBit(rest));
  }
}
/** Adds the shard's tallies to its cells. @param first the cell of the first tally @param count how many */
export function measureTallies(c: u32, first: u32, count: u32): void {
  const tallies = talliesOf(c);
  for (let entry: u32 = 0; entry < count; entry++) addCell(c, first + entry, getF64(tallies, entry));
}
