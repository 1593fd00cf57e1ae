/** Runs in the child process, and measures CPU and heap usage, latency under load, and growth of time with size. */
import { LatencyHistogram } from "../../shared/statistics/latency-histogram.js";
import { median } from "../../shared/statistics/quantile.js";
import { PROCESS_CLOCK, type Clock } from "../timing/block-timer.js";
import type { FigureReply, FigureRequest, SizedTime } from "./figure-messages.js";
import { serveStream } from "./open-loop.js";
import { sum } from "../../shared/statistics/sum.js";

type Run = () => unknown;
type Loop = (run: Run, calls: number) => number;

interface SizedVariant {
  readonly run: Run;
  readonly digest: string | null;
}

/** The variant of this process, as child.ts has prepared it. */
export interface HeldVariant {
  readonly run: Run;
  /** A new loop, whose call site has not seen any function. */
  readonly newLoop: () => Loop;
  readonly sizes: readonly number[];
  /** The size at which the benchmark is normally timed. */
  readonly headlineSize: number;
  /** The same variant at another size. */
  readonly at: (size: number) => Promise<SizedVariant>;
}

/** The number of blocks (batches of calls) over which CPU and heap usage are averaged. */
const USAGE_BLOCKS = 24;
/** The number of sizes at which growth is timed. */
const SIZES = 5;
/** Each size is timed in BLOCKS blocks of at least BLOCK_MS, after a warm-up of WARM_UP_MS. */
const BLOCKS = 5;
const BLOCK_MS = 2;
const WARM_UP_MS = 30;

/** Answers the requests for one variant. Latencies accumulate across requests, and each size is prepared only once. */
export class FigureSide {
  readonly #variant: HeldVariant;
  readonly #clock: Clock;
  readonly #latencies = new LatencyHistogram();
  readonly #usageLoop: Loop;
  #sizeTimers: readonly SizeTimer[] | undefined;

  constructor(variant: HeldVariant, clock = PROCESS_CLOCK) {
    this.#clock = clock;
    this.#variant = variant;
    this.#usageLoop = variant.newLoop();
  }

  async answer(request: FigureRequest): Promise<FigureReply> {
    if (request.figure === "usage") return { usage: this.#usage(request.calls) };
    if (request.figure === "growth") return { growth: await this.#growth() };
    serveStream(this.#variant.run, request.stream, this.#latencies, this.#clock.now);
    const [p50, p90, p99] = [0.5, 0.9, 0.99].map((share) => this.#latencies.percentile(share));
    const messages = this.#latencies.count;
    return { latencies: { messages, p50: p50!, p90: p90!, p99: p99! } };
  }

  /**
   * Measures CPU time and allocated bytes per call. V8 counts allocations in steps of about 256 KiB, so they are read
   * once for all blocks.
   */
  #usage(calls: number): NonNullable<FigureReply["usage"]> {
    const { run } = this.#variant;
    const cpuNs: number[] = [];
    const before = this.#clock.allocatedBytes();
    for (let block = 0; block < USAGE_BLOCKS; block++) {
      const start = process.cpuUsage();
      this.#usageLoop(run, calls);
      const { user, system } = process.cpuUsage(start);
      cpuNs.push(((user + system) * 1000) / calls);
    }
    const heapBytes = Math.max(0, this.#clock.allocatedBytes() - before) / (USAGE_BLOCKS * calls);
    return { cpuNs: sum(cpuNs) / USAGE_BLOCKS, heapBytes };
  }

  async #growth(): Promise<readonly SizedTime[] | null> {
    if (this.#sizeTimers === undefined) {
      const timers: SizeTimer[] = [];
      for (const size of growthSizes(this.#variant)) {
        timers.push(
          createSizeTimer(size, await this.#variant.at(size), this.#variant.newLoop(), this.#clock),
        );
      }
      this.#sizeTimers = timers;
    }
    if (this.#sizeTimers.length === 0) return null;
    return this.#sizeTimers.map(({ size, digest, timeBlock }) => {
      return { size, digest, ns: median(Array.from({ length: BLOCKS }, timeBlock)) };
    });
  }
}

/**
 * Five sizes in geometric progression, with a power of two as the ratio. They range from the smallest size up to the
 * headline size, or to a larger one if needed to span a factor of 16. Empty if no size is large enough.
 */
export function growthSizes({
  sizes,
  headlineSize,
}: Pick<HeldVariant, "sizes" | "headlineSize">): number[] {
  const first = sizes[0]!;
  const intervals = SIZES - 1;
  // Each size must be at least twice the one before.
  const lastMin = 2 ** intervals * first;
  const last = sizes.find((size) => size >= headlineSize && size >= lastMin);
  if (last === undefined) return [];
  const factor = 2 ** Math.floor(Math.log2(last / first) / intervals);
  return Array.from({ length: SIZES }, (_, index) => first * factor ** index);
}

interface SizeTimer {
  readonly size: number;
  readonly digest: string | null;
  /** Times one block, and returns the nanoseconds per call. */
  readonly timeBlock: () => number;
}

/** Finds the number of calls that fill a block at this size, and warms the variant up. */
function createSizeTimer(
  size: number,
  { run, digest }: SizedVariant,
  loop: Loop,
  { now }: Clock,
): SizeTimer {
  const msOf = (calls: number): number => {
    const start = now();
    loop(run, calls);
    return now() - start;
  };
  let calls = 1;
  while (msOf(calls) < BLOCK_MS) calls *= 2;
  for (let ms = 0; ms < WARM_UP_MS;) ms += msOf(calls);
  return { size, digest, timeBlock: () => (msOf(calls) * 1e6) / calls };
}
