/**
 * Checks the liveness properties ("laws") of one hunt case. The faults have "settled" once they have ended and the data
 * that they delayed has arrived. Each property must hold `within` after that:
 *
 *     last fault ends      settled                 common deadline
 *            |----------------|-------- within --------|-------- within --------|
 *                                                       `staying` properties are watched this much longer
 *
 * A property that misses its deadline is "late": "slow" if it holds in the end, and "stuck" if it does not. A trial
 * records the "spans" of time in which each property held. A "gap" is a period between them, in which it was false.
 */
import type { Finding } from "../records/record.js";
import { BrokenLaw, InputError } from "../../../shared/errors.js";
import { roundLength } from "../../../simulator/network/duration.js";
import { scenarioOf } from "../../../simulator/scenario/resolve.js";
import type { Scenario } from "../../../simulator/scenario/scenario.js";
import type { FinishedTrial } from "../../../workers/jobs.js";
import { stopAt, type CaseTrials, type CheckedTrial } from "./case-trials.js";
import { unitOf } from "./examination.js";
import { gapAt, relapseOf, type Gap } from "./lateness.js";

/** To tell slow from stuck, wait ten times `within`, or three times if that trial cannot be completed. */
const LONG_WAIT_FACTORS = [10, 3];
/** While TCP still holds data back, a trial is rerun for longer, up to this multiple of its normal watching time. */
const EXTRA_TIME_FACTOR_MAX = 256;
/** The interval between property checks on an event clock, in rounds. */
const STEP_ROUNDS = 0.1;

interface LivenessCheck {
  /** Runs the case. Its `observed` describes the latest checked trial. */
  readonly trials: CaseTrials;
  readonly scenario: Scenario;
  readonly within: number;
  /** The properties that must also stay true: those declared as `eventuallyAlways`. */
  readonly staying: readonly string[];
}

/** Runs the case past its deadline. Reports any other failure first, then late properties, relapses and crash loops. */
export async function checkLiveness(check: LivenessCheck): Promise<Finding[]> {
  const { trials, within } = check;
  const { trial, findings } = await runPastDeadline(check);
  if (findings.length > 0) return findings;

  const { observed } = trials;
  const settled = observed.settled!;
  const late = await lateFindings(check, trial, settled);
  if (late.length > 0) return late;
  // `observed` holds the trial length that a replay uses, and lateFindings may have replaced it with that of a rerun.
  // Relapses are found in `trial`, so restore its length.
  trials.observed = observed;
  const relapses = relapseFindings(check, trial, settled + within);
  return relapses.length > 0 ? relapses : crashLoopFindings(check, trial);
}

/** If a supervised process may still be in a crash loop at the end of `trial`, a longer trial shows whether it is. */
async function crashLoopFindings(check: LivenessCheck, trial: FinishedTrial): Promise<Finding[]> {
  const { end } = trial.laws!;
  const untilMs = trial.output?.crashLoop?.untilMs ?? 0;
  if (untilMs <= end) return [];
  const exit = (await trialEndingAt(check, untilMs, trial)).output!.crashLoop!;
  if (exit.ms < end) return [];
  const { node, ms: at, cause, stack = [] } = exit;
  const message = `node ${node} is in a crash loop, and dies again after ${at} ms: ${cause}`;
  return [{ kind: "throws", law: cause, message, at, node, stack, isLoop: true }];
}

/**
 * Runs a trial that goes on for long enough after the faults have settled. Only a trial reveals when that is, because
 * TCP may deliver delayed data long after the last fault. So a trial that turns out too short is rerun.
 */
async function runPastDeadline({
  trials,
  scenario,
  within,
  staying,
}: LivenessCheck): Promise<CheckedTrial> {
  const watchTime = staying.length === 0 ? within : 2 * within;
  let end = trials.faultsEnd + watchTime;
  let checked = await trials.runAndCheckUntil(scenario, end);
  // A longer trial may settle later still, so each rerun doubles the extra time.
  for (let extraTime = watchTime; extraTime <= EXTRA_TIME_FACTOR_MAX * watchTime; extraTime *= 2) {
    const settled = trials.observed.settled!;
    // The trial should last until `settled + watchTime`. Accept one that is too short by up to half of `within`.
    const wasLongEnough = settled + watchTime <= end + within / 2;
    if (checked.findings.length > 0 || wasLongEnough) break;
    end = settled + extraTime;
    checked = await trials.runAndCheckUntil(scenario, end);
  }
  return checked;
}

/**
 * Finds the properties that are false at the common deadline, and stay false until their own deadline. A property's own
 * deadline is later if it held after the faults had settled: `within` then counts from when it became false.
 *
 * It uses up to three trials of the same case:
 * 1. `initialTrial` shows the suspects, which are false at the common deadline.
 * 2. `deadlineTrial` ends at the last of their own deadlines, and shows which of them are late.
 * 3. `longTrial` shows whether a late property is slow or stuck.
 */
async function lateFindings(
  check: LivenessCheck,
  initialTrial: FinishedTrial,
  settled: number,
): Promise<Finding[]> {
  const { trials, scenario, within } = check;
  const commonDeadline = Math.min(initialTrial.laws!.end, settled + within);
  const gapAtCommonDeadline = ({ laws }: FinishedTrial, law: string): Gap | undefined => {
    const spans = laws!.eventually.find((each) => each.law === law)?.spans ?? [];
    return gapAt(spans, commonDeadline, settled);
  };

  const suspects = trials.observed.eventually.flatMap((law) => {
    const gap = gapAtCommonDeadline(initialTrial, law);
    if (gap === undefined) return [];
    // The end of a fault shows only at the next check of the properties.
    const isFalseSinceFaults = gap.from <= settled + STEP_ROUNDS * roundLength(scenario.clock);
    return [{ law, ownDeadline: (isFalseSinceFaults ? settled : gap.from) + within }];
  });
  if (suspects.length === 0) return [];

  // A finding shows the nodes' states at the end of its trial, so that trial must end at the last deadline.
  const lastDeadline = Math.max(...suspects.map(({ ownDeadline }) => ownDeadline));
  const deadlineTrial = await trialEndingAt(check, lastDeadline, initialTrial);
  const late = suspects.filter(({ law, ownDeadline }) => {
    const falseUntil = gapAtCommonDeadline(deadlineTrial, law)?.until ?? Infinity;
    return falseUntil > ownDeadline;
  });
  if (late.length === 0) return [];

  // `depth` says how thoroughly to check the case. Unless it is "waiting", every late property is reported as stuck.
  const tellsSlowFromStuck = trials.depth.laws === "waiting";
  // The long trial's extra time counts from when the last `within` began.
  const longTrial = tellsSlowFromStuck
    ? await runMuchLonger(check, lastDeadline - within)
    : undefined;
  const longestTrial = longTrial ?? deadlineTrial;
  return late.map(({ law, ownDeadline }): Finding => {
    const trueAgainAt = tellsSlowFromStuck
      ? (gapAtCommonDeadline(longestTrial, law)?.until ?? null)
      : null;
    const isStuck = trueAgainAt === null;
    const waitedUntil = trueAgainAt ?? longestTrial.laws!.end;
    const phrase = isStuck ? `is still false at` : "only becomes true at";
    const message = `eventually ${JSON.stringify(law)} ${phrase} ${waitedUntil} ${unitOf(scenario)}, but was due at ${ownDeadline}`;
    const assertion = deadlineTrial.laws!.assertions?.get(law);
    return {
      kind: isStuck ? "stuck" : "slow",
      law,
      message,
      at: ownDeadline,
      waitedUntil,
      views: deadlineTrial.laws!.views,
      ...(assertion && { assertion }),
    };
  });
}

/** A trial that ends at `time`, rounded up to a whole round: `existing` if it does so, and otherwise a new one. */
async function trialEndingAt(
  { trials, scenario }: LivenessCheck,
  time: number,
  existing: FinishedTrial,
): Promise<FinishedTrial> {
  const { end } = existing.laws!;
  if (time <= end && end < time + roundLength(scenario.clock)) return existing;
  return trials.run(await trials.scenarioUntil(scenario, time), "wasm", { watches: "laws" });
}

/**
 * Reruns the case until several times `within` after `start`. Returns undefined if the code under test rejects that
 * length, or breaks an invariant in the extra time. Another case will show that failure.
 */
async function runMuchLonger(
  { trials, scenario, within }: LivenessCheck,
  start: number,
): Promise<FinishedTrial | undefined> {
  for (const factor of LONG_WAIT_FACTORS) {
    try {
      const stop = stopAt(scenario, start + factor * within);
      const longScenario = await scenarioOf({ ...trials.settings, stop });
      return await trials.run(longScenario, "wasm", { watches: "laws" });
    } catch (error) {
      if (!(error instanceof InputError || error instanceof BrokenLaw)) throw error;
    }
  }
  return undefined;
}

/** Finds the "relapses": `staying` properties that were false again at or after the common deadline `due`. */
function relapseFindings(
  { scenario, staying }: LivenessCheck,
  trial: FinishedTrial,
  due: number,
): Finding[] {
  return trial.laws!.eventually.flatMap(({ law, spans }): Finding[] => {
    const at = staying.includes(law) ? relapseOf(spans, due) : undefined;
    if (at === undefined) return [];
    const message = `eventuallyAlways ${JSON.stringify(law)} became false again at ${at} ${unitOf(scenario)}, but should have stayed true from ${due} onwards`;
    return [{ kind: "unstable", law, message, at, due, ...trial.laws!.lastLosses.get(law) }];
  });
}
