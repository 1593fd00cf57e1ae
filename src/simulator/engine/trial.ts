/**
 * The entry points for the threads of a trial. A trial is a pure function of plan, network and seed. The clock that is
 * passed in affects only its timing and the scheduling of threads.
 */
import type { Backend, Steps } from "../../kernels/backend/backend.js";
import { symbolOf, type Protocol } from "../../protocols/protocol.js";
import { bitLoop } from "./bits/bit-rounds.js";
import { incidentsOf } from "./results/incidents.js";
import { kernelTimes } from "./results/kernel-times.js";
import { peerLoadOf } from "./results/peer-load.js";
import { tickLoop } from "./ticks.js";
import {
  TrialRun,
  withSeries,
  type PackedResult,
  type TrialResult,
  type TrialTask,
} from "./trial-run.js";

type TrialArguments = readonly [
  task: TrialTask,
  protocol: Protocol,
  backend: Backend,
  memory: WebAssembly.Memory,
];

/** Runs a trial as its thread 0. The network is already in memory. */
export function executeTrial(...trial: TrialArguments): TrialResult {
  return withSeries(runPacked(...trial));
}

/** Like `executeTrial`, but leaves the series packed, for sending to another thread. */
export function runPacked(...[task, protocol, backend, memory]: TrialArguments): PackedResult {
  const run = new TrialRun(task, backend, memory);
  const loop = defineJobs(run, protocol);
  const result = run.team.lead(loop);
  return backend.takeWarnings ? { ...result, warnings: backend.takeWarnings() } : result;
}

/** Runs a helper thread, which takes work from thread 0 until the trial ends. */
export function helpTrial(...[task, protocol, backend, memory]: TrialArguments): void {
  const run = new TrialRun(task, backend, memory);
  defineJobs(run, protocol);
  run.team.serve(task.worker);
}

/**
 * Registers the trial's jobs (the functions that threads run in parallel) with its team, and returns the loop that
 * calls them. The plan has chosen one of three paths. Plain rumors have two fast ones: "bits" on a round clock, and
 * "contacts" on an event clock. All else runs the protocol's own compiled steps.
 */
function defineJobs(run: TrialRun, protocol: Protocol): () => PackedResult {
  const { task, backend } = run;
  const { path } = task.plan;
  if (path === "bits") return bitLoop(run, protocol.bitRounds ?? { push: false, pull: false });
  const steps =
    path === "contacts" ? contactSteps(protocol, backend) : backend.steps(symbolOf(protocol.id));
  const loop = tickLoop(run, steps, protocol);
  return () => {
    const result = loop();
    return { ...result, ...kernelTimes(run, result), ...incidentsOf(run), ...peerLoadOf(run) };
  };
}

/**
 * Replaces a plain rumor's steps with the kernels of assembly/runtime/rumor/contacts.ts, which run whole blocks of
 * nodes. They only need to know whether the protocol pushes and whether it pulls, which its `bitRounds` says.
 */
function contactSteps({ bitRounds }: Protocol, { kernels }: Backend): Steps {
  const pushes = Number(bitRounds?.push);
  const pulls = Number(bitRounds?.pull);
  return {
    receive: (context) => kernels.receiveContacts(context),
    act: (context) => kernels.callPeers(context, pushes, pulls),
  };
}
