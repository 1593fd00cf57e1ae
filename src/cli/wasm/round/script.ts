/**
 * Times the whole round inside an engine, as PairedTrials does in Node: each backend has its own memory and threads,
 * and after a warm-up one trial of each takes turns. It imports nothing of Node. Built into dist/measure/engine-round.js,
 * whose `measure` runs on the engine's first thread, and `serve` on all others.
 */
import type { Outcome, SizeTimes } from "../../../harness/wasm/engines/messages.js";
import { findProtocol } from "../../../protocols/registry.js";
import { fromHex } from "../../../shared/bytes.js";
import { findSteps, type Backend, type BackendName } from "../../../kernels/backend/backend.js";
import { useClock } from "../../../kernels/clock.js";
import { instanceBackend, moduleImports } from "../../../kernels/backend/instance.js";
import type { Bundle } from "../../../kernels/backend/ts.js";
import { inSteps, runInLockstep, type Pacing } from "../../../shared/lockstep.js";
import { clockOfTrial, waitedNs } from "../../../shared/running-clock.js";
import { median } from "../../../shared/statistics/quantile.js";
import { warmUpTrials } from "../../../shared/statistics/steady.js";
import { inRounds } from "../../../shared/loaded.js";
import { mean, sum } from "../../../shared/statistics/sum.js";
import { NS_PER_MS } from "../../../shared/units.js";
import { resetControl, servePauses } from "../../../simulator/engine/control.js";
import { pickOrigin } from "../../../simulator/engine/environment/origin.js";
import { prepareTrial } from "../../../simulator/engine/plan/prepare.js";
import type { TrialResult, TrialTask } from "../../../simulator/engine/trial-run.js";
import { executeTrial, helpTrial } from "../../../simulator/engine/trial.js";
import { parseSettings, ROUND_FILES, type RoundJob, type RoundSettings } from "./job.js";
import { answerRequests, startThread } from "./threads.js";

/** One thread's share of a trial. Only its first request has the `setup`, because sending a memory is costly. */
interface Request {
  readonly task: Omit<TrialTask, "now">;
  readonly setup: Setup | undefined;
}

interface Setup {
  readonly name: BackendName;
  readonly memory: WebAssembly.Memory;
  /** Compiled once, so that all threads share its optimised code. */
  readonly module: WebAssembly.Module;
}

type Trial = Pick<
  TrialResult,
  "digest" | "rounds" | "elapsedMs" | "roundMs" | "waitedMs" | "clock"
>;
/** Runs one trial on all threads of a backend. */
type RunTrial = (onPause: Pacing["onPause"]) => Promise<Trial>;

class WrongDigest extends Error {}

const BACKENDS = ["wasm", "ts"] as const;
/** A single short trial is noisy, and finds the caches cold. So a pair is repeated until WASM has run for `ms`. */
const REPEATS = { ms: 100, max: 15 };

const now = (): number => performance.now();
const urlOf = (file: string): URL => new URL(file, import.meta.url);

export async function measure(job: RoundJob, sendHeartbeat: () => Promise<void>): Promise<Outcome> {
  if (!("withResolvers" in Promise && "waitAsync" in Atomics)) {
    return { status: "skipped", reason: "it needs Promise.withResolvers and Atomics.waitAsync" };
  }
  try {
    return { status: "timed", inputs: 1, times: [await timePair(job, sendHeartbeat)] };
  } catch (error) {
    if (error instanceof WrongDigest) return { status: "differs", reason: error.message };
    throw error;
  }
}

async function timePair(job: RoundJob, sendHeartbeat: () => Promise<void>): Promise<SizeTimes> {
  const { hex } = (await import(urlOf(ROUND_FILES.wasm).href)) as { hex: string };
  const module = await WebAssembly.compile(fromHex(hex));
  const { json } = (await import(urlOf(ROUND_FILES.settings).href)) as { json: string };
  const settings = parseSettings(json);
  const start = (name: BackendName) => startSide(name, module, settings, job);
  const sides = { wasm: start("wasm"), ts: start("ts") };
  for (const name of BACKENDS) await warmUpTrials(() => sides[name](sendHeartbeat), name, now);
  const trials: Record<BackendName, Trial[]> = { wasm: [], ts: [] };
  const order = job.first === BACKENDS[0] ? BACKENDS : BACKENDS.toReversed();
  const stepsOf = (name: BackendName) =>
    inSteps(async (onPause) => {
      const trial = await sides[name]((next) => sendHeartbeat().then(() => onPause(next)));
      checkDigest(name, trial, job);
      trials[name].push(trial);
    });
  const needsMore = (): boolean =>
    trials.wasm.length < REPEATS.max && sum(trials.wasm, (one) => one.elapsedMs) < REPEATS.ms;
  while (needsMore()) await runInLockstep(order.map(stepsOf));
  const wasmNs = NS_PER_MS * median(trials.wasm.map((trial) => timeOf(trial, job)));
  const tsNs = NS_PER_MS * median(trials.ts.map((trial) => timeOf(trial, job)));
  return { size: settings.nodes, wasmNs, tsNs, tsOverWasm: tsNs / wasmNs };
}

function timeOf({ elapsedMs, roundMs = [], rounds }: Trial, { loaded }: RoundJob): number {
  if (loaded === null) return elapsedMs;
  return loaded === undefined ? elapsedMs / rounds : mean(inRounds(roundMs, loaded));
}

function checkDigest(name: BackendName, { digest }: Trial, job: RoundJob): void {
  if (digest === job.digest) return;
  throw new WrongDigest(
    `results differ: ${name} gives the digest ${digest}, and hearsay run gives ${job.digest}`,
  );
}

/** Allocates a backend's memory, and starts its threads. */
function startSide(
  name: BackendName,
  module: WebAssembly.Module,
  settings: RoundSettings,
  { seed, roundsPerTurn }: RoundJob,
): RunTrial {
  const { plan, memory } = prepareTrial({
    ...settings,
    protocol: findProtocol(settings.protocol)!,
  });
  const controlAt = plan.fields.control!.at;
  const origin = pickOrigin(settings.network, seed);
  const threads = Array.from({ length: plan.workers }, () =>
    startThread<Request, Trial | undefined>(urlOf(ROUND_FILES.thread)),
  );
  let setup: Setup | undefined = { name, memory, module };
  const task = { plan, seed, ...origin, roundsPerTurn, digestEachRound: false, timesRounds: true };
  return async (onPause) => {
    resetControl(memory.buffer, controlAt);
    const stopServingPauses = servePauses(memory.buffer, controlAt, onPause);
    const replies = threads.map((ask, worker) => ask({ task: { ...task, worker }, setup }));
    setup = undefined;
    const [trial] = await Promise.all(replies).finally(stopServingPauses);
    return trial!;
  };
}

/** Makes this thread run its share of each trial. Only worker 0 has a result. */
export function serve(): void {
  let side: { readonly backend: Backend; readonly memory: WebAssembly.Memory };
  answerRequests(async ({ task, setup }: Request): Promise<Trial | undefined> => {
    if (setup !== undefined) side = { backend: await backendOf(setup), memory: setup.memory };
    const timing = { ...clockOfTrial(task.plan.workers), waitedNs };
    useClock(timing.now);
    const protocol = findProtocol(task.plan.protocolId)!;
    const trial = [{ ...task, ...timing }, protocol, side.backend, side.memory] as const;
    if (task.worker !== 0) return void helpTrial(...trial);
    const { digest, rounds, elapsedMs, roundMs = [], waitedMs = 0, clock } = executeTrial(...trial);
    return { digest, rounds, elapsedMs, roundMs, waitedMs, ...(clock && { clock }) };
  });
}

async function backendOf({ name, memory, module }: Setup): Promise<Backend> {
  if (name === "wasm")
    return instanceBackend(await WebAssembly.instantiate(module, moduleImports(memory)));
  const kernels = (await import(urlOf(ROUND_FILES.ts).href)) as Bundle & Record<string, unknown>;
  kernels.bindMemory(memory.buffer);
  return { name, kernels, steps: (symbol) => findSteps(kernels, symbol) };
}
