/**
 * Sorted sets of distinct 64-bit ids. A set's checksum is the sum of its ids' XXH64 hashes modulo 2^64, and is used to
 * verify a decoded difference.
 */
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import type { Workspace } from "../../kernels/backend/workspace.js";
import { ITEMS_MAX, itemBuffer } from "../merkle/items.js";
import { bigintOf } from "../message.js";

/** Maximum number of ids in one set. Each takes 8 bytes in the caller's array, and up to 32 in a method's memory. */
const IDS_MAX = 2 ** 26;
const ID_MAX = 2n ** 64n - 1n;
/** High seed word for checksum hashes. IBLT hashes use 0, which keeps the two independent. */
const CHECKSUM_SEED_HIGH = 1;

/** 64-bit ids in any order; an id that occurs twice counts once. */
export type Ids = BigUint64Array | Iterable<bigint>;

/** Difference of two sets as one side sees it; both ascending. */
export interface Difference {
  /** Ids that only the other side has. */
  readonly missing: BigUint64Array;
  /** Ids that only this side has. */
  readonly extra: BigUint64Array;
}

/** A set prepared for reconciliation. `ids` is sorted and has no duplicates. */
export interface IdSet {
  readonly ids: BigUint64Array;
  /** Address of u64[ids.length] in the workspace. */
  readonly idsAt: number;
  readonly checksum: bigint;
}

/**
 * Returns a sorted copy without duplicates.
 * @throws InputError naming the invalid id
 */
export function sortedIds(field: string, ids: Ids): BigUint64Array {
  const sorted = idArray(field, ids).slice();
  if (sorted.length > IDS_MAX) {
    throw new InputError(`${field} can have at most ${IDS_MAX} ids, got ${sorted.length}`);
  }
  sorted.sort();
  let distinctCount = 0;
  for (let i = 0; i < sorted.length; i++) {
    if (i === 0 || sorted[i] !== sorted[i - 1]) sorted[distinctCount++] = sorted[i]!;
  }
  return sorted.subarray(0, distinctCount);
}

/**
 * The ids in their given order. A BigUint64Array is not copied.
 * @throws InputError naming the invalid id
 */
export function idArray(field: string, ids: Ids): BigUint64Array {
  if (ids instanceof BigUint64Array) return ids;
  const list: bigint[] = [];
  for (const id of ids as Iterable<unknown>) {
    if (typeof id !== "bigint" || id < 0n || id > ID_MAX) {
      throw new InputError(
        `${field}[${list.length}] must be a bigint from 0 to 2^64 - 1, got ${shown(id)}`,
      );
    }
    list.push(id);
  }
  return new BigUint64Array(list);
}

/** Passes ids to a kernel in blocks, through a shared buffer: an allocation would cost more than adding a few ids. */
export function inBlocks(
  space: Workspace,
  ids: BigUint64Array,
  use: (idsAt: number, count: number) => void,
): void {
  const { keysAt } = itemBuffer(space);
  for (let from = 0; from < ids.length; from += ITEMS_MAX) {
    const block = ids.length <= ITEMS_MAX ? ids : ids.subarray(from, from + ITEMS_MAX);
    new BigUint64Array(space.u8.buffer, keysAt, block.length).set(block);
    use(keysAt, block.length);
  }
}

/** Copies sorted ids into memory that `owner` holds. */
export function placeIds(space: Workspace, owner: object, ids: BigUint64Array): IdSet {
  const idsAt = space.allocate(owner, ids.byteLength);
  space.u8.set(new Uint8Array(ids.buffer, ids.byteOffset, ids.byteLength), idsAt);
  return { ids, idsAt, checksum: checksumOf(space, ids) };
}

/** The two 32-bit words of every id, low first. */
export function wordsOf(ids: BigUint64Array): Uint32Array {
  return new Uint32Array(ids.buffer, ids.byteOffset, ids.length * 2);
}

/** Sum modulo 2^64 of the hashes of all ids; 0 for an empty set. */
export function checksumOf({ kernels }: Workspace, ids: BigUint64Array): bigint {
  const words = wordsOf(ids);
  let low = 0;
  let high = 0;
  for (let i = 0; i < words.length; i += 2) {
    const hashLow = kernels.xxh64Of8(words[i]!, words[i + 1]!, 0, CHECKSUM_SEED_HIGH) >>> 0;
    low += hashLow;
    const carry = low > 0xffffffff ? 1 : 0;
    low >>>= 0;
    high = (high + kernels.xxh64High() + carry) | 0;
  }
  return bigintOf(low, high);
}

/** Whether applying the difference to a set with checksum `own` yields checksum `other`. */
export function explainsChecksums(
  space: Workspace,
  own: bigint,
  other: bigint,
  { missing, extra }: Difference,
): boolean {
  const reached = own + checksumOf(space, missing) - checksumOf(space, extra);
  return BigInt.asUintN(64, reached) === other;
}

/** The difference of two sorted sets. */
export function differenceOf(own: BigUint64Array, other: BigUint64Array): Difference {
  const missing: bigint[] = [];
  const extra: bigint[] = [];
  let i = 0;
  let j = 0;
  while (i < own.length || j < other.length) {
    const ownId = own[i];
    const otherId = other[j];
    if (ownId === otherId) {
      i++;
      j++;
    } else if (otherId === undefined || (ownId !== undefined && ownId < otherId)) {
      extra.push(ownId!);
      i++;
    } else {
      missing.push(otherId);
      j++;
    }
  }
  return { missing: BigUint64Array.from(missing), extra: BigUint64Array.from(extra) };
}
