/**
 * Measures how long a value takes to spread to all nodes in a "set workload", where clients add values to a replicated
 * set and read it. The clients read too rarely to see when a value arrives, so their times are only lower bounds.
 * Frequent extra reads, the "probes", give better times.
 *
 * A read can have side effects, so the probes go to a second copy of the trial. The copy's times are used only if it
 * behaved like the original. Verdict, digest, traffic, log and counted work always come from the original.
 */
import { isDeepStrictEqual } from "node:util";
import type { Program } from "../../../protocols/program.js";
import { Hangs, LimitReached, TrialFailure } from "../../../shared/errors.js";
import type { ClientsOutput } from "../programs/clients/clients-output.js";
import { NOT_LOCAL } from "../programs/clients/probe-client.js";
import { canAffordProbes, TOO_COSTLY } from "../programs/clients/probes.js";
import type { Scenario } from "../../../simulator/scenario/scenario.js";
import type { FinishedTrial } from "../../../workers/jobs.js";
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
  // `set` exists only for a set workload.
  if (clients?.set === undefined) return trial;
  const withClients = (changes: Partial<ClientsOutput>): FinishedTrial => ({
    ...trial,
    output: { ...trial.output!, clients: { ...clients, ...changes } },
  });
  const probed = await probedCopy(scenario, trial, repeat);
  if ("reason" in probed) {
    const why = `propagation times are lower bounds from the clients' reads, because ${probed.reason}`;
    // `unsure` holds a note for the user, and the measures that goals must treat as unknown. The spread times are not
    // listed there, because a lower bound is enough to fail a goal.
    return withClients({ unsure: { measures: [], why } });
  }
  // The copy's spread times come from probes, so they are no longer lower bounds. The metric `withoutProbes` is a flag
  // that says so: it is 1 for lower bounds, and 0 otherwise.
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
  if (parameters["probeReads"] === 0) return { reason: "probeReads is off" };
  if (liveNodes.length === 0) return { reason: "no node is up at the end" };
  if (!canAffordProbes(liveNodes.length, values)) return { reason: TOO_COSTLY };
  // The copy runs the same program, but without block counting (`watch`).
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
        `${error.message}; this happened during probe reads; skip them with --set probeReads=off`,
      );
    // The probes stop a trial themselves if they are TOO_COSTLY, or if a node does not answer at once (NOT_LOCAL). Any
    // other failure must be a side effect of theirs, because the original trial passed.
    const isKnownReason = [TOO_COSTLY, NOT_LOCAL].includes(error.message);
    return { reason: isKnownReason ? error.message : SIDE_EFFECTS };
  }
}

/**
 * What must be equal in the original and the copy: the message counts over time, and what the clients saw. Byte
 * counts may differ, because replies to probes use up message ids.
 */
function behaviourOf({ series, output }: FinishedTrial) {
  const { metrics, set } = output!.clients!;
  // The clients measure the time until reads no longer miss a value ("stable"), and until a request's "answer".
  // `measuresOfTime` expands such a name to the names of its quantiles, such as stableMsP50.
  const clientTimes = ["stable", "answer"].flatMap(measuresOfTime);
  const names = ["operations", "availability", ...clientTimes];
  return { sent: series.sent, set, seen: names.map((name) => metrics[name]) };
}
