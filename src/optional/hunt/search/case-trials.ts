/**
 * Runs single trials of one hunt case, and checks all that needs no deadline: invariants, crashes of nodes, the counts
 * of messages, and that the result is reproducible.
 *
 * The code under test is either a model, whose steps run on both backends, or a "program" that brings its own code,
 * such as a TypeScript node. A "law" is one of its properties. The "depth" says how thoroughly the case is checked.
 * With `depth.laws` set to "given", the case runs as its own settings give it, and only invariants are checked.
 */
import type { Finding, FindingKind } from "../records/record.js";
import { mergeNotes } from "../../../shared/node-notes.js";
import { sum } from "../../../shared/statistics/sum.js";
import { withIndexChecks } from "../../../simulator/compile/outputs.js";
import { roundLength } from "../../../simulator/network/duration.js";
import { callSeconds } from "../../own-code/programs/deadline.js";
import { runWithWatchdog } from "../../../runs/endless.js";
import { idleSpans, untestedIn } from "../../../runs/idle-settings.js";
import { FALSE_BIT_ROUNDS } from "../../../runs/own-protocol.js";
import { TrialExecutor, type ExecutorOptions } from "../../../runs/trials.js";
import { scenarioOf } from "../../../simulator/scenario/resolve.js";
import type { BackendName, Scenario } from "../../../simulator/scenario/scenario.js";
import type { PlainSettings } from "../../../simulator/scenario/schema.js";
import { deathOf } from "../../../simulator/watch/law-watch.js";
import type { FinishedTrial } from "../../../workers/jobs.js";
import type { WorkerPool } from "../../../workers/pool.js";
import { brokenCounts } from "./counts.js";
import type { Depth, Examination, Outcome } from "./examination.js";
import { settingsOf } from "./faults.js";
import { lossesOf, RELAPSES } from "./lateness.js";

/** The CPU time limit per round while shrinking a case that hangs. */
const HURRIED_MS = 1500;
/**
 * A program has a time limit for each call into a node. Its limit for a whole round is this many times as long, so that
 * the limit per call, whose error names the node, fires first.
 */
const ROUND_CALLS = 3;

/** The threads and memory that consecutive cases reuse. */
export interface Station {
  readonly pool: WorkerPool;
  /** The executor of the previous trial, whose memory the next one takes over. */
  last?: TrialExecutor;
}

export interface CheckedTrial {
  readonly trial: FinishedTrial;
  /** Empty if the trial passed. */
  readonly findings: Finding[];
}

export class CaseTrials {
  readonly settings: PlainSettings;
  readonly depth: Depth;
  /** The end of the last fault. The caller sets it once the scenario is known. */
  faultsEnd = 0;
  /** The outcome of the latest checked trial, apart from its findings. */
  observed: Omit<Outcome, "findings"> = {
    changes: [],
    eventually: [],
    sometimes: [],
    simulated: 0,
    messages: 0,
  };
  /** The simulated time up to which the latest trial is known to have run, even if it then threw. */
  timeReached = 0;
  readonly #station: Station;

  constructor({ protocol, case: testCase, depth }: Examination, station: Station) {
    this.settings = { ...settingsOf(testCase), protocol };
    this.depth = depth;
    this.#station = station;
  }

  /**
   * Runs one trial, updates `observed`, and checks everything but liveness.
   * @throws TrialFailure if an invariant breaks, a node dies or a loop does not end
   */
  async runAndCheck(scenario: Scenario): Promise<CheckedTrial> {
    const options = { watches: watchLevelOf(this.depth) };
    // A model's comparison trial uses the TypeScript backend. It runs first, because it reports an index out of range,
    // on which WebAssembly could fail in any way. A program is the same on both backends, so it simply runs twice.
    const comparisonBackend = scenario.protocol.program === undefined ? "ts" : "wasm";
    const comparisonTrial =
      this.depth.compares === true
        ? await this.run(scenario, comparisonBackend, options)
        : undefined;
    const trial = await this.run(scenario, "wasm", options);
    this.#observe(scenario, trial);
    const difference =
      comparisonTrial && (await this.#difference(scenario, trial, comparisonTrial));
    if (difference !== undefined) return { trial, findings: [plainFinding("differs", difference)] };
    // A watched trial throws as soon as a node dies. An unwatched one only records the crash.
    const [crash] = trial.output?.crashes ?? [];
    if (crash !== undefined) throw deathOf(crash);
    const miscount = brokenCounts(scenario, trial);
    return { trial, findings: miscount === undefined ? [] : [plainFinding("counts", miscount)] };
  }

  /** Like `runAndCheck`, with a trial that lasts until the time `end`. */
  async runAndCheckUntil(scenario: Scenario, end: number): Promise<CheckedTrial> {
    return this.runAndCheck(await this.scenarioUntil(scenario, end));
  }

  /** The scenario with a trial that lasts until `end`. Also records that length in `observed.stop`, for replays. */
  scenarioUntil(scenario: Scenario, end: number): Promise<Scenario> {
    const stop = stopAt(scenario, end);
    this.observed = { ...this.observed, stop };
    return scenarioOf({ ...this.settings, stop });
  }

  /** Runs one trial under a watchdog for endless loops. It leaves `observed` alone. */
  run(
    scenario: Scenario,
    backend: BackendName,
    options: ExecutorOptions = {},
  ): Promise<FinishedTrial> {
    const protocol = backend === "ts" ? withIndexChecks(scenario.protocol) : scenario.protocol;
    const { pool, last } = this.#station;
    // The TypeScript backend gets fresh memory, so the comparison also detects state left over from earlier cases.
    const reusesMemory = backend === "wasm" && this.depth.laws !== "given";
    const executorOptions = { observe: true, after: reusesMemory ? last : undefined, ...options };
    const executor = new TrialExecutor({ ...scenario, protocol }, pool, executorOptions);
    if (reusesMemory) this.#station.last = executor;
    // The trial reports its progress to the watchdog. Listen in, to keep `timeReached` current.
    const runTrial: TrialExecutor["runTrial"] = (name, seed, reportProgress) =>
      executor.runTrial(name, seed, (round, coverage, isChecking) => {
        this.timeReached = Math.round(round * roundLength(scenario.clock));
        reportProgress(round, coverage, isChecking);
      });
    return runWithWatchdog(
      { runTrial },
      backend,
      scenario.seed,
      roundLimitMs(protocol, this.depth),
    );
  }

  /** Stores in `observed` what a trial showed. */
  #observe(scenario: Scenario, trial: FinishedTrial): void {
    const {
      changes = [],
      eventually = [],
      sometimes = [],
      end = trial.rounds * roundLength(scenario.clock),
    } = trial.laws ?? {};
    this.observed = {
      ...this.observed,
      ...mergeNotes([trial.output]),
      changes,
      eventually: eventually.map(({ law }) => law),
      sometimes,
      simulated: end,
      messages: sum(trial.series.sent) + sum(trial.series.requests),
      settled: Math.max(this.faultsEnd, trial.output?.heldUntilMs ?? 0),
      losses: eventually.map(({ law, spans }) => ({
        law,
        times: lossesOf(spans).slice(-RELAPSES),
      })),
      untested: untestedIn(scenario, trial),
      idle: idleSpans(scenario, trial),
      ...(trial.output?.clients && {
        clients: {
          undecided: trial.output.clients.undecided,
          successes: trial.output.clients.successes,
          warning: trial.output.clients.warning,
        },
      }),
    };
  }

  /**
   * Compares digests (hashes of a whole trial). Describes how the result depends on the backend, the number of workers
   * or the fast path, and returns undefined if it does not.
   */
  async #difference(
    scenario: Scenario,
    { digest }: FinishedTrial,
    comparisonTrial: FinishedTrial,
  ): Promise<string | undefined> {
    const { program, bitRounds, packs } = scenario.protocol;
    if (comparisonTrial.digest !== digest)
      return program === undefined
        ? "the WebAssembly and TypeScript builds give different results"
        : "the same seed gives different messages";
    if (program !== undefined) return undefined;
    // The trials so far ran on one worker, which is the default. Now use all threads.
    const workers = this.#station.pool.threads;
    if (workers > 1 && (await this.run(scenario, "wasm", { workers })).digest !== digest)
      return "one worker and two workers give different results";
    // A model that declares `bitRounds` or `packs` has a fast path, which runs unless the trial is traced (`observe`).
    const mayPack = packs !== undefined && scenario.clock.kind === "round";
    if (bitRounds === undefined && !mayPack) return undefined;
    const fast = await this.run(scenario, "wasm", { workers, observe: false });
    if (fast.digest === digest) return undefined;
    // FALSE_BIT_ROUNDS is the message that the fast path and the steps differ.
    return mayPack ? "packed and whole messages give different results" : FALSE_BIT_ROUNDS;
  }
}

/** What the engine watches during a trial: nothing, the properties, or the properties and the nodes' states. */
function watchLevelOf({ laws, watchesStates }: Depth): ExecutorOptions["watches"] {
  if (laws === "given") return undefined;
  return watchesStates === true ? "states" : "laws";
}

/** The CPU time after which a round counts as an endless loop. Undefined selects the watchdog's default. */
function roundLimitMs(
  { program }: Scenario["protocol"],
  { isHurried, until }: Depth,
): number | undefined {
  const programLimitMs = program && ROUND_CALLS * 1000 * callSeconds();
  // The shrinker hurries a case whose failure is known. For a hang, it also sets the time `until` which the trial runs.
  const isShrinkingHang = isHurried === true && until !== undefined;
  return isShrinkingHang ? Math.min(HURRIED_MS, programLimitMs ?? Infinity) : programLimitMs;
}

/** The settings that make a trial last until the time `end`. */
export function stopAt(scenario: Scenario, end: number): PlainSettings["stop"] {
  const rounds = Math.max(1, Math.ceil(end / roundLength(scenario.clock)));
  const { workload, eventually = [] } = scenario.protocol.program?.declared ?? {};
  // A workload (simulated clients) ends the trial itself, once it has a verdict. Liveness properties (`eventually`)
  // then still need the trial to last at least until `end`.
  if (workload !== undefined) return eventually.length > 0 ? { minRounds: rounds } : {};
  return { minRounds: rounds, maxRounds: rounds };
}

const plainFinding = (kind: FindingKind, message: string): Finding => ({
  kind,
  law: message,
  message,
});
