/**
 * Three structures that remember which 64-bit hashes they have seen. Each function handles a batch of `count` hashes.
 * - A counting Bloom filter has `size` cells, each a 4-bit counter, so that hashes can be removed again.
 * - A stable Bloom filter has `size` one-byte cells that fade to 0, so that an endless stream does not fill it up.
 * - An exact set (seenAdd, seenQuery) is the baseline for comparison.
 * A filter maps each hash to `probes` cells, and holds the hash if all of them are above 0.
 * Twin: src/kernels/bloom-cells.ts.
 */

/** A saturated counter is never decremented, because its true value is unknown. */
const SATURATED: u32 = 15;
/** 2^32 divided by the golden ratio, the multiplier of Fibonacci hashing. */
const GOLDEN: u32 = 0x9e3779b9;

/** Avalanche mix of a word (Appleby, MurmurHash3, fmix32). */
function mixed(word: u32): u32 {
  let h = word;
  h = (h ^ (h >>> 16)) * 0x85ebca6b;
  h = (h ^ (h >>> 13)) * 0xc2b2ae35;
  return h ^ (h >>> 16);
}

/**
 * The cell for one probe of a hash, by double hashing with the hash's `low` and `high` words. Multiplying by `size` and
 * keeping the top 32 bits scales the mixed word to [0, size).
 */
function probedCell(low: u32, high: u32, probe: u32, size: u32): u32 {
  return <u32>((<u64>mixed(low + probe * (high | 1)) * <u64>size) >>> 32);
}

/** A byte holds two counters: an even cell in its low four bits, and the next cell in its high four bits. */
function readCounter(base: u32, cell: u32): u32 {
  return (<u32>load<u8>(base + (cell >>> 1)) >>> ((cell & 1) << 2)) & 15;
}

function setCounter(base: u32, cell: u32, value: u32): void {
  const at = base + (cell >>> 1);
  const shift = (cell & 1) << 2;
  store<u8>(at, <u8>((<u32>load<u8>(at) & ~(15 << shift)) | (value << shift)));
}

/**
 * Raises the counters of each hash.
 * @param filterAt u8[size / 2], two counters in a byte
 */
export function countingInsert(
  filterAt: u32, size: u32, probes: u32, hashesAt: u32, count: u32,
): void {
  for (let i: u32 = 0; i < count; i++) {
    const low = load<u32>(hashesAt + (i << 3)), high = load<u32>(hashesAt + (i << 3), 4);
    for (let probe: u32 = 0; probe < probes; probe++) {
      const cell = probedCell(low, high, probe, size);
      const value = readCounter(filterAt, cell);
      if (value < SATURATED) setCounter(filterAt, cell, value + 1);
    }
  }
}

/** Lowers the counters of each hash. The caller has inserted each hash before. */
export function countingRemove(
  filterAt: u32, size: u32, probes: u32, hashesAt: u32, count: u32,
): void {
  for (let i: u32 = 0; i < count; i++) {
    const low = load<u32>(hashesAt + (i << 3)), high = load<u32>(hashesAt + (i << 3), 4);
    for (let probe: u32 = 0; probe < probes; probe++) {
      const cell = probedCell(low, high, probe, size);
      const value = readCounter(filterAt, cell);
      if (value > 0 && value < SATURATED) setCounter(filterAt, cell, value - 1);
    }
  }
}

/** Writes 1 for each hash whose counters are all above 0, else 0. Returns the number of ones. */
export function countingQuery(
  filterAt: u32, size: u32, probes: u32, hashesAt: u32, count: u32, resultAt: u32,
): u32 {
  let hits: u32 = 0;
  for (let i: u32 = 0; i < count; i++) {
    const low = load<u32>(hashesAt + (i << 3)), high = load<u32>(hashesAt + (i << 3), 4);
    let hit: u32 = 1;
    for (let probe: u32 = 0; probe < probes && hit == 1; probe++) {
      hit = u32(readCounter(filterAt, probedCell(low, high, probe, size)) > 0);
    }
    store<u8>(resultAt + i, <u8>hit);
    hits += hit;
  }
  return hits;
}

/**
 * Adds each hash to a stable filter (Deng, Rafiei 2006) in three steps: it looks the hash up, fades some cells, and
 * sets the hash's own cells. Writes 1 for each hash that was not in the filter, else 0.
 * @param filterAt u8[size]
 * @param cellMax the value that a hash's cells are set to
 * @param fadeCount how many consecutive cells are decremented per hash, from a random start
 * @param hashesBefore the number of hashes in earlier calls, so that each hash of the stream gets its own random start
 * @returns number of ones
 */
export function stableAddUnseen(
  filterAt: u32, size: u32, probes: u32, cellMax: u32, fadeCount: u32, seed: u32, hashesBefore: u32,
  hashesAt: u32, count: u32, resultAt: u32,
): u32 {
  const remainderOnes = onesInFirstBytes(fadeCount & 15);
  let unseen: u32 = 0;
  for (let i: u32 = 0; i < count; i++) {
    const low = load<u32>(hashesAt + (i << 3)), high = load<u32>(hashesAt + (i << 3), 4);
    let isUnseen: u32 = 0;
    for (let probe: u32 = 0; probe < probes; probe++) {
      isUnseen |= u32(load<u8>(filterAt + probedCell(low, high, probe, size)) == 0);
    }
    const start = <u32>((<u64>mixed(seed + (hashesBefore + i) * GOLDEN) * <u64>size) >>> 32);
    fadeCells(filterAt, size, start, fadeCount, remainderOnes);
    for (let probe: u32 = 0; probe < probes; probe++) {
      store<u8>(filterAt + probedCell(low, high, probe, size), <u8>cellMax);
    }
    store<u8>(resultAt + i, <u8>isUnseen);
    unseen += isUnseen;
  }
  return unseen;
}

/**
 * Writes 1 for each hash whose cells are all above 0, else 0. No cell fades.
 * @returns number of ones
 */
export function stableQuery(
  filterAt: u32, size: u32, probes: u32, hashesAt: u32, count: u32, resultAt: u32,
): u32 {
  let hits: u32 = 0;
  for (let i: u32 = 0; i < count; i++) {
    const low = load<u32>(hashesAt + (i << 3)), high = load<u32>(hashesAt + (i << 3), 4);
    let hit: u32 = 1;
    for (let probe: u32 = 0; probe < probes && hit == 1; probe++) {
      hit = u32(load<u8>(filterAt + probedCell(low, high, probe, size)) > 0);
    }
    store<u8>(resultAt + i, <u8>hit);
    hits += hit;
  }
  return hits;
}

/** 1 in the first `count` bytes, 0 in the others. */
function onesInFirstBytes(count: u32): v128 {
  const byteIndexes = i8x16(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15);
  return v128.and(i8x16.lt_u(byteIndexes, i8x16.splat(<i8>count)), i8x16.splat(1));
}

/**
 * Decrements `fadeCount` cells starting at `start`, saturating at 0 and wrapping around. Away from the filter's end, it
 * handles 16 cells at a time.
 * @param remainderOnes what to subtract from the last 16 cells: 1 in the first `fadeCount` % 16 bytes, else 0
 */
function fadeCells(filterAt: u32, size: u32, start: u32, fadeCount: u32, remainderOnes: v128): void {
  if (start + fadeCount + 15 < size) {
    let at = filterAt + start;
    for (const end = at + (fadeCount & ~15); at < end; at += 16) {
      v128.store(at, i8x16.sub_sat_u(v128.load(at), i8x16.splat(1)));
    }
    v128.store(at, i8x16.sub_sat_u(v128.load(at), remainderOnes));
    return;
  }
  let cell = start;
  for (let step: u32 = 0; step < fadeCount; step++) {
    const value = load<u8>(filterAt + cell);
    if (value > 0) store<u8>(filterAt + cell, <u8>(value - 1));
    cell++;
    if (cell == size) cell = 0;
  }
}

/** Number of cells that are zero. */
export function zeroCells(filterAt: u32, size: u32): u32 {
  let zeros: u32 = 0;
  for (let cell: u32 = 0; cell < size; cell++) zeros += u32(load<u8>(filterAt + cell) == 0);
  return zeros;
}

/**
 * Adds 64-bit items to an exact set, using open addressing with linear probing. Zero marks an empty slot, so it must
 * not be added.
 * @param tableAt u32[2 * (mask + 1)], zeroed at first; the caller keeps it at most half full
 * @param itemsAt u32[2 * count]
 * @param resultAt u8[count], 1 for each item that was not in the set
 * @returns number of ones
 */
export function seenAdd(tableAt: u32, mask: u32, itemsAt: u32, count: u32, resultAt: u32): u32 {
  let unseen: u32 = 0;
  for (let i: u32 = 0; i < count; i++) {
    const item = load<u64>(itemsAt + (i << 3));
    const at = findItem(tableAt, mask, item);
    const isUnseen = u32(load<u64>(at) == 0);
    store<u64>(at, item);
    store<u8>(resultAt + i, <u8>isUnseen);
    unseen += isUnseen;
  }
  return unseen;
}

/**
 * Writes 1 for each item that is in the set, else 0.
 * @returns number of ones
 */
export function seenQuery(tableAt: u32, mask: u32, itemsAt: u32, count: u32, resultAt: u32): u32 {
  let hits: u32 = 0;
  for (let i: u32 = 0; i < count; i++) {
    const hit = u32(load<u64>(findItem(tableAt, mask, load<u64>(itemsAt + (i << 3)))) != 0);
    store<u8>(resultAt + i, <u8>hit);
    hits += hit;
  }
  return hits;
}

/** Address of the item, or of the empty slot where it belongs. */
function findItem(tableAt: u32, mask: u32, item: u64): u32 {
  let slot = mixed(<u32>item + mixed(<u32>(item >>> 32))) & mask;
  while (true) {
    const at = tableAt + (slot << 3);
    const held = load<u64>(at);
    if (held == 0 || held == item) return at;
    slot = (slot + 1) & mask;
  }
}
