/**
 * Measures memory use and load time in a child process. After its first call, each task runs two equal batches of
 * calls: the first half warms up caches and V8, and the second is measured.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import { GCProfiler, getHeapSpaceStatistics, getHeapStatistics } from "node:v8";
import { sum } from "../../../shared/statistics/sum.js";
import type { ReadyVariant } from "../count/side.js";
import { moment, ranShare, type Moment } from "../../../shared/running-clock.js";
import { watchMemories } from "./memories.js";
import type { Usage, UsageRequest } from "./messages.js";

/** Limits for the first half, so that a task that leaks memory does not fill the heap. */
const CALLS_MAX = 2 ** 18;
const GROWTH_MAX_BYTES = 2 ** 26;
/** V8's own data varies by about 400 bytes, which hides a small leak in fewer calls. A slow task gets this long for them. */
const FEW_CALLS = { calls: 32, ms: 250 };
/** The second half has this many parts. Only the last one's allocations count, as V8 may still optimise before it. */
const PARTS = 2;

/** The time and memory spent loading the file so far, excluding its tasks. It is charged to every task. */
const loading = { ns: 0, bytes: 0 };
/** Returns the bytes of the WebAssembly memories that V8's statistics omit. Set by the first measurement. */
let wasmBytes: (() => number) | undefined;

/**
 * Measures four values: the bytes `allocated` per call, the bytes `retained` (leaked) per call, the bytes `held` at the
 * end by the file and the task, and the `load` time up to the end of the first call.
 * @param prepare loads the benchmark and calls the task once. It calls `loaded` in between, if it can.
 */
export async function measureUsage(
  { extent }: UsageRequest,
  prepare: (loaded: () => void) => Promise<ReadyVariant | null>,
): Promise<Usage | null> {
  wasmBytes ??= watchMemories();
  const isLoadOnly = "calls" in extent && extent.calls === 0;
  const bytesNow = isLoadOnly ? () => 0 : liveBytes;
  let baselineBytes = bytesNow();
  let start = moment();
  const variant = await prepare(() => {
    // The file has loaded. Charge the cost so far to it, and measure the task from here.
    loading.ns += nsSince(start);
    const loadedBytes = bytesNow();
    loading.bytes += loadedBytes - baselineBytes;
    baselineBytes = loadedBytes;
    start = moment();
  });
  const load = loading.ns + nsSince(start);
  if (variant === null) return null;
  try {
    if (isLoadOnly)
      return {
        values: { allocated: 0, retained: 0, held: 0, load },
        grownBytes: 0,
        calls: 0,
        ms: 0,
      };
    const calls = await firstHalf(variant, extent);
    const middle = await settledBytes();
    start = moment();
    const allocated = await secondHalf(variant, calls);
    const ms = nsSince(start) / 1e6;
    const end = await settledBytes();
    const held = Math.max(0, loading.bytes + end - baselineBytes);
    const grownBytes = end - middle;
    const retained = Math.max(0, grownBytes) / calls;
    const operations = variant.operations?.();
    return { values: { allocated, retained, held, load }, grownBytes, calls, operations, ms };
  } finally {
    await variant.dispose();
  }
}

/** The nanoseconds since `start`, without the time in which the thread waited for a CPU. */
function nsSince(start: Moment): number {
  const end = moment();
  return (end.ms - start.ms) * ranShare(start, end) * 1e6;
}

/**
 * Warms up the task with 1, 1, 2, 4, … calls, for as long as `extent` (a number of calls or a time) allows.
 * @returns the total number of calls: a power of two, so that cycled inputs count equally
 */
async function firstHalf(variant: ReadyVariant, extent: UsageRequest["extent"]): Promise<number> {
  const loop = variant.newLoop();
  const start = moment();
  const before = usedBytes();
  const canDouble = (calls: number): boolean => {
    if (calls >= CALLS_MAX) return false;
    if ("calls" in extent) return calls < extent.calls;
    const ms = calls < FEW_CALLS.calls ? FEW_CALLS.ms : extent.ms;
    const hasTimeToDouble = 2 * nsSince(start) < ms * 1e6;
    return hasTimeToDouble && usedBytes() - before < GROWTH_MAX_BYTES;
  };
  await loop(variant.run, 1);
  let calls = 1;
  for (; canDouble(calls); calls *= 2) await loop(variant.run, calls);
  return calls;
}

/** @returns the bytes that a call allocates in the last part, including work that it leaves for later */
async function secondHalf(variant: ReadyVariant, calls: number): Promise<number> {
  const loop = variant.newLoop();
  const parts = Math.min(PARTS, calls);
  const partCalls = calls / parts;
  const overhead = await allocatedBy(() => undefined);
  let lastPartBytes = 0;
  for (let part = 0; part < parts; part++) {
    lastPartBytes = await allocatedBy(() => loop(variant.run, partCalls));
  }
  return Math.max(0, lastPartBytes - overhead) / partCalls / (variant.operations?.() ?? 1);
}

/** The growth of the heap and of buffers, plus all that collections freed meanwhile. */
async function allocatedBy(work: () => unknown): Promise<number> {
  const profiler = new GCProfiler();
  profiler.start();
  const before = usedBytes();
  await work();
  await nextTurn();
  const growth = usedBytes() - before;
  const freed = sum(profiler.stop().statistics, ({ beforeGC, afterGC }) => {
    const from = beforeGC.heapStatistics;
    const to = afterGC.heapStatistics;
    return from.usedHeapSize + from.externalMemory - to.usedHeapSize - to.externalMemory;
  });
  return growth + freed;
}

function usedBytes(): number {
  const { used_heap_size, external_memory } = getHeapStatistics();
  return used_heap_size + external_memory;
}

/** Live bytes after one event loop turn. Until then, pending callbacks and weak references keep objects alive. */
async function settledBytes(): Promise<number> {
  await nextTurn();
  return liveBytes();
}

/** The bytes of all reachable data, including buffers and WebAssembly memories, but not compiled code. */
function liveBytes(): number {
  globalThis.gc!();
  const spaces = getHeapSpaceStatistics().filter(
    ({ space_name: name }) => !/code|trusted/.test(name),
  );
  return (
    sum(spaces, (space) => space.space_used_size) +
    getHeapStatistics().external_memory +
    wasmBytes!()
  );
}
