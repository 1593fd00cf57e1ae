/**
 * The entry point of a worker thread. The workers of a trial share one memory. Worker 0 leads: it runs the trial's main
 * loop and returns the result. The others help, by taking work from it until the trial ends.
 */
import { performance } from "node:perf_hooks";
import { helpTrial, runPacked } from "../simulator/engine/trial.js";
import { waitedShareOf } from "../shared/busy.js";
import { BrokenLaw, TrialFailure } from "../shared/errors.js";
import { probedWaitShare, watchOtherPrograms } from "../shared/core-wait.js";
import { useClock } from "../kernels/clock.js";
import { useFilter, useSampler } from "../kernels/filter-slot.js";
import { tsBackend } from "../kernels/backend/ts.js";
import { wasmBackend } from "../kernels/backend/wasm.js";
import { mergeNotes } from "../shared/node-notes.js";
import { clockOfTrial, countsWaits, waitedNs } from "../shared/running-clock.js";
import type { ProgramHost } from "../optional/own-code/programs/host.js";
import { readBuilt } from "../protocols/built.js";
import { findProtocol } from "../protocols/registry.js";
import type { Backend } from "../kernels/backend/backend.js";
import type { Recording } from "../optional/microscope/records/record.js";
import type { Protocol } from "../protocols/protocol.js";
import type { TrialTask } from "../simulator/engine/trial-run.js";
import { LawWatch } from "../simulator/watch/law-watch.js";
import type { SharedSetup, PackedTrial, SentJob, TrialJob, TrialOutcome } from "./jobs.js";

/**
 * A setup is the part of a job that is costly to send, such as the memory and the compiled module. A thread keeps the
 * last one that it received, together with the objects that it has made from it.
 */
interface CachedSetup {
  readonly id: number;
  readonly setup: SharedSetup;
  wasm?: Backend;
  programProtocol?: Protocol;
}
let lastSetup: CachedSetup | undefined;

/** The output and recording of a trial, which are returned even if it fails. */
interface Evidence {
  /** Runs the nodes if they are a user's program, and collects their output. */
  host?: ProgramHost | undefined;
  recording?: Recording;
}

const wallMs = (): number => performance.now();

/** Trials of models never load the code that runs a user's program. */
const loadPrograms = async () =>
  (await import("../optional/own-code/programs/in-worker.js")).IN_WORKER;
const loadFiles = () => import("../optional/own-code/filters/in-worker.js");

/** Runs the job; errors come back as data. */
export async function work({ setupId, setup, ...job }: SentJob): Promise<TrialOutcome> {
  if (setup !== undefined) lastSetup = { id: setupId, setup };
  if (lastSetup?.id !== setupId) return { needsSetup: true };
  const evidence: Evidence = {};
  try {
    const whole = { ...job, ...lastSetup.setup };
    const result = await runTrial(whole, lastSetup, evidence);
    return {
      result: result && (await withUnfiredTimer(result, whole)),
      recording: evidence.recording,
    };
  } catch (error) {
    const { name, message } = error instanceof Error ? error : new Error(String(error));
    const output = evidence.host?.output();
    return {
      failure: {
        name,
        message,
        log: output?.log,
        ...mergeNotes([output]),
        ...(error instanceof BrokenLaw && { broken: error.broken }),
      },
      recording: evidence.recording,
    };
  }
}

async function withUnfiredTimer(
  result: PackedTrial,
  { filterFile, samplerFile }: TrialJob,
): Promise<PackedTrial> {
  if ((filterFile ?? samplerFile) === undefined) return result;
  const unfiredDelayMs = (await loadFiles()).unfiredDelayMs(filterFile, samplerFile);
  return unfiredDelayMs > 0 ? { ...result, unfiredDelayMs } : result;
}

/** Runs this thread's share of a trial. Only worker 0 returns a result. */
async function runTrial(
  job: TrialJob,
  cache: CachedSetup,
  evidence: Evidence,
): Promise<PackedTrial | undefined> {
  // The protocol is a user's program, a user's compiled model (`built`), or else a built-in model.
  const { built, program } = job;
  const { protocolId } = job.plan;
  let protocol: Protocol | undefined;
  if (program !== undefined) {
    if (cache.programProtocol?.id !== protocolId) {
      cache.programProtocol = (await loadPrograms()).open(program, protocolId);
    }
    protocol = cache.programProtocol;
  } else if (built !== undefined) {
    protocol = await readBuilt(built);
  } else {
    protocol = findProtocol(protocolId);
  }
  if (protocol === undefined) throw new TrialFailure(`unknown protocol ${protocolId}`);

  useSampler(job.samplerFile && (await (await loadFiles()).openSampler(job.samplerFile, job)));
  const ownFilter =
    job.filterFile && (await (await loadFiles()).openFilter(job.filterFile, protocol, job));
  useFilter(ownFilter?.addUnseen);
  const timing = job.timesRounds === true ? clockOfTrial(job.plan.workers) : { now: wallMs };
  useClock(timing.now);
  const task = { ...job, ownFilter, ...timing, waitedNs };
  if (job.records === true) return runRecorded(task, protocol, evidence);
  const backend =
    job.backend === "wasm"
      ? (cache.wasm ??= wasmBackend(job.module, job.memory, built))
      : await tsBackend(job.memory, built);
  injectFault(job.worker);
  if (job.worker !== 0) {
    helpTrial(task, protocol, backend, job.memory);
    return undefined;
  }
  if (program === undefined) return lead(task, protocol, backend);

  // The backend would run a model's steps (its event handlers). The host supplies steps that call the program instead.
  const { ProgramHost, withInstrumentation } = await loadPrograms();
  const host = new ProgramHost(protocol, job, backend, job.memory);
  evidence.host = host;
  // The instrumentation counts the executed code blocks, if the program's options ask for it.
  const [result, instrumentation] = await withInstrumentation(program, () =>
    host.run(() => lead(task, protocol, { ...backend, steps: () => host.steps }, host)),
  );
  return { ...result, output: { ...host.output(), ...instrumentation } };
}

/** Leads a trial while recording it. The recording goes into `evidence`, so that it survives a failure. */
async function runRecorded(
  task: TrialJob & TrialTask,
  protocol: Protocol,
  evidence: Evidence,
): Promise<PackedTrial> {
  const { recordOn } = await import("../optional/microscope/recorder/record-trial.js");
  const { recording, host, ending } = await recordOn(
    { ...task, protocol },
    (backend, recordingHost) => lead(task, protocol, backend, recordingHost),
    { endAt: Infinity },
  );
  Object.assign(evidence, { recording, host });
  if ("error" in ending) throw ending.error;
  return { ...ending.result, ...(host && { output: host.output() }) };
}

/**
 * Runs a trial as worker 0. The protocol's laws (its invariants and liveness properties) are watched after each step if
 * the job has `watches`, or if the protocol has invariants (`always`).
 */
function lead(
  task: TrialJob & TrialTask,
  protocol: Protocol,
  backend: Backend,
  host?: ProgramHost,
): PackedTrial {
  const needsWatch = task.watches !== undefined || protocol.always !== undefined;
  if (!needsWatch) return withWait(runPacked(task, protocol, backend, task.memory));
  const watch = new LawWatch(protocol, task, task.watches, host);
  try {
    const result = runPacked(
      { ...task, afterStep: watch.afterStep },
      protocol,
      backend,
      task.memory,
    );
    return withWait(task.watches === undefined ? result : { ...result, laws: watch.log() });
  } catch (error) {
    // If a node has died, report that instead, because this failure may be a consequence.
    if (error instanceof TrialFailure) watch.checkAlive();
    if (!(error instanceof BrokenLaw) || task.watches === undefined) throw error;
    // Add each node's view of the cluster to the report of the violated law.
    throw new BrokenLaw(error.message, { views: watch.views(), ...error.broken });
  }
}

const dueToOthers = watchOtherPrograms();

/** Keeps the part of a timed trial's wait that other programs caused, or estimates it where the system does not count it. */
function withWait(trial: PackedTrial): PackedTrial {
  const { elapsedMs, waitedMs } = trial;
  if (waitedMs === undefined) return trial;
  if (!countsWaits) return { ...trial, waitedMs: elapsedMs * probedWaitShare(wallMs) };
  const share = waitedShareOf(trial);
  return { ...trial, waitedMs: (waitedMs * dueToOthers(share)) / share || 0 };
}

/** For tests: HEARSAY_FAULT=exit:WORKER kills that worker during its trial, and hang:WORKER makes it hang. */
function injectFault(worker: number): void {
  const [kind, victim] = (process.env.HEARSAY_FAULT ?? "").split(":");
  if (Number(victim) !== worker) return;
  if (kind === "exit") process.exit(134);
  if (kind === "hang") Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
}
