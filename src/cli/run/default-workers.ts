/** Timed trials run one at a time, so large ones get the idle cores, unless the user has chosen the workers. */
import { availableParallelism, cpus } from "node:os";
import { setTimeout } from "node:timers/promises";
import { InputError } from "../../shared/errors.js";
import { freeBytes } from "../../shared/free-memory.js";
import { workersBeside, type Machine } from "../../shared/main-round.js";
import { sum } from "../../shared/statistics/sum.js";
import { planTrial } from "../../simulator/engine/plan/plan.js";
import { usefulWorkers } from "../../simulator/engine/plan/prepare.js";
import { processCpuMs } from "../../runs/cpu-time.js";
import { peakBytes } from "../../runs/threads.js";
import { isTimed } from "../../runs/timing.js";
import type { Scenario } from "../../simulator/scenario/scenario.js";

const NODES_MIN = 200_000;
/** Workers may meet after every tick, which pays only if enough nodes act in it. */
const TURNS_PER_TICK_MIN = 250;
/** Systems count CPU time in steps of 10 to 16 ms. */
const PROBE_MS = 200;

/** The times of a suite's runs are compared, so all of them get the cores, or none. */
export async function withDefaultWorkers(
  scenarios: readonly Scenario[],
  readMachine = idleMachine,
): Promise<readonly Scenario[]> {
  const timed = scenarios.filter(isTimed);
  if (timed.length === 0 || !timed.every(wantsCores)) return scenarios;
  // In lockstep, each backend has a memory.
  const workers = workersBeside(2 * peakBytes(timed), await readMachine());
  try {
    return scenarios.map((each) => (isTimed(each) ? onWorkers(each, workers) : each));
  } catch (error) {
    if (error instanceof InputError) return scenarios;
    throw error;
  }
}

function wantsCores(scenario: Scenario): boolean {
  const { settings, nodes, clock, protocol, filterFile, samplerFile } = scenario;
  const isLarge = nodes >= Math.max(NODES_MIN, TURNS_PER_TICK_MIN * clock.periodTicks);
  const hasOwnCode = (protocol.program ?? filterFile ?? samplerFile) !== undefined;
  return settings?.workers === undefined && isLarge && !hasOwnCode;
}

/** @throws InputError if the trial's memory has no room for the workers */
function onWorkers(scenario: Scenario, workersMax: number): Scenario {
  const workers = usefulWorkers({ ...scenario, workers: workersMax, observe: false });
  for (const observe of [scenario.observe, false]) planTrial({ ...scenario, workers, observe });
  return { ...scenario, workers };
}

/** Counts the cores that other processes leave idle now. The load average would include a run that has just ended. */
export async function idleMachine(): Promise<Machine> {
  const othersMs = (): number =>
    sum(cpus(), ({ times }) => times.user + times.nice + times.sys) - processCpuMs();
  const startMs = performance.now();
  const beforeMs = othersMs();
  await setTimeout(PROBE_MS);
  const busyCores = Math.round((othersMs() - beforeMs) / (performance.now() - startMs));
  const cores = Math.min(availableParallelism(), cpus().length - busyCores);
  return { cores: Math.max(1, cores), freeBytes: freeBytes() };
}
