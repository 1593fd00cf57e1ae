/**
 * Runs the trials of one case (a cluster size, seed and fault schedule) and reports what failed. Input and output are
 * plain data, so that a remote queue runner can do the work.
 *
 * A "law" is a property under test. `within` is the deadline of liveness properties, counted from the time at which
 * the faults have "settled": they have ended, and the data that they delayed has arrived.
 */
import type { Case, Finding, FindingKind, TimeUnit } from "../../records/hunt/record.js";
import { BrokenLaw, Hangs, InputError, LimitReached, TrialFailure } from "../../shared/errors.js";
import { mergeNotes, type NodeNotes } from "../../shared/node-notes.js";
import { sum } from "../../shared/statistics/sum.js";
import { withIndexChecks } from "../compile/readable.js";
import { lastSpan } from "../network/batches.js";
import { onAxis, roundLength } from "../network/duration.js";
import type { ClientsOutput } from "../programs/clients/clients.js";
import { callSeconds } from "../programs/deadline.js";
import { runWithWatchdog } from "../run/endless.js";
import { idleSpans, untestedIn } from "../run/idle-settings.js";
import { FALSE_BIT_ROUNDS } from "../run/metamorphic/fast-path.js";
import { TrialExecutor, type ExecutorOptions } from "../run/trials.js";
import { lawsOf } from "../scenario/laws.js";
import { scenarioOf } from "../scenario/resolve.js";
import type { BackendName, Scenario } from "../scenario/scenario.js";
import type { PlainSettings } from "../scenario/schema.js";
import type { Change } from "../watch/changes.js";
import { deathOf } from "../watch/law-watch.js";
import type { FinishedTrial } from "../workers/jobs.js";
import type { WorkerPool } from "../workers/pool.js";
import { brokenCounts } from "./counts.js";
import { settingsOf } from "./faults.js";
import { gapAt, lossesOf, relapseOf, RELAPSES } from "./lateness.js";

/** How thoroughly a case is checked. */
export interface Depth {
  /**
   * Which properties are checked. With "given", the case sets its own length and only invariants are checked. "all"
   * adds liveness properties, which count as stuck if they miss their deadline. "waiting" also runs a longer trial to
   * distinguish slow from stuck.
   */
  readonly laws: "given" | "all" | "waiting";
  /** The trial ends by this time. Liveness deadlines are not checked. */
  readonly until?: number;
  /** The trial lasts exactly this long. Liveness deadlines are not checked. */
  readonly length?: number;
  /** End the trial early if all properties hold soon after the last fault. */
  readonly isBrief?: boolean;
  /** Run the case twice (a model once per backend), and require the same final state. */
  readonly compares?: boolean;
  /** Record the nodes' state changes in the outcome. */
  readonly watchesStates?: boolean;
  /** Use shorter limits for endless loops and liveness properties, because the failure is already known. */
  readonly isHurried?: boolean;
}

export interface Examination {
  /** The id of the subject. */
  readonly protocol: string;
  readonly case: Case;
  readonly depth: Depth;
}

export interface Outcome extends NodeNotes {
  readonly findings: readonly Finding[];
  /** Why the subject cannot run this case. */
  readonly refused?: string;
  /** Set if one of hearsay's own limits ended the case, which then neither passed nor failed. */
  readonly limit?: string;
  /** The length of the trial that produced the findings, unless the case sets its own. */
  readonly stop?: PlainSettings["stop"];
  readonly changes: readonly Change[];
  /** The properties that the trial checked. WebAssembly programs only report theirs at run time. */
  readonly eventually: readonly string[];
  readonly sometimes: readonly { readonly law: string; readonly at: number | null }[];
  /** The simulated time, in the case's unit. */
  readonly simulated: number;
  readonly messages: number;
  /** When the last fault ended or, if later, when the TCP data that it delayed arrived. */
  readonly settled?: number;
  /** The last few times at which each liveness property became false. */
  readonly losses?: readonly { readonly law: string; readonly times: readonly number[] }[];
  /** What the TypeScript nodes did not exercise in this case. */
  readonly untested?: ReturnType<typeof untestedIn>;
  /** The kinds of faults that did nothing to the nodes. */
  readonly idle?: ReturnType<typeof idleSpans>;
  /** Only with a workload. */
  readonly clients?: Pick<ClientsOutput, "undecided" | "successes" | "warning">;
}

/** Multiples of the deadline to wait, to distinguish slow from stuck. The second applies if a model rejects the first. */
const PATIENCE = [10, 3];
/** If TCP still holds bytes at the end, the trial is rerun for longer, up to this multiple of the deadline. */
const HELD_PATIENCE = 256;
/** How long a brief trial runs after its last fault, as a fraction of the deadline. */
export const BRIEF = 1 / 4;
/** The interval between property checks on an event clock, in rounds. */
const STEP_ROUNDS = 0.1;
/** The CPU time limit per round while shrinking a case that hangs. */
const HURRIED_MS = 1500;
/**
 * A program's time limit per round, in multiples of the limit per call, which should fire first because it names the
 * node.
 */
const ROUND_CALLS = 3;

export const unitOf = ({ clock }: Scenario): TimeUnit => (clock.kind === "round" ? "rounds" : "ms");

/** The threads and memory that consecutive cases reuse. */
export interface Station {
  readonly pool: WorkerPool;
  last?: TrialExecutor;
}

/** Checks one case. After a `limit`, or a `hangs` or `error` finding, the station's threads may be unresponsive. */
export async function examine(examination: Examination, station: Station): Promise<Outcome> {
  const trials = new CaseTrials(examination, station);
  try {
    return { findings: await trials.findings(), ...trials.seen };
  } catch (error) {
    if (error instanceof InputError)
      return { ...trials.seen, findings: [], refused: error.message };
    if (error instanceof LimitReached)
      return { ...trials.seen, findings: [], limit: error.message };
    if (!(error instanceof TrialFailure)) throw error;
    const finding = findingOf(error, trials.reached);
    return {
      ...trials.seen,
      ...mergeNotes([trials.seen, error.trial]),
      findings: [finding],
      simulated: finding.at ?? trials.reached,
    };
  }
}

/** @throws LimitReached for a case that hearsay could not finish */
export function checkWithinLimits({ limit }: Outcome): void {
  if (limit !== undefined) throw new LimitReached(limit);
}

function findingOf(error: TrialFailure, reached: number): Finding {
  const { message } = error;
  if (error instanceof Hangs)
    return { kind: "hangs", law: "a loop does not end", message, at: reached };
  if (!(error instanceof BrokenLaw)) return { kind: "error", law: message, message };
  const isException = error.broken.stack !== undefined;
  return { kind: isException ? "throws" : "always", ...error.broken, message };
}

const plainFinding = (kind: FindingKind, message: string): Finding => ({
  kind,
  law: message,
  message,
});

class CaseTrials {
  /** What the latest checked trial showed, apart from its findings. */
  seen: Omit<Outcome, "findings"> = {
    changes: [],
    eventually: [],
    sometimes: [],
    simulated: 0,
    messages: 0,
  };
  /** The time up to which the last trial is known to have run. */
  reached = 0;
  /** The end of the last fault. */
  #faultsEnd = 0;
  readonly #firstFault: number;
  readonly #settings: PlainSettings;
  readonly #depth: Depth;
  readonly #station: Station;

  constructor({ protocol, case: testCase, depth }: Examination, station: Station) {
    this.#settings = { ...settingsOf(testCase), protocol };
    this.#firstFault = testCase.faults[0]?.from ?? 0;
    this.#depth = depth;
    this.#station = station;
  }

  async findings(): Promise<Finding[]> {
    const baseScenario = await scenarioOf(this.#settings);
    const { laws, until, length, isBrief, isHurried } = this.#depth;
    if (laws === "given") return (await this.#runAndCheck(baseScenario)).findings;
    // `staying` lists the `eventuallyAlways` properties.
    const { within, from, staying } = lawsOf(baseScenario);
    const faultsEnd = Math.max(from, lastFault(baseScenario));
    this.#faultsEnd = faultsEnd;
    const end = length ?? (until === undefined ? undefined : Math.min(until, faultsEnd + within));
    if (end !== undefined)
      return (await this.#runAndCheck(await this.#scenarioUntil(baseScenario, end))).findings;
    if (isHurried === true) return this.#checkLiveness(baseScenario, BRIEF * within, []);
    if (isBrief === true) {
      // Try a short trial first. The full one is needed only if this leaves a liveness property in doubt.
      const { trial: brief, findings: found } = await this.#runAndCheck(
        await this.#scenarioUntil(baseScenario, faultsEnd + BRIEF * within),
      );
      const allHold = this.#isLivenessBeyondDoubt(brief, staying);
      if (found.length > 0 || allHold) return found;
    }
    return this.#checkLiveness(baseScenario, within, staying);
  }

  /** Whether all liveness properties hold at the end of a brief trial, and none is likely to become false again. */
  #isLivenessBeyondDoubt(brief: FinishedTrial, staying: readonly string[]): boolean {
    // A span is a period in which the property held. It ends in null if the property still holds.
    return brief.laws!.eventually.every(({ law, spans }) => {
      const [since = Infinity, lostAt] = spans.at(-1) ?? [];
      const holdsAtEnd = lostAt === null;
      const wasDisturbedByFaults = spans.length > 1 && since > this.#firstFault;
      const mayRelapse = staying.includes(law) && wasDisturbedByFaults;
      return holdsAtEnd && !mayRelapse;
    });
  }

  /**
   * Runs the case past its deadline and checks the liveness properties.
   * @param staying the `eventuallyAlways` properties, which are watched for another `within`
   */
  async #checkLiveness(
    baseScenario: Scenario,
    within: number,
    staying: readonly string[],
  ): Promise<Finding[]> {
    const watchTime = staying.length === 0 ? within : 2 * within;
    let end = this.#faultsEnd + watchTime;
    let { trial, findings } = await this.#runAndCheck(await this.#scenarioUntil(baseScenario, end));
    // The trial should last `watchTime` after the faults have settled, but only a trial reveals when that is:
    // TCP may deliver delayed data long after the last fault. If it fell short by more than half of `within`, rerun it.
    // A longer trial may settle later still, so each rerun doubles the extra time.
    for (
      let extraTime = watchTime;
      findings.length === 0 && extraTime <= HELD_PATIENCE * watchTime;
      extraTime *= 2
    ) {
      const wasLongEnough = this.seen.settled! + watchTime <= end + within / 2;
      if (wasLongEnough) break;
      end = this.seen.settled! + extraTime;
      ({ trial, findings } = await this.#runAndCheck(await this.#scenarioUntil(baseScenario, end)));
    }
    if (findings.length > 0) return findings;
    // First report properties that missed their deadline. That check may run a further trial, which overwrites
    // `this.seen.stop`, so restore `seen` if it finds nothing.
    const { seen } = this;
    const settled = seen.settled!;
    const late = await this.#lateFindings(baseScenario, trial, settled, within);
    if (late.length > 0) return late;
    this.seen = seen;
    // Then report the `eventuallyAlways` properties that were false again at or after the deadline.
    const due = settled + within;
    return trial.laws!.eventually.flatMap(({ law, spans }): Finding[] => {
      const at = staying.includes(law) ? relapseOf(spans, due) : undefined;
      if (at === undefined) return [];
      const message = `eventuallyAlways ${JSON.stringify(law)} became false again at ${at} ${unitOf(baseScenario)}, but had to stay true from ${due}`;
      return [{ kind: "unstable", law, message, at, due, ...trial.laws!.lastLosses.get(law) }];
    });
  }

  /** Runs one trial, stores what it showed in `seen`, and checks everything but liveness. */
  async #runAndCheck(scenario: Scenario): Promise<{ trial: FinishedTrial; findings: Finding[] }> {
    const { compares, watchesStates, laws } = this.#depth;
    const watchLevel = watchesStates === true ? "states" : "laws";
    const watches = laws === "given" ? undefined : watchLevel;
    // `backend` runs the comparison trial. For a model it is TypeScript, and runs first because it reports an index out
    // of range, on which WebAssembly could fail in any way. A program is the same on both backends, so it runs twice.
    const backend = scenario.protocol.program === undefined ? "ts" : "wasm";
    const comparisonTrial =
      compares === true ? await this.#run(scenario, backend, { watches }) : undefined;
    const trial = await this.#run(scenario, "wasm", { watches });
    const {
      changes = [],
      eventually = [],
      sometimes = [],
      end = trial.rounds * roundLength(scenario.clock),
    } = trial.laws ?? {};
    this.seen = {
      ...this.seen,
      ...mergeNotes([trial.output]),
      changes,
      eventually: eventually.map(({ law }) => law),
      sometimes,
      simulated: end,
      messages: sum(trial.series.sent) + sum(trial.series.requests),
      settled: Math.max(this.#faultsEnd, trial.output?.heldUntilMs ?? 0),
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
    const difference =
      comparisonTrial && (await this.#difference(scenario, trial, comparisonTrial));
    if (difference !== undefined) return { trial, findings: [plainFinding("differs", difference)] };
    // A watched trial throws as soon as a node dies. An unwatched one only records the crash.
    const [crash] = trial.output?.crashes ?? [];
    if (crash !== undefined) throw deathOf(crash);
    const counts = brokenCounts(scenario, trial);
    return { trial, findings: counts === undefined ? [] : [plainFinding("counts", counts)] };
  }

  /** Describes how the result depends on the backend, the workers or the fast path; undefined if it does not. */
  async #difference(
    scenario: Scenario,
    { digest }: FinishedTrial,
    comparisonTrial: FinishedTrial,
  ): Promise<string | undefined> {
    const { program, bitRounds } = scenario.protocol;
    if (comparisonTrial.digest !== digest)
      return program === undefined
        ? "WebAssembly and TypeScript differ"
        : "the same seed gives different messages";
    if (program !== undefined) return undefined;
    const workers = this.#station.pool.threads;
    if (workers > 1 && (await this.#run(scenario, "wasm", { workers })).digest !== digest)
      return "one worker and two workers give different results";
    if (bitRounds === undefined) return undefined;
    const fast = await this.#run(scenario, "wasm", { workers, observe: false });
    return fast.digest === digest ? undefined : FALSE_BIT_ROUNDS;
  }

  /**
   * Finds the liveness properties that are false at the common deadline `due`, and stay false until their own deadline
   * `at`. That is later than `due` if a property held after the faults had settled: `within` then counts from its loss.
   */
  async #lateFindings(
    baseScenario: Scenario,
    initialTrial: FinishedTrial,
    settled: number,
    within: number,
  ): Promise<Finding[]> {
    const { end } = initialTrial.laws!;
    // A "gap" is a period in which a property is false.
    const gapIn = ({ laws }: FinishedTrial, law: string, time: number) =>
      gapAt(laws!.eventually.find((each) => each.law === law)?.spans ?? [], time, settled);
    // Trials end on a round boundary, which may be after the deadline.
    const due = Math.min(end, settled + within);
    // 1. Find the properties that are false at `due`, and the own deadline of each.
    const falseAtDeadline = this.seen.eventually.flatMap((law) => {
      const gap = gapIn(initialTrial, law, due);
      if (gap === undefined) return [];
      // The end of a fault shows only at the end of the next step.
      const isFalseSinceFault = gap.from <= settled + STEP_ROUNDS * roundLength(baseScenario.clock);
      return [{ law, at: (isFalseSinceFault ? settled : gap.from) + within }];
    });
    if (falseAtDeadline.length === 0) return [];
    // 2. Keep those that are still false at their own deadline. A finding reports the node states at the end of its
    // trial, so `trial` must end at the last of these deadlines, and is a rerun if the initial one does not.
    const lastDeadline = Math.max(...falseAtDeadline.map(({ at }) => at));
    const watches = "laws";
    const endsAtDeadline =
      lastDeadline <= end && end < lastDeadline + roundLength(baseScenario.clock);
    const trial = endsAtDeadline
      ? initialTrial
      : await this.#run(await this.#scenarioUntil(baseScenario, lastDeadline), "wasm", {
          watches,
        });
    const late = falseAtDeadline.filter(
      ({ law, at }) => (gapIn(trial, law, due)?.until ?? Infinity) > at,
    );
    // 3. To tell slow from stuck, wait several times as long, from when the last deadline began to count.
    const isWaiting = late.length > 0 && this.#depth.laws === "waiting";
    const longer = isWaiting
      ? await this.#runLonger(baseScenario, lastDeadline - within, within)
      : undefined;
    const longest = longer ?? trial;
    return late.map(({ law, at }): Finding => {
      const until = isWaiting ? (gapIn(longest, law, due)?.until ?? null) : null;
      const waitedUntil = until ?? longest.laws!.end;
      const phrase = until === null ? `is still false at` : "only becomes true at";
      const message = `eventually ${JSON.stringify(law)} ${phrase} ${waitedUntil} ${unitOf(baseScenario)}, but was due at ${at}`;
      const kind = until === null ? "stuck" : "slow";
      const assertion = trial.laws!.assertions?.get(law);
      return {
        kind,
        law,
        message,
        at,
        waitedUntil,
        views: trial.laws!.views,
        ...(assertion && { assertion }),
      };
    });
  }

  /** Reruns the case for much longer. Returns undefined if no such trial completes; another case will show why. */
  async #runLonger(
    baseScenario: Scenario,
    from: number,
    within: number,
  ): Promise<FinishedTrial | undefined> {
    for (const patience of PATIENCE) {
      try {
        const stop = stopAt(baseScenario, from + patience * within);
        return await this.#run(await scenarioOf({ ...this.#settings, stop }), "wasm", {
          watches: "laws",
        });
      } catch (error) {
        if (!(error instanceof InputError || error instanceof BrokenLaw)) throw error;
      }
    }
    return undefined;
  }

  /** The scenario with a trial that lasts until `end`. Also records that length in `seen.stop`. */
  #scenarioUntil(baseScenario: Scenario, end: number): Promise<Scenario> {
    const stop = stopAt(baseScenario, end);
    this.seen = { ...this.seen, stop };
    return scenarioOf({ ...this.#settings, stop });
  }

  #run(
    scenario: Scenario,
    backend: BackendName,
    options: ExecutorOptions = {},
  ): Promise<FinishedTrial> {
    const protocol = backend === "ts" ? withIndexChecks(scenario.protocol) : scenario.protocol;
    const { pool, last } = this.#station;
    // The TypeScript backend gets fresh memory, so the comparison also detects state left over from earlier cases.
    const reuses = backend === "wasm" && this.#depth.laws !== "given";
    const executorOptions = { observe: true, after: reuses ? last : undefined, ...options };
    const executor = new TrialExecutor({ ...scenario, protocol }, pool, executorOptions);
    if (reuses) this.#station.last = executor;
    const runTrial: TrialExecutor["runTrial"] = (name, seed, watch) =>
      executor.runTrial(name, seed, (round, coverage, isChecking) => {
        this.reached = Math.round(round * roundLength(scenario.clock));
        watch(round, coverage, isChecking);
      });
    const programLimitMs = protocol.program && ROUND_CALLS * 1000 * callSeconds();
    const usesHurriedLimit = this.#depth.isHurried === true && this.#depth.until !== undefined;
    const roundLimitMs = usesHurriedLimit
      ? Math.min(HURRIED_MS, programLimitMs ?? Infinity)
      : programLimitMs;
    return runWithWatchdog({ runTrial }, backend, scenario.seed, roundLimitMs);
  }
}

function stopAt(scenario: Scenario, end: number): PlainSettings["stop"] {
  const rounds = Math.max(1, Math.ceil(end / roundLength(scenario.clock)));
  const { workload, eventually = [] } = scenario.protocol.program?.declared ?? {};
  // A workload ends the trial itself, once it has a verdict.
  if (workload !== undefined) return eventually.length > 0 ? { minRounds: rounds } : {};
  return { minRounds: rounds, maxRounds: rounds };
}

/** The time at which the last fault starts or ends, including faults from the user's settings. */
export function lastFault(scenario: Scenario): number {
  const { outages = [], partitions = [] } = scenario.network.environment ?? {};
  const times = [...outages, ...partitions].map(lastSpan).map(({ from, until }) => until ?? from);
  return Math.max(0, ...times.map((time) => onAxis(time, scenario.clock)));
}
