/**
 * Rateless invertible Bloom lookup table (Yang, Gilad, Alizadeh, SIGCOMM 2024), for finding the difference of two sets.
 *
 * A set of ids is encoded as an endless sequence of "symbols". Each symbol sums up some of the ids in a 16-byte cell,
 * { i32 count, u32 checksum, u64 idSum }: their number, the XOR of their checksums, and the XOR of the ids themselves.
 * Symbol i contains an id with probability 1 / (1 + i/2), so symbol 0 contains them all. Its cell is at byte offset
 * `i << 4`. Within a cell, the checksum is at offset 4, and the id sum at 8.
 *
 * Each id has its own random generator, seeded with its hash, that picks the next symbol to contain it. A "source"
 * records how far an id has got, in 24 bytes: { u64 id, u64 generator state, u32 next symbol's index, u32 checksum }.
 * Twin: src/kernels/iblt-rateless.ts.
 */
import { xxh64Of8, xxh64High } from "./xxhash";

/** Multiplier of the paper's generator, state * MULTIPLIER mod 2^64 (yangl1996/riblt mapping.go). */
const MULTIPLIER: u64 = 0xda942042e4dd58b5;
const SOURCE_BYTES: u32 = 24;
/** Byte offsets of the fields of a source that follow its id. */
const SOURCE_STATE: u32 = 8;
const SOURCE_NEXT: u32 = 16;
const SOURCE_CHECKSUM: u32 = 20;
/** The largest u32. A source whose next symbol is beyond it stores this index, which no sequence reaches. */
const NEVER: f64 = 4294967295.0;
/** What ratelessDecode returns when it has not recovered all ids. */
const INCOMPLETE: u32 = 0;

/** Writes the sources of u64[count] ids. Each begins with symbol 0. */
export function ratelessPrepare(sourcesAt: u32, idsAt: u32, count: u32, seed: u32): void {
  let source = sourcesAt;
  const end = idsAt + (count << 3);
  for (let p = idsAt; p < end; p += 8, source += SOURCE_BYTES) {
    writeSource(source, load<u64>(p), hashOf(load<u64>(p), seed), 0);
  }
}

/**
 * Adds (sign 1) or removes (sign -1) the sources' ids in the symbols start .. end - 1. Afterwards, each source's next
 * symbol is `end` or later.
 * @param cellsAt cells[end - start], symbol `start` first
 * @param sourcesAt sources whose next symbol is `start` or later
 */
export function ratelessEncode(
  cellsAt: u32, start: u32, end: u32, sourcesAt: u32, count: u32, sign: i32,
): void {
  const sourcesEnd = sourcesAt + count * SOURCE_BYTES;
  const endAsDouble = <f64>end;
  // A cell is one vector: `countLane` is added to its count, and `xorLanes` is XORed into its checksum and id sum.
  const countLane = i32x4.replace_lane(i32x4.splat(0), 0, sign);
  const symbolZeroAt = cellsAt - (start << 4);
  for (let source = sourcesAt; source < sourcesEnd; source += SOURCE_BYTES) {
    if (load<u32>(source, SOURCE_NEXT) >= end) continue;
    // The index stays a double. Conversions would double the time from one symbol to the next.
    let next = <f64>load<u32>(source, SOURCE_NEXT);
    let state = load<u64>(source, SOURCE_STATE);
    const xorLanes = i64x2(<u64>load<u32>(source, SOURCE_CHECKSUM) << 32, load<u64>(source));
    do {
      const cell = symbolZeroAt + (wholeToU32(next) << 4);
      v128.store(cell, i32x4.add(v128.xor(v128.load(cell), xorLanes), countLane));
      state *= MULTIPLIER;
      next = nextSymbol(next, state);
    } while (next < endAsDouble);
    store<u64>(source, state, SOURCE_STATE);
    store<u32>(source, wholeToU32(min(next, NEVER)), SOURCE_NEXT);
  }
}

/**
 * Recovers the ids in which two sets differ, from one set's symbols minus the other's. An id that only the first set
 * has counts 1 ("plus"), and an id that only the second has counts -1 ("minus").
 *
 * A symbol is "pure" when it holds exactly one id, which can then be read from it. Removing that id from all symbols
 * below `end` may make others pure. The function brings the symbols `from` .. `end` - 1 into use one at a time, and
 * stops as soon as symbol 0 is empty, because then no id is left.
 * @param cellsAt cells[end], symbol 0 first: differences of two sets' symbols
 * @param plusAt sources[end] of the ids with count 1; new ones are appended to those found earlier
 * @param minusAt sources[end] of the ids with count -1
 * @param foundAt u32[2]: numbers of plus and minus sources, read and written
 * @param stackAt u32[end], overwritten
 * @returns the number of symbols used when all ids were recovered, INCOMPLETE when more are needed
 */
export function ratelessDecode(
  cellsAt: u32, from: u32, end: u32, plusAt: u32, minusAt: u32, foundAt: u32, stackAt: u32,
  seed: u32,
): u32 {
  const endAsDouble = <f64>end;
  for (let symbolsUsed = from + 1; symbolsUsed <= end; symbolsUsed++) {
    // The stack holds the indexes of `depth` symbols that may be pure. It starts with the newest symbol. Each pass
    // below pops one, and if it is pure, recovers its id.
    store<u32>(stackAt, symbolsUsed - 1);
    for (let depth: u32 = 1; depth != 0; ) {
      const cell = cellsAt + (load<u32>(stackAt + (--depth << 2)) << 4);
      if (!isPure(cell, seed)) continue;
      const pureCell = v128.load(cell);
      const isPlus = load<i32>(cell) == 1;
      // Split the cell into its count, which is subtracted, and its checksum and id, which are XORed out.
      const countLane = v128.and(pureCell, i64x2(0xffffffff, 0));
      const xorLanes = v128.xor(pureCell, countLane);
      // Count the id among the plus or the minus ids.
      const foundCountAt = foundAt + (isPlus ? 0 : 4);
      const found = load<u32>(foundCountAt);
      if (found == end) return INCOMPLETE; // Valid input cannot contain more ids than symbols.
      store<u32>(foundCountAt, found + 1);
      const id = load<u64>(cell, 8);
      const hash = hashOf(id, seed);
      // Replay the id's generator to remove it from each of its symbols. Push those in use that become pure.
      let state = hash;
      let next: f64 = 0;
      while (next < endAsDouble) {
        const index = wholeToU32(next);
        const other = cellsAt + (index << 4);
        const updatedCell = i32x4.sub(v128.xor(v128.load(other), xorLanes), countLane);
        v128.store(other, updatedCell);
        // A symbol becomes pure at most once, so `depth < end` only fails after chance matches of checksums.
        const newCount = i32x4.extract_lane(updatedCell, 0);
        if (isPlusOrMinusOne(newCount) && index < symbolsUsed && depth < end && checksumMatches(other, seed)) {
          store<u32>(stackAt + (depth++ << 2), index);
        }
        state *= MULTIPLIER;
        next = nextSymbol(next, state);
      }
      // Record the id as a source that continues at `end` or later, so that it can be removed from later symbols too.
      const source = (isPlus ? plusAt : minusAt) + found * SOURCE_BYTES;
      writeSource(source, id, hash, wholeToU32(min(next, NEVER)));
      store<u64>(source, state, SOURCE_STATE);
    }
    if (!v128.any_true(v128.load(cellsAt))) return symbolsUsed;
  }
  return INCOMPLETE;
}

function isPure(cell: u32, seed: u32): bool {
  return isPlusOrMinusOne(load<i32>(cell)) && checksumMatches(cell, seed);
}

function isPlusOrMinusOne(count: i32): bool {
  // Adding 1 turns -1 and 1 into 0 and 2, the only values with no bit set other than bit 1.
  return ((count + 1) & ~2) == 0;
}

/** Whether the checksum matches the id sum, as it does in a cell with a single id. */
function checksumMatches(cell: u32, seed: u32): bool {
  return <u32>hashOf(load<u64>(cell, 8), seed) == load<u32>(cell, 4);
}

function hashOf(id: u64, seed: u32): u64 {
  const low = xxh64Of8(<u32>id, <u32>(id >>> 32), seed, 0);
  return <u64>low | (<u64>xxh64High() << 32);
}

/** Writes a source with a new generator. The checksum is the low word of the hash. */
function writeSource(source: u32, id: u64, hash: u64, next: u32): void {
  store<u64>(source, id);
  store<u64>(source, hash, SOURCE_STATE);
  store<u32>(source, next, SOURCE_NEXT);
  store<u32>(source, <u32>hash, SOURCE_CHECKSUM);
}

/**
 * The index of an id's next symbol after `index`, by the paper's sampler (section 4.2). With the generator's state as
 * a uniform number r = (state + 1) / 2^64, it advances by ceil((index + 1.5) * (1 / sqrt(r) - 1)), and at least by 1.
 */
function nextSymbol(index: f64, state: u64): f64 {
  // This equals <f64>state, but needs no branch for the top bit. 4294967296 is 2^32.
  const value = <f64>(<u32>(state >>> 32)) * 4294967296.0 + <f64>(<u32>state);
  const skip = ceil((index + 1.5) * (4294967296.0 / sqrt(value + 1.0) - 1.0));
  return index + (skip > 1.0 ? skip : 1.0);
}

/** Converts an integer-valued double to u32. Adding 2^52 leaves the value in the low mantissa bits. */
function wholeToU32(value: f64): u32 {
  return <u32>reinterpret<u64>(value + 4503599627370496.0);
}
