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

const ownPool = perNode(() => ({ memory: new ArrayBuffer(FIRST_POOL_BYTES), used: 0 }));

export function replaceBuffers(patches: PatchSet): void {
  const from = Buffer.from.bind(Buffer) as (...values: unknown[]) => Buffer;
  const concat = Buffer.concat.bind(Buffer);
  function allocUnsafe(size: number): Buffer {
    const isSmall = typeof size === "number" && size > 0 && size < POOL_BYTES / 2;
    if (!isSmall || runningOrNone() === undefined) return Buffer.alloc(size);
    const pool = ownPool();
    if (pool.used + size > pool.memory.byteLength) {
      pool.memory = new ArrayBuffer(POOL_BYTES);
      pool.used = 0;
    }
    const bytes = from(pool.memory, pool.used, size);
    pool.used += ALIGNMENT * Math.ceil(size / ALIGNMENT);
    return bytes;
  }
  const copyToOwnPool = (bytes: Buffer): Buffer => {
    // Node does not pool empty or large buffers, so they need no copy.
    if (bytes.length === 0 || bytes.length >= Buffer.poolSize >>> 1) return bytes;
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
    from: function (value: unknown, second: unknown, third: unknown) {
      const bytes = from(value, second, third);
      // A Buffer made from an ArrayBuffer must share its memory, so it is not copied.
      return typeof value !== "string" && types.isAnyArrayBuffer(value)
        ? bytes
        : copyToOwnPool(bytes);
    },
    concat: function (list: readonly Uint8Array[], length?: number) {
      return copyToOwnPool(concat(list, length));
    },
  });
}
