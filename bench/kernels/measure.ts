/** Measures one benchmark at one size in this process: checks that the variants agree, then times them in pairs. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { timePaired } from "../../src/harness/tasks/timer/paired.js";
import { runningMs } from "../../src/shared/running-clock.js";
import type { BenchVariant } from "../../src/records/bench/record.js";
import { untimedVariant, type VariantTimes } from "../../src/records/bench/variant.js";
import { sum } from "../../src/shared/statistics/sum.js";
import { processCpuMs } from "../../src/runs/cpu-time.js";
import { runOrMiss } from "./absent.js";
import { disagreements } from "./agreement.js";
import type { KernelVariant, KernelBench } from "./bench.js";
import type { NativeVersions, NativeTime } from "./native.js";
import type { ProcessResult } from "./row.js";
import { KernelSampler } from "./sampler.js";

export interface MeasureOptions {
  /** The repetitions within this process. 0: only compare the results. */
  readonly rounds: number;
  /** The time of each variant in a round. */
  readonly blockMs: number;
  /** Randomises the order of the variants. */
  readonly seed: number;
  /** Whether to leave out packages and plain code. */
  readonly onlyBackends?: boolean | undefined;
  /** Without it, C is left out. */
  readonly natives: NativeVersions | undefined;
}

/** The variants with the right result, and those that cannot be timed. */
interface Contest {
  readonly admitted: readonly { readonly variant: KernelVariant; readonly digest: string | null }[];
  readonly native?: { readonly time: () => NativeTime; readonly digest: string };
  readonly rejected: readonly BenchVariant[];
}

/** What a variant gave in its first run, which is not timed. */
interface FirstResult {
  readonly name: string;
  /** Absent for C, and for a variant that is rejected at once. */
  readonly variant?: KernelVariant;
  readonly digest: string | null;
  readonly state?: string | null;
  /** Why the variant cannot be timed. */
  readonly rejection?: { readonly status: "wrong" | "missing"; readonly note: string };
}

/** A variant runs two blocks of 2 ms in a pass. */
const PASS_MS = 4;

export async function measure(
  bench: KernelBench,
  size: number,
  options: MeasureOptions,
): Promise<ProcessResult> {
  const { id, title, scope, operation, headlineSize, native } = bench;
  const { natives, onlyBackends } = options;
  const { arms: variants, operations, workingSetBytes } = await bench.prepare(size);
  try {
    const timeNative =
      native && natives && (() => natives.time(native.source, native.kernel, size));
    const wanted = variants.filter(({ name }) => !onlyBackends || name === "wasm" || name === "ts");
    const contest = admit(wanted, timeNative);
    const { times, busyShare } = await timeContest(contest, operations, options);
    const headline = size === headlineSize;
    const row = { id, title, scope, operation, size, headline, operations, workingSetBytes };
    return { row, busyShare, times, rejected: contest.rejected };
  } finally {
    for (const variant of variants) variant.dispose?.();
  }
}

/** Runs every variant once, and admits those whose result and state agree with the majority. */
function admit(variants: readonly KernelVariant[], timeNative?: () => NativeTime): Contest {
  const results = variants.map(firstResult);
  if (timeNative !== undefined) results.push(nativeResult(timeNative));
  const byDigest = rejectDissenters(results, "digest", "its digest");
  const judged = rejectDissenters(byDigest, "state", "the digest of its state");
  const rejected = judged.flatMap(({ name, digest, rejection }) =>
    rejection ? [untimedVariant(name, rejection.status, rejection.note, digest)] : [],
  );
  const passed = judged.filter(({ rejection }) => rejection === undefined);
  const admitted = passed.flatMap(({ variant, digest }) => (variant ? [{ variant, digest }] : []));
  const c = passed.find(({ variant }) => variant === undefined);
  if (timeNative === undefined || c === undefined) return { admitted, rejected };
  return { admitted, rejected, native: { time: timeNative, digest: c.digest! } };
}

function firstResult(variant: KernelVariant): FirstResult {
  const { name } = variant;
  const absent = runOrMiss(variant);
  if (absent !== undefined) return missing(name, `npm install --save-dev ${absent}`);
  const digest = variant.digest?.() ?? null;
  const note = variant.check?.();
  if (note !== undefined) return { name, digest, rejection: { status: "wrong", note } };
  return { name, variant, digest, state: variant.state?.() ?? null };
}

function nativeResult(timeNative: () => NativeTime): FirstResult {
  try {
    return { name: "c", digest: timeNative().digest };
  } catch (error) {
    return missing("c", (error as Error).message);
  }
}

function missing(name: string, note: string): FirstResult {
  return { name, digest: null, rejection: { status: "missing", note } };
}

/** Compares one field among the results that have it and are not rejected yet. */
function rejectDissenters(
  results: readonly FirstResult[],
  field: "digest" | "state",
  subject: string,
): FirstResult[] {
  const digests = new Map<string, string>();
  for (const { name, rejection, [field]: digest } of results) {
    if (rejection === undefined && typeof digest === "string") digests.set(name, digest);
  }
  const notes = disagreements(digests, subject);
  return results.map((result) => {
    const note = notes.get(result.name);
    return note === undefined ? result : { ...result, rejection: { status: "wrong", note } };
  });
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
