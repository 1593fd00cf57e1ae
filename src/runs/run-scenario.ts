/**
 * Runs a scenario: trials on each backend, paired by seed (paired-trials.ts), then one traced trial; returns the
 * record. The traced trial repeats the first seed and collects details for the report, such as hops and load per node.
 * In options and records, "observe" means trace.
 *
 * All trials of one seed must end in equal digests (hashes of the final state). That includes the traced trial, which
 * simulates every message, while the timed trials may take a fast path: one bit per node, or packed messages. A
 * large run checks packed messages in a smaller cluster instead (check-size.ts).
 */
import { randomUUID } from "node:crypto";
import { basename } from "node:path";
import { isBusy } from "../shared/busy.js";
import { LOAD_KNOWN_MS, watchAllWaits } from "../shared/core-wait.js";
import { InputError, LimitReached, TrialFailure } from "../shared/errors.js";
import { pairedRatio } from "../shared/statistics/interval.js";
import { sum } from "../shared/statistics/sum.js";
import { readEnvironment } from "../records/environment.js";
import { RECORD_SCHEMA } from "../records/head.js";
import {
  DIGEST_KIND,
  type RunVariant,
  type GoalRecord,
  type Observed,
  type RunRecord,
  type ScenarioRecord,
  type TrialRecord,
} from "../records/run/record.js";
import { numbersIn } from "../records/record-text.js";
import type { TurnResult } from "../records/sweep/journal.js";
import { isPacked } from "../simulator/engine/memory/packed.js";
import { planTrial } from "../simulator/engine/plan/plan.js";
import { answerOfRun, hiddenMeasures, workloadOf } from "../simulator/metrics/answer.js";
import { choicesField } from "../simulator/metrics/choices.js";
import { ownValuesOf } from "../simulator/metrics/kernel-times.js";
import { recordedMeasures } from "../simulator/metrics/measures.js";
import { summarize } from "../simulator/metrics/summary.js";
import { ranParameters } from "../simulator/scenario/clock.js";
import type { FinishedTrial } from "../workers/jobs.js";
import { WorkerPool } from "../workers/pool.js";
import { smallerForCheck } from "./check-size.js";
import { recoveryField } from "./recovery.js";
import { eventsOf } from "./events.js";
import { goalResults } from "./goals.js";
import { trialsInAll } from "./more-trials.js";
import { observe, PICTURE_NODES_MAX } from "./observe/observe.js";
import { PairedTrials } from "./paired-trials.js";
import { NUMBERS_MAX } from "./record-size.js";
import { slotsFor } from "./side-by-side.js";
import { Slots } from "./slots.js";
import { peakBytes } from "./threads.js";
import { isTimed, timesKernels } from "./timing.js";
import { compareTimes, type BackendTimes } from "./speedup.js";
import { summariesOf, trialRecord } from "./trial-record.js";
import { TrialExecutor } from "./trials.js";
import type { PacedHooks, TrialProgress } from "./types.js";
import type { BackendName, Scenario } from "../simulator/scenario/scenario.js";

/** @throws InputError before anything runs when the scenario does not fit into memory. */
export async function runScenario(scenario: Scenario, hooks: PacedHooks = {}): Promise<RunRecord> {
  const slotCount = hooks.pacing === undefined ? slotsOf(scenario) : 1;
  const timesRounds = isTimed(scenario) || hooks.onRoundTimes !== undefined;
  // A user's code may keep state in its thread, and a measured time must not depend on earlier runs.
  const { built, program } = scenario.protocol;
  const isBuiltIn = (built ?? program ?? scenario.filterFile ?? scenario.samplerFile) === undefined;
  const sharesThreads = isBuiltIn && !timesRounds && hooks.pacing === undefined;
  const pool = new WorkerPool(scenario.workers * slotCount, sharesThreads);
  const session = new Session(scenario, hooks);
  try {
    const { workers } = scenario;
    const checksPacking = scenario.observe && sendsPacked(scenario);
    const smaller = checksPacking ? await smallerForCheck(scenario) : undefined;
    const isBeforeTrace = checksPacking && smaller === undefined;
    const executors = Array.from(
      { length: slotCount },
      () => new TrialExecutor(scenario, pool, { workers, timesRounds, isBeforeTrace }),
    );
    const executor = executors[0]!;
    try {
      // Timed trials note their own wait, and the gate notes that of trials which it paces.
      const isWatched = timesRounds || hooks.pacing !== undefined;
      const readWait = isWatched ? undefined : watchAllWaits(() => performance.now());
      await session.runTrials(executors);
      if (readWait) session.noteWait(readWait);
      if (checksPacking) {
        // Such a model may fill most of the machine's memory, so the checks get none of their own.
        let last = executor;
        const check = (checked: Scenario, isGeneral: boolean): Promise<void> => {
          last = new TrialExecutor(checked, pool, { workers, observe: isGeneral, after: last });
          return session.checkFastPath(last);
        };
        const runsSmaller =
          smaller !== undefined && (await isAccepted(() => check(smaller, false)));
        await check(runsSmaller ? smaller : scenario, true);
      } else if (scenario.observe && !session.canTraceFromTimedTrial(executor)) {
        await session.trace(new TrialExecutor(scenario, pool, { workers, observe: true }));
      }
    } catch (error) {
      if (!isEarlyEnd(error)) throw error;
      session.endEarly(error as Error);
    }
    return session.record(executor);
  } finally {
    await pool.close(sharesThreads);
  }
}

/**
 * The number of "slots". Each has its own threads and memory, and runs one trial at a time. Parallel trials slow each
 * other down, so a timed run gets a single slot.
 */
export function slotsOf(scenario: Scenario): number {
  const { workers, trials, nodes } = scenario;
  // The memory of a file with its own state is not known beforehand.
  if (isTimed(scenario) || scenario.filterFile?.form === "own-state" || scenario.samplerFile)
    return 1;
  const slotCount = Math.min(trials, slotsFor(workers, nodes, peakBytes([scenario])));
  const programSlots = scenario.protocol.programLimits?.trialsMax(nodes) ?? Infinity;
  return Math.max(1, Math.min(slotCount, programSlots));
}

/** A smaller cluster may be refused, for example if its faults, rounded to whole nodes, leave none up. */
async function isAccepted(run: () => Promise<void>): Promise<boolean> {
  try {
    await run();
    return true;
  } catch (error) {
    if (error instanceof InputError) return false;
    throw error;
  }
}

function sendsPacked(scenario: Scenario): boolean {
  const canPack = scenario.protocol.packs !== undefined;
  return canPack && isPacked(planTrial({ ...scenario, observe: false }));
}

/** An abort or a dead worker stops the run early. The finished trials are kept. */
function isEarlyEnd(error: unknown): boolean {
  return error instanceof Error && ["TrialAborted", "TrialFailure"].includes(error.name);
}

/** Only rumor models have the field `since`: the time at which each node was informed. */
function recordsInformedTimes({ protocolFields }: TrialExecutor["plan"]): boolean {
  return protocolFields.includes("since");
}

/** Descriptions of the model's own measures, so that the record can be read without the model. */
export function measureTexts(scenario: Scenario): Pick<RunRecord, "measures"> {
  const texts = recordedMeasures(scenario).map(({ name, ...text }) => [name, text] as const);
  return texts.length === 0 ? {} : { measures: Object.fromEntries(texts) };
}

/** The scenario as the record contains it. */
export function scenarioRecord(scenario: Scenario): ScenarioRecord {
  const { built: buildFolder, program } = scenario.protocol;
  // `steps` identifies the user's code that ran, by the hash of its files.
  const steps = buildFolder === undefined ? program?.key : basename(buildFolder);
  const events = eventsOf(scenario);
  const { timer } = scenario.clock;
  const { coverage, minRounds, maxRounds, neededRounds = maxRounds } = scenario.stop;
  return {
    name: scenario.name,
    protocol: scenario.protocol.id,
    ...(steps === undefined ? {} : { steps }),
    title: scenario.title,
    answer: answerOfRun(scenario),
    omitted: hiddenMeasures(scenario),
    workload: workloadOf(scenario),
    ...(scenario.against === undefined ? {} : { against: scenario.against }),
    parameters: ranParameters(scenario),
    ...choiceFields(scenario),
    nodes: scenario.nodes,
    network: { ...scenario.network.description },
    clock: {
      kind: scenario.clock.kind,
      tickMs: scenario.clock.tickMs,
      periodTicks: scenario.clock.periodTicks,
      ...(timer === "periodic" ? {} : { timer }),
    },
    seed: scenario.seed,
    trials: scenario.trials,
    ...(scenario.protocol.endless === true ? { endless: true } : {}),
    stop: {
      maxRounds,
      neededRounds,
      ...(coverage < 1 && { coverage }),
      // Planned events may raise `minRounds`, so it is recorded only for a scenario without any.
      ...(minRounds !== undefined && events.length === 0 && { minRounds }),
    },
    ...(events.length === 0 ? {} : { events }),
    ...recoveryField(scenario),
  };
}

/** The names of the chosen values of parameters. That of a user's file is its path. */
function choiceFields({
  protocol,
  parameters,
  filterFile,
  samplerFile,
}: Scenario): Pick<ScenarioRecord, "choices" | "files"> {
  const fields: Pick<ScenarioRecord, "choices" | "files"> = choicesField(protocol, parameters);
  for (const [kernel, own] of Object.entries({ filter: filterFile, sampling: samplerFile })) {
    if (own === undefined) continue;
    const { file, sha256, form, code } = own;
    const language = typeof code === "string" ? "ts" : "wasm";
    fields.choices = { ...fields.choices, [kernel]: file };
    fields.files = { ...fields.files, [kernel]: { file, sha256, form, language } };
  }
  return fields;
}

/** The trials of one scenario, and their record. */
export class Session {
  /** Replaced by a copy with more trials if extra trials turn out to be cheap. */
  #scenario: Scenario;
  readonly #hooks: PacedHooks;
  readonly #trials: Record<BackendName, TrialRecord[]> = { wasm: [], ts: [] };
  /** How many numbers the recorded trials contain. It limits the size of the record. */
  #recordedNumberCount = 0;
  /** Whether the two backends take turns within a trial, instead of running one after the other. */
  #isInLockstep = false;
  #speedupSoFar: number | undefined;
  /** The time that each backend's trials spent waiting for a core. */
  readonly #waitedMs: Record<BackendName, number> = { wasm: 0, ts: 0 };
  #clock: FinishedTrial["clock"];
  /** If the machine was busy during trials that do not note their own wait: the share of waiting of all threads. */
  #busyShare: { readonly waitedShare: number } | undefined;
  /** The trace of the first seed. */
  #observed: Observed | null = null;
  /** The trials that check the fast path of a model that has nothing to trace. */
  readonly #checks: { nodes: number; seed: number; digest: string }[] = [];
  #status: RunRecord["status"] = "complete";

  constructor(scenario: Scenario, hooks: PacedHooks) {
    this.#scenario = scenario;
    this.#hooks = hooks;
  }

  /** Each slot takes the next seed and runs it on all backends. Results are in the order of the seeds. */
  async runTrials(executors: readonly TrialExecutor[]): Promise<void> {
    const { backends } = this.#scenario;
    const { signal, pacing } = this.#hooks;
    const hooks = { onProgress: this.#showProgress, signal, pacing };
    const slots = executors.map((executor) => new PairedTrials(this.#scenario, executor, hooks));
    const recorded: Record<BackendName, TrialRecord[]> = { wasm: [], ts: [] };
    let nextTrial = 0;
    const takeNextTrial = (): number | undefined =>
      nextTrial < this.#scenario.trials ? nextTrial++ : undefined;
    const runInSlot = (trial: number, slot: PairedTrials): Promise<void> =>
      slot.run(trial, (backend, result, executor) => {
        recorded[backend][trial] = this.#recordTrial(result);
        this.#waitedMs[backend] += result.waitedMs ?? 0;
        this.#clock = result.clock;
        if (isTimed(this.#scenario) && recorded.wasm.length === recorded.ts.length) {
          const times = (side: BackendName) => recorded[side].map(({ elapsedMs }) => elapsedMs);
          this.#speedupSoFar = pairedRatio(times("ts"), times("wasm"))?.ratio;
        }
        this.#traceFromTimedTrial(executor, result);
        this.#hooks.onRoundTimes?.(backend, result.roundMs!);
      });
    /** The scheduler `Slots` keeps every slot busy until the scenario's current number of trials is reached. */
    const runRemainingTrials = (): Promise<void> =>
      new Slots(slots).drain({ next: takeNextTrial, run: runInSlot });
    try {
      if (isTimed(this.#scenario)) await slots[0]!.warmUp("until settled");
      this.#isInLockstep = slots[0]!.isInLockstep;
      await runRemainingTrials();
      // Run more trials if the first ones turned out to be cheap.
      const trials = trialsInAll(this.#scenario, recorded[backends[0]!]);
      this.#scenario = { ...this.#scenario, trials };
      await runRemainingTrials();
    } finally {
      // A trial that did not finish leaves a gap.
      for (const backend of backends)
        this.#trials[backend] = recorded[backend].filter((trial) => trial !== undefined);
      await Promise.all(slots.map((slot) => slot.close()));
    }
  }

  /** Reading the wait may take a probe, which a tiny run is spared unless its report has the times of its kernels. */
  noteWait(readWait: () => number): void {
    const trialsMs = sum(Object.values(this.#trials).flat(), ({ elapsedMs }) => elapsedMs);
    if (trialsMs < LOAD_KNOWN_MS && !timesKernels(this.#scenario)) return;
    const waitedShare = readWait();
    if (isBusy(waitedShare)) this.#busyShare = { waitedShare };
  }

  /** Keeps a trial that was run elsewhere, such as in a browser. */
  add(backend: BackendName, result: FinishedTrial): void {
    this.#trials[backend].push(this.#recordTrial(result));
  }

  /** Keeps a trial that took turns with those of other scenarios. */
  addTurn({ backend, record, waitedMs, clock, isInLockstep }: TurnResult): void {
    this.#trials[backend].push(record);
    this.#waitedMs[backend] += waitedMs;
    this.#clock = clock;
    this.#isInLockstep = isInLockstep;
  }

  /** @throws TrialFailure when the record is full. Its trials so far can still be written and read again */
  #recordTrial(result: FinishedTrial): TrialRecord {
    const trial = trialRecord(this.#scenario, result);
    // Only a user's program has `output`, such as what its nodes printed.
    if (result.output !== undefined) this.#hooks.onSaid?.(result.seed, result.output);
    this.#recordedNumberCount += numbersIn(trial);
    if (this.#recordedNumberCount <= NUMBERS_MAX) return trial;
    throw new TrialFailure("the record is full: lower --trials or --max-rounds");
  }

  /**
   * Whether the timed trial can double as the traced trial. It cannot if it omits data that the report needs: hop
   * counts, per-node load or per-node outages.
   */
  canTraceFromTimedTrial({ plan }: TrialExecutor): boolean {
    const { network, nodes } = this.#scenario;
    const skipsSingleMessages = plan.path === "bits";
    const omitsLoadPerNode = plan.fields["load"]?.count === 0;
    if (skipsSingleMessages || omitsLoadPerNode) return false;
    // The report draws a picture of a rumor's spread, unless the network is too large. With an `environment` (faults
    // and link settings), it also shows each node's outages and lost messages, which only a traced trial records.
    const isPictured = recordsInformedTimes(plan) && nodes <= PICTURE_NODES_MAX;
    const needsOutagesPerNode = isPictured && network.environment !== undefined;
    return !needsOutagesPerNode;
  }

  /** Extracts the trace from the first seed's timed trial, before its memory is reused. */
  #traceFromTimedTrial(executor: TrialExecutor, result: FinishedTrial): void {
    const { observe: wantsTrace, seed } = this.#scenario;
    if (!wantsTrace || !this.canTraceFromTimedTrial(executor) || result.seed !== seed) return;
    // Hops, load and the picture apply only to rumor models.
    if (!recordsInformedTimes(executor.plan)) return;
    this.#observed ??= observe(this.#scenario, executor, result);
  }

  /** Reruns the first seed with tracing. Its digest must equal that of the timed trial. */
  async trace(executor: TrialExecutor): Promise<void> {
    this.#observed = observe(this.#scenario, executor, await this.#rerunFirstSeed(executor));
  }

  /** Like `trace`, but keeps only the digest. It must equal those of the other trials with as many nodes. */
  async checkFastPath(executor: TrialExecutor): Promise<void> {
    const { seed, digest } = await this.#rerunFirstSeed(executor);
    this.#checks.push({ nodes: executor.plan.nodes, seed, digest });
  }

  async #rerunFirstSeed(executor: TrialExecutor): Promise<FinishedTrial> {
    const { backends, seed, trials } = this.#scenario;
    const backend = backends[0] ?? "wasm";
    // In the progress display, the traced trial comes after the timed ones, which are numbered from 0.
    const watch = (round: number, coverage: number): void =>
      this.#showProgress({ backend, trial: trials, round, coverage });
    try {
      return await executor.runTrial(backend, seed, watch, this.#hooks.signal);
    } catch (error) {
      if (!(error instanceof LimitReached)) throw error;
      // Only this trial stores every message. If they do not fit, the run ends early, and keeps its timed trials.
      const message = `in the traced trial, which --no-observe skips, ${error.message}`;
      throw new TrialFailure(message, { cause: error });
    }
  }

  /** Keeps the finished trials, and reports why others are missing. */
  endEarly(error: Error): void {
    this.#status = "partial";
    if (error instanceof TrialFailure) this.#hooks.onFailure?.(error.message, error);
  }

  record(executor: Pick<TrialExecutor, "plan">): RunRecord {
    const scenario = this.#scenario;
    const variants = scenario.backends.map((backend) => this.#variant(backend, executor));
    // The trace shows how the coverage grew.
    const withholdsCoverage = variants[0]?.trials.some(
      ({ series }) => series.coverage.length === 0,
    );
    return {
      schema: RECORD_SCHEMA,
      kind: "run",
      id: randomUUID().slice(0, 8),
      createdAt: new Date().toISOString(),
      status: this.#status,
      command: this.#hooks.command ?? "",
      scenario: scenarioRecord(scenario),
      environment: readEnvironment(),
      arms: variants,
      ...measureTexts(scenario),
      observed: withholdsCoverage ? null : this.#observed,
      agreement: { digestsEqual: this.#agreement() },
      digestKind: DIGEST_KIND,
      comparison: { ...this.#comparison(), ...this.#busyShare, timed: isTimed(scenario) },
      ...(scenario.goals === undefined ? {} : { goals: this.#goals() }),
    };
  }

  /** The trials of one backend with their summary: one entry of the record's `arms`. */
  #variant(backend: BackendName, executor: Pick<TrialExecutor, "plan">): RunVariant {
    const trials = this.#trials[backend];
    const names = Object.keys(trials[0]?.metrics ?? {});
    const summaryOf = summariesOf(this.#scenario, trials);
    const summary: RunVariant["summary"] = Object.fromEntries(
      names.map((name) => {
        const values = trials.map(({ metrics }) => metrics[name] ?? null);
        return [name, summaryOf(name, values)];
      }),
    );
    const own = trials.map(ownValuesOf);
    for (const name of new Set(own.flatMap(Object.keys)))
      summary[name] = summarize(own.map((values) => values[name] ?? null));
    const { bytesPerNode, memoryBytes, workers } = executor.plan;
    return { backend, workers, bytesPerNode, memoryBytes, trials, summary };
  }

  /**
   * false when trials of one seed gave different final states. true when both backends ran a seed. null when there is
   * nothing to compare; a traced trial does not count as a second backend.
   */
  #agreement(): boolean | null {
    const { wasm, ts } = this.#trials;
    const { nodes } = this.#scenario;
    const ofRun = [...wasm, ...ts, this.#observed].filter((trial) => trial !== null);
    const all = [...ofRun.map(({ seed, digest }) => ({ nodes, seed, digest })), ...this.#checks];
    for (const alike of Map.groupBy(all, (trial) => `${trial.nodes} ${trial.seed}`).values()) {
      if (alike.some(({ digest }) => digest !== alike[0]!.digest)) return false;
    }
    const bothRanASeed = wasm.some(({ seed }) => ts.some((other) => other.seed === seed));
    return bothRanASeed ? true : null;
  }

  #goals(): GoalRecord[] {
    const { wasm, ts } = this.#trials;
    return goalResults(this.#scenario, wasm.length > 0 ? wasm : ts);
  }

  #comparison(): Omit<RunRecord["comparison"], "timed"> {
    const timesOf = (backend: BackendName): BackendTimes => ({
      elapsedMs: this.#trials[backend].map(({ elapsedMs }) => elapsedMs),
      waitedMs: this.#waitedMs[backend],
      clock: this.#clock,
    });
    return compareTimes(timesOf("wasm"), timesOf("ts"), this.#isInLockstep);
  }

  readonly #showProgress = (progress: Omit<TrialProgress, "trials">): void => {
    const tracedTrials = this.#scenario.observe ? 1 : 0;
    const trials = this.#scenario.trials + tracedTrials;
    const speedup = this.#speedupSoFar;
    this.#hooks.onProgress?.({ ...progress, trials, ...(speedup !== undefined && { speedup }) });
  };
}
