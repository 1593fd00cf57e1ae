/**
 * Examines one case of a hunt (a cluster size, a seed and a fault schedule): runs as many trials as the requested depth
 * needs, and reports what failed. A "law" is a property of the code under test. An invariant must always hold, and a
 * liveness property must hold by a deadline after the last fault.
 */
import type { Finding } from "../records/record.js";
import {
  BrokenLaw,
  Hangs,
  InputError,
  LimitReached,
  TrialFailure,
} from "../../../shared/errors.js";
import { mergeNotes } from "../../../shared/node-notes.js";
import { lastFault, lawsOf } from "../../../simulator/scenario/laws.js";
import { scenarioOf } from "../../../simulator/scenario/resolve.js";
import type { FinishedTrial } from "../../../workers/jobs.js";
import { CaseTrials, type Station } from "./case-trials.js";
import type { Examination, Outcome } from "./examination.js";
import { checkLiveness } from "./liveness.js";

/** How long a brief trial runs after its last fault, as a fraction of the deadline. */
export const BRIEF = 1 / 4;

/**
 * Checks one case on the threads of `station`. After a `limit`, or a finding of the kind `hangs` or `error`, those
 * threads may be unresponsive.
 */
export async function examine(examination: Examination, station: Station): Promise<Outcome> {
  const trials = new CaseTrials(examination, station);
  try {
    return { findings: await findingsAtDepth(trials, examination), ...trials.observed };
  } catch (error) {
    if (error instanceof InputError)
      return { ...trials.observed, findings: [], refused: error.message };
    if (error instanceof LimitReached)
      return { ...trials.observed, findings: [], limit: error.message };
    if (!(error instanceof TrialFailure)) throw error;
    // A trial throws when an invariant breaks, a node dies or a loop does not end.
    const finding = findingOf(error, trials.timeReached);
    return {
      ...trials.observed,
      ...mergeNotes([trials.observed, error.trial]),
      findings: [finding],
      simulated: finding.at ?? trials.timeReached,
    };
  }
}

/** Decides from the depth how long the trials last and whether liveness is checked, and runs them. */
async function findingsAtDepth(
  trials: CaseTrials,
  { case: testCase, depth }: Examination,
): Promise<Finding[]> {
  const scenario = await scenarioOf(trials.settings);
  // A case that runs as "given" takes its length from its own settings. Only invariants are checked.
  if (depth.laws === "given") return (await trials.runAndCheck(scenario)).findings;

  // `within` is the time that liveness properties have to become true. It counts from `faultsEnd`.
  // The `staying` ones (declared as `eventuallyAlways`) must then also stay true.
  const { within, from: earliestStart, staying } = lawsOf(scenario);
  const faultsEnd = Math.max(earliestStart, lastFault(scenario));
  trials.faultsEnd = faultsEnd;

  // The depth may set the trial's exact `length`, or its latest end (`until`). Liveness is then not checked.
  if (depth.length !== undefined)
    return (await trials.runAndCheckUntil(scenario, depth.length)).findings;
  if (depth.until !== undefined) {
    const end = Math.min(depth.until, faultsEnd + within);
    return (await trials.runAndCheckUntil(scenario, end)).findings;
  }
  // In a hurried check the failure is already known, so the deadline is shorter and no property has to stay true.
  if (depth.isHurried === true)
    return checkLiveness({ trials, scenario, within: BRIEF * within, staying: [] });
  if (depth.isBrief === true) {
    // Try a brief trial first. The full one is needed only if this leaves a liveness property in doubt.
    const { trial, findings } = await trials.runAndCheckUntil(scenario, faultsEnd + BRIEF * within);
    const firstFaultAt = testCase.faults[0]?.from ?? 0;
    const isBeyondDoubt = isLivenessBeyondDoubt(trial, staying, firstFaultAt);
    if (findings.length > 0 || isBeyondDoubt) return findings;
  }
  return checkLiveness({ trials, scenario, within, staying });
}

/** Whether all liveness properties hold at the end of a brief trial, and none is likely to become false again. */
function isLivenessBeyondDoubt(
  brief: FinishedTrial,
  staying: readonly string[],
  firstFaultAt: number,
): boolean {
  if ((brief.output?.crashLoop?.untilMs ?? 0) > brief.laws!.end) return false;
  // A span is a period [from, until] in which the property held. `until` is null if the property still holds.
  return brief.laws!.eventually.every(({ law, spans }) => {
    const [since = Infinity, lostAt] = spans.at(-1) ?? [];
    const holdsAtEnd = lostAt === null;
    const wasDisturbedByFaults = spans.length > 1 && since > firstFaultAt;
    const mayRelapse = staying.includes(law) && wasDisturbedByFaults;
    return holdsAtEnd && !mayRelapse;
  });
}

/** Converts the error that ended a trial into a finding. The kind "always" means that an invariant broke. */
function findingOf(error: TrialFailure, timeReached: number): Finding {
  const { message } = error;
  if (error instanceof Hangs)
    return { kind: "hangs", law: "a loop does not end", message, at: timeReached };
  if (!(error instanceof BrokenLaw)) return { kind: "error", law: message, message };
  const isException = error.broken.stack !== undefined;
  return { kind: isException ? "throws" : "always", ...error.broken, message };
}

/** @throws LimitReached for a case that hearsay could not finish */
export function checkWithinLimits({ limit }: Outcome): void {
  if (limit !== undefined) throw new LimitReached(limit);
}
