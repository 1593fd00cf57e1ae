/**
 * Times a gossip round in several engines, with a fresh process for each pair of trials (script.ts).
 * hearsay first runs the trial itself, and every trial in every engine must give that digest.
 */
import { readFileSync } from "node:fs";
import { untilStopped } from "../../../harness/wasm/child-process.js";
import type { Engine } from "../../../harness/wasm/engines/find.js";
import { rowOf, type EnginesPlan } from "../../../harness/wasm/engines/measure.js";
import type { Files, Outcome } from "../../../harness/wasm/engines/messages.js";
import { runInEngine } from "../../../harness/wasm/engines/process.js";
import type { RoundInEngines } from "../../../records/wasm/record.js";
import { artifact } from "../../../shared/artifacts.js";
import { freeBytes } from "../../../shared/free-memory.js";
import { turnLength } from "../../../shared/lockstep.js";
import { TIMED_ROUND, ROUND_SIZES, roundBytes, workersBeside } from "../../../shared/main-round.js";
import { formatBytes } from "../../../shared/units.js";
import { usefulWorkers } from "../../../simulator/engine/plan/prepare.js";
import { networkOfTrial } from "../../../simulator/network/graphs.js";
import { peakBytes } from "../../../runs/threads.js";
import type { Span } from "../../../records/round-parts.js";
import { trialRecord } from "../../../runs/trial-record.js";
import { TrialExecutor } from "../../../runs/trials.js";
import { scenarioOf } from "../../../simulator/scenario/resolve.js";
import type { Scenario } from "../../../simulator/scenario/scenario.js";
import { WorkerPool } from "../../../workers/pool.js";
import { idleMachine } from "../../run/default-workers.js";
import { ROUND_FILES, ROUND_NAME, settingsText, type RoundJob } from "./job.js";

type Row = RoundInEngines["rows"][number];

/**
 * @param load a user's scenario, or the nodes of the main round, which an engine that fails runs with fewer
 * @param free the bytes of memory that may be used
 */
export async function measureRoundInEngines(
  load: Scenario | number,
  plan: EnginesPlan,
  free = freeBytes(),
): Promise<RoundInEngines> {
  const own = typeof load === "number" ? undefined : load;
  const nodes = typeof load === "number" ? load : load.nodes;
  const sizes = [nodes, ...(own ? [] : ROUND_SIZES.filter((fewer) => fewer < nodes))];
  const prepared = new Map<number, { workers: number; files: Files; job: RoundJob }>();
  const prepare = async (size: number) => {
    const scenario = own ?? (await scenarioWith(size, free));
    const job = await jobOf(scenario, plan);
    return { workers: scenario.workers, files: roundFiles(scenario), job };
  };
  const attempt = async (engine: Engine, size: number): Promise<Row | undefined> => {
    // Each backend has a memory.
    const needed = own ? roundBytes(0, own.workers) + 2 * peakBytes([own]) : roundBytes(size);
    if (needed > free) {
      const reason = `it needs ${formatBytes(needed)} of memory, but only ${formatBytes(free)} is free`;
      return rowOf(engine, [{ status: "failed", reason }], [size], plan.seed);
    }
    if (!prepared.has(size)) prepared.set(size, await prepare(size));
    const { workers, files, job } = prepared.get(size)!;
    const outcomes = await runProcesses(engine, files, job, plan);
    if (outcomes.length === 0) return undefined;
    const row = rowOf(engine, outcomes, [size], plan.seed);
    if (row.status !== "timed") return row;
    return {
      ...row,
      processes: outcomes.length,
      workers,
      digest: job.digest,
      span: spanOfJob(job),
    };
  };
  const rows: Row[] = [];
  await untilStopped(plan.signal, async () => {
    for (const engine of plan.engines) {
      if (plan.signal.aborted) break;
      plan.onStep(`the whole round in ${engine.label}`);
      const row = await firstThatRuns(sizes, (size) => attempt(engine, size), plan.signal);
      if (row !== undefined) rows.push(row);
    }
  });
  return { name: own?.protocol.id ?? ROUND_NAME, unit: "nodes", sizes: [nodes], rows };
}

function spanOfJob({ loaded }: RoundJob): Span {
  if (loaded === undefined) return "mean round";
  return loaded === null ? "trial" : "loaded round";
}

/** Runs a process for each round, until one of them fails. After an interrupt, it returns those that had finished. */
async function runProcesses(
  engine: Engine,
  files: Files,
  job: RoundJob,
  { rounds, signal }: EnginesPlan,
): Promise<Outcome[]> {
  const outcomes: Outcome[] = [];
  while (outcomes.length < rounds && outcomes.every(({ status }) => status === "timed")) {
    // The order alternates, so that neither backend gains from going first.
    const first = outcomes.length % 2 === 0 ? "wasm" : "ts";
    const work = { bundles: [ROUND_FILES.script], job: { ...job, first } satisfies RoundJob };
    const [outcome] = await runInEngine(engine, files, work, { cwd: ".", signal });
    if (signal.aborted) break;
    outcomes.push(outcome!);
  }
  return outcomes;
}

/**
 * An engine that lacks memory may throw, crash or stall, so any failure leads to the next size.
 * @returns undefined if an interrupt came before any result
 */
async function firstThatRuns(
  [wanted, ...fewer]: readonly number[],
  attempt: (size: number) => Promise<Row | undefined>,
  signal: AbortSignal,
): Promise<Row | undefined> {
  const first = await attempt(wanted!);
  if (first?.status !== "failed") return first;
  for (const size of fewer) {
    const row = signal.aborted ? undefined : await attempt(size);
    if (row?.status !== "failed") return row && { ...row, shrunkBecause: first.reason! };
  }
  return first;
}

export function roundFiles(scenario: Scenario): Files {
  const { protocol, parameters, nodes, clock, stop, workers, observe, seed } = scenario;
  const { graphs: _, ...network } = networkOfTrial(scenario.network, seed);
  const settings = { parameters, nodes, network, clock, stop, workers, observe };
  const json = settingsText({ ...settings, protocol: protocol.id });
  return {
    [ROUND_FILES.settings]: `export const json = ${JSON.stringify(json)};`,
    [ROUND_FILES.script]: readFileSync(artifact("measure", "engine-round.js"), "utf8"),
    [ROUND_FILES.thread]: `import { serve } from "./${ROUND_FILES.script}"; serve();`,
    [ROUND_FILES.wasm]: `export const hex = "${readFileSync(artifact("hearsay.wasm"), "hex")}";`,
    [ROUND_FILES.ts]: readFileSync(artifact("backend-ts.js"), "utf8"),
  };
}

/** The main round, with a worker for each idle core that it can use. */
export async function scenarioWith(nodes: number, free = freeBytes()): Promise<Scenario> {
  const machine = { ...(await idleMachine()), freeBytes: free };
  const workers = workersBeside(roundBytes(nodes), machine);
  const scenario = await scenarioOf({ ...TIMED_ROUND, nodes, workers, observe: false });
  return { ...scenario, workers: usefulWorkers(scenario) };
}

/** Runs the trial here, for its digest and for the length of a turn. */
export async function jobOf(
  scenario: Scenario,
  { signal }: Pick<EnginesPlan, "signal">,
): Promise<RoundJob> {
  const { workers, seed } = scenario;
  await using pool = new WorkerPool(workers);
  const executor = new TrialExecutor(scenario, pool, { workers });
  const trial = await executor.runTrial("wasm", seed, () => undefined, signal);
  // A trial that is too short for lockstep is one turn.
  const roundsPerTurn = turnLength(trial) ?? Number.MAX_SAFE_INTEGER;
  return {
    seed,
    digest: trial.digest,
    first: "wasm",
    roundsPerTurn,
    loaded: trialRecord(scenario, trial).loaded,
  };
}
