/**
 * Profiles a variant in a child process. V8 samples the main thread and its workers while the usual timing loop runs.
 * The profile accounts for the whole time of a call, which is that of the main thread: while it waits, the time goes to
 * the workers that run, and the rest to one entry.
 */
import { console as inspectorConsole, Session, type Profiler } from "node:inspector";
import { runInThisContext } from "node:vm";
import { packageRoot } from "../../../shared/artifacts.js";
import { sum } from "../../../shared/statistics/sum.js";
import { post } from "../count/scripts.js";
import type { ReadyVariant } from "../count/side.js";
import { moment, ranShare } from "../../../shared/running-clock.js";
import { BuildSources } from "./build-sources.js";
import { cpuProfileOf } from "./cpuprofile.js";
import { orHarness, TaskSources } from "./sources.js";
import {
  pathsOf,
  selfShares,
  type Frame,
  type Locate,
  type Profile,
  type Stack,
} from "./stacks.js";
import { ThreadSampler } from "./threads.js";

/** About 2,500 samples: a share of 10 % is then known to within 1.2 %. */
const INTERVAL_US = 200;
const SAMPLED_MS = 500;
const WARM_UP_MS = 200;
/** A block is one run of the timing loop. Its number of calls doubles until it lasts this long. */
const BLOCK_MS = 5;

const label = (name: string): Frame => ({ name, file: "", line: null, url: "" });
const WAITING = label("(waiting, or in other threads)");
const WORKERS = label("(worker threads)");

/** V8 charges the time in `Atomics.wait` to its caller. This script gives it a frame, with a name to recognise. */
const WAIT_NAME = "hearsay$wait";
const NAME_WAITS = `{ const { wait } = Atomics; Atomics.wait = function ${WAIT_NAME}(...args) { return wait(...args); }; }`;

export interface ProfileSide {
  /** The temporary checkout from which the variant was loaded. */
  readonly root: string;
  /** Paths in the profile are rewritten to this folder, because the temporary checkout will be removed. */
  readonly repository: string;
  /** true for the kernels of hearsay, which share their built files with the harness. */
  readonly isBuiltIn: boolean;
}

/**
 * @param prepare loads the variant, and gives null if this side does not have it
 * @returns null if there is no such variant
 */
export async function profileVariant(
  prepare: () => Promise<ReadyVariant | null>,
  side: ProfileSide,
): Promise<Profile | null> {
  const workers = new ThreadSampler();
  // hearsay's own kernels run on one thread. A task's workers are sampled from their start, because V8 charges code
  // that it has optimised earlier to the caller.
  if (!side.isBuiltIn) {
    await workers.start(INTERVAL_US, NAME_WAITS);
    runInThisContext(NAME_WAITS);
  }
  const variant = await prepare();
  try {
    return variant && (await sampleCalls(variant, workers, side));
  } finally {
    workers.close();
    await variant?.dispose();
  }
}

async function sampleCalls(
  variant: ReadyVariant,
  workers: ThreadSampler,
  { root, repository, isBuiltIn }: ProfileSide,
): Promise<Profile> {
  const session = new Session();
  session.connect();
  post(session, "Profiler.enable");
  post(session, "Profiler.setSamplingInterval", { interval: INTERVAL_US });
  const runFor = createRunner(variant);
  // Profile the warm-up too: V8 attributes samples to inlined functions only in code optimised during profiling.
  // This first profile goes on beside the second, because a new profiler would not know all of that code.
  inspectorConsole.profile();
  await runFor(WARM_UP_MS);
  post(session, "Profiler.start");
  const callNs = await runFor(SAMPLED_MS);
  const { profile } = post<Profiler.StopReturnType>(session, "Profiler.stop");
  const ofWorkers = await workers.stop();
  inspectorConsole.profileEnd();
  const sources = isBuiltIn
    ? builtInSources(root, repository)
    : new TaskSources(session, root, repository);
  const main = samplesOf(profile, sources.locate, profile);
  const others = ofWorkers.map((each) => samplesOf(each, sources.locateInWorker, profile));
  session.disconnect();
  return { ...taskProfile(main, others), callNs };
}

/** hearsay's kernels share their built files with the harness. */
function builtInSources(
  root: string,
  repository: string,
): Record<"locate" | "locateInWorker", Locate> {
  const build = new BuildSources({ root, ...(root !== packageRoot && { repository }) });
  const locate: Locate = (callFrame) => orHarness(build.locate(callFrame));
  return { locate, locateInWorker: locate };
}

/**
 * Returns a function that calls the variant for `ms` milliseconds, and gives the nanoseconds per call. Time that the
 * thread spends waiting for a CPU counts towards neither. The block size carries over from one use to the next.
 */
function createRunner(variant: ReadyVariant): (ms: number) => Promise<number> {
  const loop = variant.newLoop();
  let blockCalls = 1;
  return async function runFor(ms) {
    // A moment is a reading of the clock (`ms`) and of the time spent waiting. `ranShare` is the share of the time
    // between two moments that was not spent waiting.
    const start = moment();
    let end = start;
    let calls = 0;
    let leftMs = ms;
    // The inner loop runs for `leftMs` by the clock, and the outer loop repeats it to make up for the waiting.
    // Keep moment() out of the inner loop: it makes a system call, which would show in the profile.
    while (leftMs > 0) {
      let blockStart = end.ms;
      const until = blockStart + leftMs;
      while (blockStart < until) {
        await loop(variant.run, blockCalls);
        calls += blockCalls;
        if (performance.now() - blockStart < BLOCK_MS) blockCalls *= 2;
        blockStart = performance.now();
      }
      end = moment();
      leftMs = ms - (end.ms - start.ms) * ranShare(start, end);
    }
    return (1e6 * (end.ms - start.ms) * ranShare(start, end)) / calls;
  };
}

/** A thread's samples within the time of `span`, each weighted in microseconds. Equal stacks share their frames. */
function samplesOf(
  profile: Profiler.Profile,
  locate: Locate,
  span: Profiler.Profile,
): Stack<Frame>[] {
  const paths = pathsOf(
    profile,
    profile.nodes.map(({ callFrame }) => locate(callFrame)),
  );
  let atUs = profile.startTime;
  return (profile.samples ?? []).flatMap((id, at) => {
    atUs += profile.timeDeltas![at]!;
    const frames = paths.get(id)!;
    const isWanted = frames.length > 0 && atUs >= span.startTime && atUs <= span.endTime;
    return isWanted ? { frames, weight: Math.max(0, profile.timeDeltas![at]!) } : [];
  });
}

/**
 * Joins the samples of a task's threads. It counts samples instead of adding their intervals, so that time spent
 * waiting for a CPU is excluded.
 */
export function taskProfile(
  main: readonly Stack<Frame>[],
  workers: readonly (readonly Stack<Frame>[])[],
): Profile {
  const running = runningStacks(main);
  // A worker that runs none of the task's code is idle, or belongs to a loader.
  const used = workers.filter((samples) =>
    runningStacks(samples).some(({ frames }) => isTaskCode(frames[0]!)),
  );
  const inWorkers = used
    .flatMap(runningStacks)
    .filter(({ frames }) => frames[0]!.name !== "(program)");
  const weightOf = (stacks: readonly Stack[]): number => sum(stacks, ({ weight }) => weight);
  const waited = main.filter(isWaiting).length / main.length;
  // Workers that run at the same time share that time.
  const scale = Math.min(1, waited / weightOf(inWorkers));
  const filling = inWorkers.map(({ frames, weight }) => ({
    frames: [WORKERS, ...frames],
    weight: weight * scale,
  }));
  const rest = { frames: [WAITING], weight: scale < 1 ? 0 : waited - weightOf(filling) };
  const stacks = [...running, ...filling, rest].filter(({ weight }) => weight > 0);
  return {
    threads: [stacks],
    functions: selfShares(stacks),
    sampleCount: main.length,
    // Without a core of its own, V8's sampler runs mostly when the task gives one up, so it misses the work before.
    missesShortRuns: waited > 0 && weightOf(main) / main.length > 2 * INTERVAL_US,
    wholeStacks: [...Map.groupBy(main, ({ frames }) => frames)].map(([frames, same]) => ({
      frames,
      weight: same.length,
    })),
    cpuProfiles: [main, ...used].map(cpuProfileOf),
  };
}

function isWaiting({ frames }: Stack): boolean {
  return frames.some(({ name }) => name === "(idle)" || name === WAIT_NAME);
}

/** Frames without a file are V8's or the harness's. */
function isTaskCode({ file }: Frame): boolean {
  return file !== "" && !file.startsWith("node:");
}

/** The stacks below the harness in which a thread ran, weighted by their share of all its samples. */
function runningStacks(samples: readonly Stack<Frame>[]): Stack<Frame>[] {
  const byStack = Map.groupBy(
    samples.filter((sample) => !isWaiting(sample)),
    ({ frames }) => frames,
  );
  return [...byStack].map(([frames, same]) => ({
    frames: frames.slice(frames.findIndex(isTaskCode)),
    weight: same.length / samples.length,
  }));
}
