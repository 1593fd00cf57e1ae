/**
 * Profiles trials in all their threads. These trials are run for the profile alone, and their results are never read.
 * Times go only into the .cpuprofile files; everything else gets shares.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { US_PER_MS } from "../../../shared/units.js";
import { sum } from "../../../shared/statistics/sum.js";
import { PHASES } from "../../../shared/trial-phases.js";
import { packageRoot } from "../../../shared/artifacts.js";
import type { VariantSource } from "../../tasks/processes/messages.js";
import { captureTrial } from "../../tasks/processes/trial-side.js";
import { BuildSources } from "./build-sources.js";
import { cpuProfileOf } from "./cpuprofile.js";
import { trialSamples } from "./phases.js";
import { selfShares, type Frame, type Locate, type Profile, type Stack } from "./stacks.js";
import { ThreadSampler } from "./threads.js";

/** The samples of each thread. */
export type Sampled = readonly (readonly Stack<Frame>[])[];

/** Short trials are repeated for this long. 2,000 samples give a share of 10 % to within 1.3 %. */
const SAMPLED_MS = 1000;
/** A warm-up lasts at least `min`. Until `max`, it also goes on until it has had enough trials. */
const WARM_UP_MS = { min: 1000, max: 4000 };
/** A trial of this length is its own warm-up. */
const LONG_TRIAL_MS = 10_000;
/** The pause on each side of a cut between trials. It exceeds the error of the sampler's clock. */
const MARGIN_MS = 5;

/** Profiles the trial of a benchmark in the build at `source.root`. It keeps its threads, so use a new process. */
export async function profileTrialSide(
  source: VariantSource,
  repository: string,
): Promise<Profile> {
  const root = source.root!;
  const { protocol: model } = source.scenario!;
  const build = { root, model, ...(root !== packageRoot && { repository }) };
  const { runTrial } = await captureTrial(source);
  return trialProfile(await sampleTrials([runTrial], new BuildSources(build).locate));
}

/**
 * @param trials each runs one trial on worker threads, and may be called several times
 * @param warmUpTrials the trials that V8 needs to optimise their code
 * @param longTrialMs a first trial of this length is its own warm-up
 */
export async function sampleTrials(
  trials: readonly (() => Promise<unknown>)[],
  locate: Locate,
  warmUpTrials = 1,
  longTrialMs = LONG_TRIAL_MS,
): Promise<Sampled[]> {
  const sampler = new ThreadSampler();
  /** Repeats for `msAfter(count)`, where `count` is the number of trials so far. Returns the span of time that they took. */
  const repeat = async (trial: () => Promise<unknown>, msAfter: (count: number) => number) => {
    const from = sampler.nowUs();
    let count = 0;
    await sleep(MARGIN_MS);
    do await trial();
    while (sampler.nowUs() - from < msAfter(++count) * US_PER_MS);
    await sleep(MARGIN_MS);
    return { from, until: sampler.nowUs(), count };
  };
  using cleanUp = new DisposableStack();
  cleanUp.defer(() => sampler.close());
  // One profile covers everything, and is cut afterwards. V8 attributes samples to inlined functions and to optimised
  // loops only if it has compiled them during the same profile.
  await sampler.start();
  const warmUp = await repeat(trials[0]!, (count) =>
    count < warmUpTrials ? WARM_UP_MS.max : WARM_UP_MS.min,
  );
  const isLong = warmUp.count === 1 && warmUp.until - warmUp.from > longTrialMs * US_PER_MS;
  const spans = isLong ? [warmUp] : [];
  for (const trial of trials.slice(spans.length))
    spans.push(await repeat(trial, () => SAMPLED_MS / trials.length));
  const threads = (await sampler.stop()).map((profile) => trialSamples(profile, locate));
  return spans.map(({ from, until }) =>
    threads.map((samples) => samples.filter(({ atUs }) => atUs >= from && atUs < until)),
  );
}

/** Joins the samples of several trials. Threads that took no part are left out. */
export function trialProfile(trials: readonly Sampled[]): Profile {
  const inPhase = (samples: readonly Stack<Frame>[], phase: string) =>
    samples.filter(({ frames }) => frames[0]!.name === phase);
  const threads = trials[0]!
    .map((_, thread) => trials.flatMap((sampled) => sampled[thread]!))
    .filter((samples) => samples.length > 0)
    // The leading thread comes first. It is the one that computes the digest.
    .sort((a, b) => inPhase(b, PHASES.digest).length - inPhase(a, PHASES.digest).length);
  const rounds = inPhase(threads.flat(), PHASES.rounds);
  const roundsUs = sum(rounds, ({ weight }) => weight);
  if (roundsUs === 0) throw new Error("its rounds are too short to be sampled");
  // Equal stacks share their list of frames.
  const merged = (samples: readonly Stack[]): Stack[] =>
    [...Map.groupBy(samples, ({ frames }) => frames)].map(([frames, same]) => ({
      frames,
      weight: sum(same, ({ weight }) => weight) / roundsUs,
    }));
  return {
    threads: threads.map(merged),
    functions: selfShares(merged(rounds)),
    sampleCount: rounds.length,
    cpuProfiles: threads.map(cpuProfileOf),
  };
}
