/** Keeps the counting of peer choices out of timed trials: an untimed trial of the same seed provides their load. */
import { InputError, TrialFailure } from "../shared/errors.js";
import { pathLabel } from "../shared/text/file.js";
import type { Scenario } from "../simulator/scenario/scenario.js";
import type { FinishedTrial } from "../workers/jobs.js";
import { isTimed, timesKernels } from "./timing.js";

/** Whether no second trial is needed: counting distorts no times, and rules out no fast path. */
export function countsInTrials(scenario: Scenario): boolean {
  const { countsLoad, protocol, network } = scenario;
  const showsTimes = isTimed(scenario) || timesKernels(scenario);
  const mayTakeFastPath = protocol.bitRounds !== undefined && network.selection === undefined;
  return countsLoad === true && !showsTimes && !mayTakeFastPath;
}

/** The user's sampler and filter; "" without them. */
export function filesText({ samplerFile, filterFile }: Scenario): string {
  return [samplerFile, filterFile].flatMap((own) => (own ? pathLabel(own.file) : [])).join(" and ");
}

/** @throws if the two trials differ, which makes each seed a check that a sampler is repeatable */
export function withCountedLoad(
  scenario: Scenario,
  trial: FinishedTrial,
  counted: FinishedTrial | undefined,
): FinishedTrial {
  if (counted === undefined) return trial;
  if (counted.digest === trial.digest) return { ...trial, peerLoad: counted.peerLoad };
  const files = filesText(scenario);
  const cause = `seed ${trial.seed} gives another result when it is repeated`;
  if (files === "") throw new TrialFailure(`digests differ in ${scenario.name}: ${cause}`);
  throw new InputError(`with ${files}, ${cause}; create must drop all earlier state`);
}
