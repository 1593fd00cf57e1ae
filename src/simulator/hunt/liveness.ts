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
import type { Finding } from "../../records/hunt/record.js";
import { BrokenLaw, InputError } from "../../shared/errors.js";
import { roundLength } from "../network/duration.js";
import { scenarioOf } from "../scenario/resolve.js";
import type { Scenario } from "../scenario/scenario.js";
import type { FinishedTrial } from "../workers/jobs.js";
import { stopAt, type CaseTrials, type CheckedTrial } from "./case-trials.js";
import { unitOf } from "./examination.js";
import { gapAt, relapseOf, type Gap } from "./lateness.js";

/** To tell slow from stuck, wait ten times `within`, or three times if that trial cannot be completed. */
const PATIENCE = [10, 3];
/** While TCP still holds data back, a trial is rerun for longer, up to this multiple of its normal watching time. */
const HELD_PATIENCE = 256;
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

/** Runs the case past its deadline. Reports any other failure first, then late properties, then relapses. */
export async function checkLiveness(check: LivenessCheck): Promise<Finding[]> {
  const { trials, within } = check;
  const { trial, findings } = await runPastDeadline(check);
  if (findings.length > 0) return findings;

  const { observed } = trials;
  const settled = observed.settled!;
  const late = await lateFindings(check, trial, settled);
  if (late.length > 0) return late;
  // lateFindings may have recorded the length of a further trial. Relapses refer to `trial`, so undo that.
  trials.observed = observed;
  return relapseFindings(check, trial, settled + within);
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
  for (let extraTime = watchTime; extraTime <= HELD_PATIENCE * watchTime; extraTime *= 2) {
    const settled = trials.observed.settled!;
    // A trial may fall short by half of `within`.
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
  const trial = await trialEndingAt(check, lastDeadline, initialTrial);
  const late = suspects.filter(({ law, ownDeadline }) => {
    const trueAgainAt = gapAtCommonDeadline(trial, law)?.until ?? Infinity;
    return trueAgainAt > ownDeadline;
  });
  if (late.length === 0) return [];

  // Only the depth "waiting" tells slow from stuck. Otherwise every late property is reported as stuck.
  const waits = trials.depth.laws === "waiting";
  const longTrial = waits ? await runMuchLonger(check, lastDeadline - within) : undefined;
  const longestTrial = longTrial ?? trial;
  return late.map(({ law, ownDeadline }): Finding => {
    const trueAgainAt = waits ? (gapAtCommonDeadline(longestTrial, law)?.until ?? null) : null;
    const isStuck = trueAgainAt === null;
    const waitedUntil = trueAgainAt ?? longestTrial.laws!.end;
    const phrase = isStuck ? `is still false at` : "only becomes true at";
    const message = `eventually ${JSON.stringify(law)} ${phrase} ${waitedUntil} ${unitOf(scenario)}, but was due at ${ownDeadline}`;
    const assertion = trial.laws!.assertions?.get(law);
    return {
      kind: isStuck ? "stuck" : "slow",
      law,
      message,
      at: ownDeadline,
      waitedUntil,
      views: trial.laws!.views,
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
  for (const patience of PATIENCE) {
    try {
      const stop = stopAt(scenario, start + patience * within);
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
