/**
 * Runs in a child process that holds one variant. It measures the variant's CPU and heap usage, its latency under load,
 * and how its time grows with the input size.
 */
import { LatencyHistogram } from "../../../shared/statistics/latency-histogram.js";
import { median } from "../../../shared/statistics/quantile.js";
import { PROCESS_CLOCK, type Clock } from "./block-timer.js";
import type { FigureReply, FigureRequest, SizedTime } from "./figure-messages.js";
import { serveStream, type Stream } from "./open-loop.js";
import { sum } from "../../../shared/statistics/sum.js";

/** One call of the variant. */
type Run = () => unknown;
/** Runs one block: a batch of `calls` calls. The result is not used here. */
type Loop = (run: Run, calls: number) => number;

/** The variant, prepared for one input size. */
interface SizedVariant {
  readonly run: Run;
  /** A hash of the variant's result, if it has one. */
  readonly digest: string | null;
}

/** The variant of this process. */
export interface HeldVariant {
  readonly run: Run;
  /** Compiles a new loop. Each function needs its own, because V8 optimises a loop for the functions it has called. */
  readonly newLoop: () => Loop;
  /** The input sizes that the benchmark declares, smallest first. */
  readonly sizes: readonly number[];
  /** The size at which the benchmark is normally timed. */
  readonly headlineSize: number;
  /** The same variant at another size. */
  readonly at: (size: number) => Promise<SizedVariant>;
}

/** The number of blocks over which CPU and heap usage are averaged. */
const USAGE_BLOCKS = 24;
/** The number of sizes at which growth is timed. */
const GROWTH_SIZE_COUNT = 5;
/** Each size is timed in BLOCKS_PER_SIZE blocks of at least BLOCK_MS, after a warm-up of WARM_UP_MS. */
const BLOCKS_PER_SIZE = 5;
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
    return { latencies: this.#latenciesUnderLoad(request.stream) };
  }

  /** Serves messages that are due at a fixed rate, one call each. Returns the percentiles of all streams so far. */
  #latenciesUnderLoad(stream: Stream): NonNullable<FigureReply["latencies"]> {
    const latencies = this.#latencies;
    serveStream(this.#variant.run, stream, latencies, this.#clock.now);
    return {
      messages: latencies.count,
      p50: latencies.percentile(0.5),
      p90: latencies.percentile(0.9),
      p99: latencies.percentile(0.99),
    };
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

  /** The median time of a call at each size. Null if the sizes of the benchmark are too close together. */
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
      return { size, digest, ns: median(Array.from({ length: BLOCKS_PER_SIZE }, timeBlock)) };
    });
  }
}

/**
 * The five sizes at which growth is timed. The first is the smallest declared size, and each later one is larger by
 * the same power of two. For example, declared sizes of 10, 100 and 5000 give 10, 40, 160, 640 and 2560.
 * Empty if the declared sizes span less than a factor of 16.
 */
export function growthSizes({
  sizes,
  headlineSize,
}: Pick<HeldVariant, "sizes" | "headlineSize">): number[] {
  const first = sizes[0]!;
  const intervals = GROWTH_SIZE_COUNT - 1;
  // The series must fit below a declared size. That size has to allow at least a doubling in each interval.
  const limitMin = 2 ** intervals * first;
  const limit = sizes.find((size) => size >= headlineSize && size >= limitMin);
  if (limit === undefined) return [];
  const doublingsPerInterval = Math.floor(Math.log2(limit / first) / intervals);
  const factor = 2 ** doublingsPerInterval;
  return Array.from({ length: GROWTH_SIZE_COUNT }, (_, index) => first * factor ** index);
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
