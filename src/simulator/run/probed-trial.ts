/**
 * Measures how long the values of a set workload take to spread, by probing nodes with extra reads. A read can have
 * side effects, so probe reads go to a second copy of the trial. Verdict, digest, traffic, log and counted work come
 * from the original trial. The copy's times are used only if it behaved the same.
 */
import { isDeepStrictEqual } from "node:util";
import type { Program } from "../../protocols/program.js";
import { Hangs, LimitReached, TrialFailure } from "../../shared/errors.js";
import type { ClientsOutput } from "../programs/clients/clients.js";
import { NOT_LOCAL } from "../programs/clients/probe-client.js";
import { canAffordProbes, TOO_COSTLY } from "../programs/clients/probes.js";
import { loadOf } from "../programs/clients/protocol.js";
import type { Scenario } from "../scenario/scenario.js";
import type { FinishedTrial } from "../workers/jobs.js";
import { measuresOfTime } from "../workloads/verdict.js";

const SIDE_EFFECTS = "probe reads changed the behaviour of the program";

/** Runs the same trial again, with this variant of its program. */
type Repeat = (program: Program) => Promise<FinishedTrial>;

/** Adds the spread times to a trial with a set workload. Other trials are returned unchanged. */
export async function withSpreadTimes(
  scenario: Scenario,
  trial: FinishedTrial,
  repeat: Repeat,
): Promise<FinishedTrial> {
  const clients = trial.output?.clients;
  // `set` exists only for a set workload, in which clients add values to a replicated set and read it.
  if (clients?.set === undefined) return trial;
  const withClients = (changes: Partial<ClientsOutput>): FinishedTrial => ({
    ...trial,
    output: { ...trial.output!, clients: { ...clients, ...changes } },
  });
  const probed = await probedCopy(scenario, trial, repeat);
  if ("reason" in probed) {
    const why = `propagation times are lower bounds from the clients' reads, because ${probed.reason}`;
    // `measures` stays empty: the spread times are already listed in `lowerBounds`, where they can still fail a goal.
    return withClients({ unsure: { measures: [], why } });
  }
  // The copy's spread times come from probes, so they are no longer lower bounds.
  const { metrics, curves } = probed.output!.clients!;
  return withClients({
    metrics: { ...metrics, withoutProbes: 0 },
    curves,
    lowerBounds: clients.lowerBounds!.filter((name) => !measuresOfTime("spread").includes(name)),
  });
}

/** Reruns the trial with probe reads. Returns that copy, or the reason why there is no usable copy. */
async function probedCopy(
  { protocol, parameters }: Scenario,
  trial: FinishedTrial,
  repeat: Repeat,
): Promise<FinishedTrial | { readonly reason: string }> {
  const { liveNodes, values } = trial.output!.clients!.set!;
  if (loadOf(protocol.program!, parameters)["probeReads"] === 0)
    return { reason: "probeReads is off" };
  if (liveNodes.length === 0) return { reason: "no node is up at the end" };
  if (!canAffordProbes(liveNodes.length, values)) return { reason: TOO_COSTLY };
  // The copy runs the same program, but without profiling or block counting (`watch`).
  const { watch: _, ...program } = protocol.program!;
  try {
    const copy = await repeat({ ...program, probedNodes: liveNodes });
    const isSame = isDeepStrictEqual(behaviourOf(trial), behaviourOf(copy));
    return isSame ? copy : { reason: SIDE_EFFECTS };
  } catch (error) {
    if (!(error instanceof TrialFailure)) throw error;
    // The thread may still be running, so no other trial can follow.
    if (error instanceof Hangs || error instanceof LimitReached)
      throw new LimitReached(
        `${error.message}; this was during probe reads, which --set probeReads=off skips`,
      );
    // The original trial passed, so any failure that the probes do not explain themselves is a side effect of theirs.
    const isKnownReason = [TOO_COSTLY, NOT_LOCAL].includes(error.message);
    return { reason: isKnownReason ? error.message : SIDE_EFFECTS };
  }
}

/**
 * What must be equal in the original and the copy: the message count per step, and what the clients saw. Byte counts
 * may differ, because replies to probes use up message ids.
 */
function behaviourOf({ series, output }: FinishedTrial) {
  const { metrics, set } = output!.clients!;
  const names = ["operations", "availability", ...["stable", "answer"].flatMap(measuresOfTime)];
  return { sent: series.sent, set, seen: names.map((name) => metrics[name]) };
}
