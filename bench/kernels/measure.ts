/** Measures one benchmark at one size: checks that the variants agree, then times them in pairs. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { timePaired } from "../../src/gate/timing/paired.js";
import { runningMs } from "../../src/gate/timing/waiting.js";
import type { BenchVariant, BenchRow } from "../../src/records/bench/record.js";
import {
  timedVariants,
  untimedVariant,
  type VariantTimes,
} from "../../src/records/bench/variant.js";
import { sum } from "../../src/shared/statistics/sum.js";
import { processCpuMs } from "../../src/simulator/run/cpu-time.js";
import { runOrMiss } from "./absent.js";
import type { KernelVariant, KernelBench } from "./bench.js";
import type { NativeVersions, NativeTime } from "./native.js";
import { KernelSampler } from "./sampler.js";

export interface MeasureOptions {
  /** 0: only compare the results. */
  readonly rounds: number;
  /** The time of each variant in a round. */
  readonly blockMs: number;
  /** Randomises the order of the variants. */
  readonly seed: number;
  /** Without it, C is left out. */
  readonly natives: NativeVersions | undefined;
}

/** The variants with the right result, and those that cannot be timed. */
interface Contest {
  readonly admitted: readonly { readonly variant: KernelVariant; readonly digest: string | null }[];
  readonly native?: { readonly time: () => NativeTime; readonly digest: string };
  readonly rejected: readonly BenchVariant[];
}

/** A variant runs two blocks of 2 ms in a pass. */
const PASS_MS = 4;

export async function measure(
  bench: KernelBench,
  size: number,
  options: MeasureOptions,
): Promise<BenchRow> {
  const { id, title, scope, operation, headlineSize, native } = bench;
  const { natives } = options;
  const { arms: variants, operations, workingSetBytes } = await bench.prepare(size);
  try {
    const timeNative =
      native && natives && (() => natives.time(native.source, native.kernel, size));
    const contest = admit(variants, timeNative);
    const { times, busyShare } = await timeContest(contest, operations, options);
    return {
      id,
      title,
      scope,
      operation,
      size,
      headline: size === headlineSize,
      operations,
      workingSetBytes,
      busyShare,
      arms: [...timedVariants(times), ...contest.rejected],
    };
  } finally {
    for (const variant of variants) variant.dispose?.();
  }
}

/** Runs every variant once, and admits those with the right result and state. */
function admit(variants: readonly KernelVariant[], timeNative?: () => NativeTime): Contest {
  const admitted: Contest["admitted"][number][] = [];
  const rejected: BenchVariant[] = [];
  const compareResult = agreement("its digest");
  const compareState = agreement("the digest of its state");
  for (const variant of variants) {
    const { name } = variant;
    const absent = runOrMiss(variant);
    if (absent !== undefined) {
      rejected.push(untimedVariant(name, "missing", `npm install --save-dev ${absent}`, null));
      continue;
    }
    const digest = variant.digest?.() ?? null;
    const wrong =
      variant.check?.() ??
      compareResult(name, digest) ??
      compareState(name, variant.state?.() ?? null);
    if (wrong === undefined) admitted.push({ variant, digest });
    else rejected.push(untimedVariant(name, "wrong", wrong, digest));
  }
  if (timeNative === undefined) return { admitted, rejected };
  try {
    const { digest } = timeNative();
    const wrong = compareResult("c", digest);
    if (wrong === undefined) return { admitted, rejected, native: { time: timeNative, digest } };
    rejected.push(untimedVariant("c", "wrong", wrong, digest));
  } catch (error) {
    rejected.push(untimedVariant("c", "missing", (error as Error).message, null));
  }
  return { admitted, rejected };
}

/** Returns a function that compares each digest with the first, and describes a difference. */
function agreement(subject: string): (name: string, digest: string | null) => string | undefined {
  let first: { name: string; digest: string } | undefined;
  return (name, digest) => {
    if (digest === null) return undefined;
    first ??= { name, digest };
    if (digest === first.digest) return undefined;
    return `${subject} is ${digest}, but ${first.name} has ${first.digest}`;
  };
}

async function timeContest(
  { admitted, native }: Contest,
  operations: number,
  { rounds, blockMs, seed }: MeasureOptions,
): Promise<{ times: VariantTimes[]; busyShare: number }> {
  const samplers = admitted.map(({ variant }) => new KernelSampler(variant));
  const nativeNs: number[] = [];
  const pause = async (after: "warm-up" | "round"): Promise<void> => {
    for (const sampler of samplers) sampler.end(after);
    // C times itself in its own process, once per round.
    if (after === "round" && native) nativeNs.push(native.time().nsPerOperation);
    // Lets this process notice that its parent has ended.
    await nextTurn();
  };
  const passes = Math.ceil(blockMs / PASS_MS);
  const blocks = samplers.map(({ block }) => block);
  const paired = await timePaired(blocks, {
    rounds,
    passes,
    seed,
    pause,
    coldSides: admitted.flatMap(({ variant }, index) => (variant.name === "wasm" ? [] : [index])),
    now: runningMs,
    processCpuMs,
  });
  const perOperation = (ns: readonly number[]): number[] => ns.map((each) => each / operations);
  const times = admitted.map(({ variant, digest }, index): VariantTimes => {
    const { ns, isSettled } = paired[index]!;
    const sampler = samplers[index]!;
    const samples = {
      ns: perOperation(sampler.rounds.slice(-rounds).flat()),
      operations: operations * sampler.callsPerSample,
    };
    return { name: variant.name, digest, ns: perOperation(ns), isSettled, samples };
  });
  if (native) {
    times.push({ name: "c", digest: native.digest, ns: nativeNs.slice(-rounds), isSettled: true });
  }
  const ranShare = sum(samplers, ({ cpuMs }) => cpuMs) / sum(samplers, ({ wallMs }) => wallMs);
  return { times, busyShare: ranShare < 1 ? 1 - ranShare : 0 };
}
