/** Collects the samples of one variant with tinybench, on the clock that the gate uses. */
import { Bench } from "tinybench";
import { runningMs } from "../../src/shared/running-clock.js";
import { processCpuMs } from "../../src/runs/cpu-time.js";

/** A block of 2 ms has at most this many samples, so that reading the clock costs about 1 % of each. */
const SAMPLES_MAX = 10;
const NS_PER_MS = 1e6;

export class KernelSampler {
  /** The samples of each finished round, in nanoseconds per call. */
  readonly rounds: number[][] = [];
  callsPerSample = 1;
  /** Totals over all blocks. They differ when other programs had the processor. */
  wallMs = 0;
  cpuMs = 0;
  #samples: number[] = [];
  readonly #sample: () => void;

  constructor(variant: { run(): void }) {
    this.#sample = () => {
      for (let left = this.callsPerSample; left > 0; left--) variant.run();
    };
  }

  /** Makes about this many calls, and returns the nanoseconds per call. */
  readonly block = (calls: number): number => {
    this.callsPerSample = Math.ceil(calls / SAMPLES_MAX);
    const bench = new Bench({
      iterations: Math.round(calls / this.callsPerSample),
      time: 0,
      warmup: false,
      now: () => runningMs(),
      retainSamples: true,
      throws: true,
    });
    // Without this option, tinybench makes an extra call to detect whether the function is async.
    bench.add("block", this.#sample, { async: false });
    const start = performance.now();
    const cpuStart = processCpuMs();
    const { result } = bench.runSync()[0]!;
    this.cpuMs += processCpuMs() - cpuStart;
    this.wallMs += performance.now() - start;
    if (!("latency" in result)) throw new Error(`a block was not timed: ${result.state}`);
    const nsPerCall = (ms: number): number => Math.max(1, ms * NS_PER_MS) / this.callsPerSample;
    this.#samples.push(...result.latency.samples!.map(nsPerCall));
    return nsPerCall(result.latency.mean);
  };

  /** Keeps the samples of a round, and drops those of a warm-up. */
  end(phase: "warm-up" | "round"): void {
    if (phase === "round") this.rounds.push(this.#samples);
    this.#samples = [];
  }
}
