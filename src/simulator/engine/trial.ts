/**
 * One trial, as each of its workers runs it. A trial is a pure function of (plan, network, seed): the
 * clock that is passed in only times it.
 */
import type { Backend, Steps } from "../../shared/kernels/backend.js";
import { symbolOf, type Protocol } from "../../protocols/protocol.js";
import { runBits } from "./bit-rounds.js";
import { incidentsOf } from "./incidents.js";
import { kernelTimes } from "./kernel-times.js";
import { runTicks } from "./ticks.js";
import {
  TrialRun,
  withSeries,
  type PackedResult,
  type TrialResult,
  type TrialTask,
} from "./trial-run.js";

/**
 * Runs the part of one worker; the result of worker 0 is the result of the trial. The network is already in memory.
 */
export function executeTrial(...trial: Parameters<typeof runPacked>): TrialResult {
  return withSeries(runPacked(...trial));
}

/** The same, for a result that goes to another thread. */
export function runPacked(
  task: TrialTask,
  protocol: Protocol,
  backend: Backend,
  memory: WebAssembly.Memory,
): PackedResult {
  const run = new TrialRun(task, backend, memory);
  const { path } = task.plan;
  if (path === "bits") return runBits(run, protocol.bitRounds ?? { push: false, pull: false });
  const steps =
    path === "contacts" ? contactSteps(protocol, backend) : backend.steps(symbolOf(protocol.id));
  return { ...runTicks(run, steps, protocol), ...kernelTimes(run), ...incidentsOf(run) };
}

/** Steps that run whole blocks of nodes: assembly/runtime/contacts.ts. */
function contactSteps({ bitRounds }: Protocol, { kernels }: Backend): Steps {
  const [pushes, pulls] = [Number(bitRounds?.push), Number(bitRounds?.pull)];
  return {
    receive: (context) => kernels.receiveContacts(context),
    act: (context) => kernels.callPeers(context, pushes, pulls),
  };
}
