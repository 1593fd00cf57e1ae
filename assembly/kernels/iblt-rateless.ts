/**
 * Rateless IBLT (Yang, Gilad, Alizadeh, SIGCOMM 2024): an endless sequence of coded symbols, each a 16-byte cell
 * { i32 count, u32 checkSum, u64 idSum }. Symbol i contains an id with probability 1 / (1 + i/2). The paper's skip
 * sampler (section 4.2) chooses an id's next symbol, using a generator seeded with the id's hash. A "source" tracks
 * one id's progress through the sequence in 24 bytes: { u64 id, u64 state, u32 next, u32 check }.
 * Twin: src/shared/kernels/iblt-rateless.ts.
 */
import { xxh64Of8, xxh64High } from "./xxhash";

/** Multiplier of the paper's generator, state * MULTIPLIER mod 2^64 (yangl1996/riblt mapping.go). */
const MULTIPLIER: u64 = 0xda942042e4dd58b5;
const SOURCE_BYTES: u32 = 24;
/** Byte offsets of the fields of a source that follow its id. */
const SOURCE_STATE: u32 = 8;
const SOURCE_NEXT: u32 = 16;
const SOURCE_CHECK: u32 = 20;
/** Index of a symbol that no sequence reaches. */
const NEVER: f64 = 4294967295.0;

/** Writes the sources of u64[count] ids. Each begins with symbol 0. */
export function ratelessPrepare(sourcesAt: u32, idsAt: u32, count: u32, seed: u32): void {
  let source = sourcesAt;
  const end = idsAt + (count << 3);
  for (let p = idsAt; p < end; p += 8, source += SOURCE_BYTES) {
    writeSource(source, load<u64>(p), hashOf(load<u64>(p), seed), 0);
  }
}

/**
 * Adds (sign 1) or removes (sign -1) sources in the symbols start .. end - 1 and moves them past `end`.
 * @param cellsAt cells[end - start], symbol `start` first
 * @param sourcesAt sources whose next symbol is `start` or later
 */
export function ratelessEncode(
  cellsAt: u32, start: u32, end: u32, sourcesAt: u32, count: u32, sign: i32,
): void {
  const sourcesEnd = sourcesAt + count * SOURCE_BYTES;
  const endAsDouble = <f64>end;
  // A cell is one vector: `counts` is added to its count, and `sums` is XORed into its checksum and id sum.
  const counts = i32x4.replace_lane(i32x4.splat(0), 0, sign);
  // The address that symbol 0 would have.
  const base = cellsAt - (start << 4);
  for (let source = sourcesAt; source < sourcesEnd; source += SOURCE_BYTES) {
    if (load<u32>(source, SOURCE_NEXT) >= end) continue;
    // The index stays a double. Conversions would double the time from one symbol to the next.
    let next = <f64>load<u32>(source, SOURCE_NEXT);
    let state = load<u64>(source, SOURCE_STATE);
    const sums = i64x2(<u64>load<u32>(source, SOURCE_CHECK) << 32, load<u64>(source));
    do {
      const cell = base + (wholeToU32(next) << 4);
      v128.store(cell, i32x4.add(v128.xor(v128.load(cell), sums), counts));
      state *= MULTIPLIER;
      next = nextSymbol(next, state);
    } while (next < endAsDouble);
    store<u64>(source, state, SOURCE_STATE);
    store<u32>(source, wholeToU32(min(next, NEVER)), SOURCE_NEXT);
  }
}

/**
 * Adds the symbols from .. end - 1 one by one and recovers ids, until symbol 0, which contains every id, is empty.
 * Recovered ids are removed from all symbols below `end`.
 * @param cellsAt cells[end], symbol 0 first: differences of two sets' symbols
 * @param plusAt sources[end] of the ids with count 1; new ones are appended to those found earlier
 * @param minusAt sources[end] of the ids with count -1
 * @param foundAt u32[2]: numbers of plus and minus sources, read and written
 * @param stackAt u32[end], overwritten
 * @returns the number of symbols used when all ids were recovered, 0 when more are needed
 */
export function ratelessDecode(
  cellsAt: u32, from: u32, end: u32, plusAt: u32, minusAt: u32, foundAt: u32, stackAt: u32,
  seed: u32,
): u32 {
  const endAsDouble = <f64>end;
  for (let symbolsUsed = from + 1; symbolsUsed <= end; symbolsUsed++) {
    store<u32>(stackAt, symbolsUsed - 1);
    // Peel: remove the id of a pure symbol from all its symbols, and push those that become pure.
    for (let depth: u32 = 1; depth != 0; ) {
      const cell = cellsAt + (load<u32>(stackAt + (--depth << 2)) << 4);
      if (!isPure(cell, seed)) continue;
      const pureCell = v128.load(cell);
      const isPlus = load<i32>(cell) == 1;
      // Split the cell into its count, which is subtracted, and its checksum and id, which are XORed out.
      const counts = v128.and(pureCell, i64x2(0xffffffff, 0));
      const sums = v128.xor(pureCell, counts);
      const counterAt = foundAt + (isPlus ? 0 : 4);
      const found = load<u32>(counterAt);
      if (found == end) return 0; // Valid input cannot contain more ids than symbols.
      store<u32>(counterAt, found + 1);
      const id = load<u64>(cell, 8);
      const hash = hashOf(id, seed);
      let state = hash;
      let next: f64 = 0;
      while (next < endAsDouble) {
        const index = wholeToU32(next);
        const other = cellsAt + (index << 4);
        const updatedCell = i32x4.sub(v128.xor(v128.load(other), sums), counts);
        v128.store(other, updatedCell);
        // A symbol becomes pure (holds a single id) at most once, so only false matches can fill the stack.
        const newCount = i32x4.extract_lane(updatedCell, 0);
        if (isPlusOrMinusOne(newCount) && index < symbolsUsed && depth < end && checksumMatches(other, seed)) {
          store<u32>(stackAt + (depth++ << 2), index);
        }
        state *= MULTIPLIER;
        next = nextSymbol(next, state);
      }
      const source = (isPlus ? plusAt : minusAt) + found * SOURCE_BYTES;
      writeSource(source, id, hash, wholeToU32(min(next, NEVER)));
      store<u64>(source, state, SOURCE_STATE);
    }
    if (!v128.any_true(v128.load(cellsAt))) return symbolsUsed;
  }
  return 0;
}

/** A symbol is pure when it holds exactly one id. */
function isPure(cell: u32, seed: u32): bool {
  return isPlusOrMinusOne(load<i32>(cell)) && checksumMatches(cell, seed);
}

function isPlusOrMinusOne(count: i32): bool {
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

/** Writes a source with a new generator. The check is the low word of the hash. */
function writeSource(source: u32, id: u64, hash: u64, next: u32): void {
  store<u64>(source, id);
  store<u64>(source, hash, SOURCE_STATE);
  store<u32>(source, next, SOURCE_NEXT);
  store<u32>(source, <u32>hash, SOURCE_CHECK);
}

/**
 * The symbol after `index`: skips ceil((index + 1.5) * (2^32 / sqrt(state + 1) - 1)), at least one. The state becomes a
 * double from its two halves. That rounds once, like a conversion, but without a branch for the top bit.
 */
function nextSymbol(index: f64, state: u64): f64 {
  const value = <f64>(<u32>(state >>> 32)) * 4294967296.0 + <f64>(<u32>state);
  const skip = ceil((index + 1.5) * (4294967296.0 / sqrt(value + 1.0) - 1.0));
  return index + (skip > 1.0 ? skip : 1.0);
}

/** Converts an integer-valued double to u32. Adding 2^52 leaves the value in the low mantissa bits. */
function wholeToU32(value: f64): u32 {
  return <u32>reinterpret<u64>(value + 4503599627370496.0);
}
