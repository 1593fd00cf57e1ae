/**
 * Gives each node its own zeroed Buffer pool. Small buffers share a pool as in Node, so code that forgets `byteOffset`
 * fails here too. Node's real pool would expose the bytes of other nodes and earlier trials, at unpredictable offsets.
 */
import { types } from "node:util";
import type { PatchSet } from "./patch-set.js";
import { perNode, runningOrNone } from "./loop.js";

const POOL_BYTES = 8192;
/** The first pool is small, because most nodes allocate little and a trial may have 100,000 nodes. */
const FIRST_POOL_BYTES = 256;
const ALIGNMENT = 8;

/** Returns the pool of the node whose code is running. */
const ownPool = perNode(() => ({ memory: new ArrayBuffer(FIRST_POOL_BYTES), used: 0 }));

/** Replaces the functions of `Buffer` that can expose old bytes. `patches` restores them after the trial. */
export function replaceBuffers(patches: PatchSet): void {
  const realFrom = Buffer.from.bind(Buffer) as (...values: unknown[]) => Buffer;
  const realConcat = Buffer.concat.bind(Buffer);
  function allocUnsafe(size: number): Buffer {
    const isSmall = typeof size === "number" && size > 0 && size < POOL_BYTES / 2;
    if (!isSmall || runningOrNone() === undefined) return Buffer.alloc(size);
    const pool = ownPool();
    if (pool.used + size > pool.memory.byteLength) {
      pool.memory = new ArrayBuffer(POOL_BYTES);
      pool.used = 0;
    }
    const bytes = realFrom(pool.memory, pool.used, size);
    pool.used += ALIGNMENT * Math.ceil(size / ALIGNMENT);
    return bytes;
  }
  const copyToOwnPool = (bytes: Buffer): Buffer => {
    // Node's real pool holds only non-empty buffers that are smaller than half of it.
    const isInRealPool = bytes.length > 0 && bytes.length < Buffer.poolSize >>> 1;
    if (!isInRealPool) return bytes;
    const copy = allocUnsafe(bytes.length);
    copy.set(bytes);
    return copy;
  };
  // These must be plain functions, because cbor-x and msgpackr call them with `new`.
  patches.replace(Buffer, {
    allocUnsafe,
    allocUnsafeSlow: function (size: number) {
      return Buffer.alloc(size);
    },
    from: function (value: unknown, encodingOrOffset: unknown, length: unknown) {
      const bytes = realFrom(value, encodingOrOffset, length);
      // A Buffer made from an ArrayBuffer must share its memory, so it is not copied.
      return typeof value !== "string" && types.isAnyArrayBuffer(value)
        ? bytes
        : copyToOwnPool(bytes);
    },
    concat: function (list: readonly Uint8Array[], length?: number) {
      return copyToOwnPool(realConcat(list, length));
    },
  });
}
