/**
 * Runs a hunt: checks the properties of a "subject" (a model, protocol, program or TypeScript node) under random
 * faults. It prints nothing. A "case" is a cluster size, a seed and a fault schedule. The "kept" cases, such as
 * failures saved by earlier hunts, run first. Random cases follow, and each new failure is shrunk to a small case.
 *
 * An `Examiner` runs cases, `width` of them at once. `search` feeds it cases, and yields their outcomes in order.
 */
import type { Protocol } from "../../../protocols/protocol.js";
import type { HuntResult, KeptOutcome } from "../records/record.js";
import { LimitReached } from "../../../shared/errors.js";
import { memoryOfNodes } from "../../own-code/programs/instances.js";
import { openProtocol } from "../../../runs/suite.js";
import { trialsAtOnce } from "../../../runs/threads.js";
import { CHAIN_LENGTH, isContinued, isWeighted, randomCase, withWeightedKinds } from "./cases.js";
import { checkWithinLimits } from "./examine.js";
import type { Depth, Outcome } from "./examination.js";
import { Failures, FULL } from "./failures.js";
import { caseToRun } from "./kept-restarts.js";
import { Lanes, type Examiner } from "./lanes.js";
import type { HuntOptions } from "./options.js";
import { Relapses } from "./relapses.js";
import { search, type Examined } from "./search.js";
import { spaceOf, type Space } from "./space.js";
import { Tally } from "./tally.js";
import { watchSources } from "./vitest-watch.js";

const BUDGET_MS = 60_000;
/** A failure that is found late may still be shrunk for this long after the budget. */
const SHRINK_MS = 60_000;
/**
 * Without explicit limits, a hunt that has found a failure ends when its case count has doubled since the last new
 * failure, and has grown by at least this many.
 */
const MORE_CASES_MIN = 24;
/** Every 25th case runs twice, to compare the results. This is deliberately not a multiple of CHAIN_LENGTH. */
const COMPARED_EVERY = 25;
/** Every fifth case runs until the deadline, even if its properties hold early. */
const FULL_LENGTH_EVERY = 5;
/** The hunt ends at this many distinct failures. Later ones are mostly effects of the first. */
const FAILURES_MAX = 10;

/**
 * @param subject a built-in model, the folder of a protocol, a program or a node
 * @throws InputError
 */
export async function hunt(subject: string, options: HuntOptions): Promise<HuntResult> {
  const protocol = await openProtocol(subject);
  await watchSources(protocol);
  return huntIn(subject, protocol, options);
}

/**
 * Like `hunt`, for a subject that is already open.
 * @param remote runs the random cases; the caller closes it
 */
export async function huntIn(
  subject: string,
  protocol: Protocol,
  options: HuntOptions,
  remote?: Examiner,
): Promise<HuntResult> {
  // The "space" is what random cases choose from: cluster sizes, fault kinds and time scale.
  const space = await spaceOf(protocol, options);
  const bytes = memoryOfNodes(protocol.program, Math.max(...space.sizes));
  const local = options.examiner ?? new Lanes(options.workers ?? trialsAtOnce({ bytes }));
  const first = options.first?.map((each) =>
    options.isFirstFromFile === true ? caseToRun(each, protocol.program) : each,
  );
  await using cleanUp = new AsyncDisposableStack();
  cleanUp.defer(() => local.close());
  return await new Hunt(subject, protocol.id, space, { ...options, first }, local).run(
    remote ?? local,
  );
}

// oxlint-disable-next-line no-restricted-properties, no-restricted-globals -- It says how long the hunt took, and has no effect on a case.
const realMs = (): number => performance.now();

/** How a random case is checked. Most get only the cheap checks. */
function depthOf(index: number): Depth {
  return {
    laws: "all",
    isBrief: index % FULL_LENGTH_EVERY !== 0,
    compares: index % COMPARED_EVERY === 1,
    // The next case may aim its faults at the state changes of this one.
    watchesStates: isContinued(index),
  };
}

class Hunt {
  readonly #subject: string;
  /** The id under which the subject is registered. */
  readonly #protocol: string;
  readonly #space: Space;
  readonly #options: HuntOptions;
  /** Runs the kept cases and the shrinking. Random cases use the examiner passed to `run`, which may be remote. */
  readonly #localExaminer: Examiner;
  /** Counts the cases, and what they exercised. */
  readonly #tally: Tally;
  readonly #failures: Failures;
  /** Looks into liveness properties that became false again in cases that passed. */
  readonly #relapses: Relapses;
  readonly #keptOutcomes: KeptOutcome[] = [];
  #hasWarned = false;
  readonly #start = realMs();
  readonly #elapsedMs = (): number => Math.round(realMs() - this.#start);
  /** Aborted when the time for random cases is over, and when the time for shrinking is over. */
  readonly #searchEnd = new AbortController();
  readonly #shrinkEnd = new AbortController();

  constructor(
    subject: string,
    protocol: string,
    space: Space,
    options: HuntOptions,
    localExaminer: Examiner,
  ) {
    this.#subject = subject;
    this.#protocol = protocol;
    this.#space = space;
    this.#options = options;
    this.#localExaminer = localExaminer;
    this.#tally = new Tally(space);
    const signal = this.#orInterrupt(this.#shrinkEnd);
    const { onEvent } = options;
    const setup = {
      subject,
      protocol,
      space,
      examiner: localExaminer,
      signal,
      onEvent,
      elapsedMs: this.#elapsedMs,
    };
    this.#failures = new Failures(setup);
    this.#relapses = new Relapses(setup);
  }

  async run(examiner: Examiner): Promise<HuntResult> {
    const { seed, cases, signal } = this.#options;
    const reason = await this.#runAll(examiner);
    const failures = this.#failures.all;
    const hasFailed = failures.length > 0;
    const hasRandomCases = cases !== 0;
    // A doubt is a reason why a hunt without failures still cannot pass.
    const doubts = hasFailed
      ? []
      : [...this.#tally.doubts(hasRandomCases), ...this.#relapses.doubts];
    const verdictWithoutFailures = doubts.length > 0 ? "undecided" : "passed";
    return {
      subject: this.#subject,
      seed,
      verdict: hasFailed ? "failed" : verdictWithoutFailures,
      failures,
      doubts,
      kept: this.#keptOutcomes,
      laws: this.#tally.laws,
      tried: this.#tally.tried,
      ended: signal?.aborted === true ? "interrupt" : reason,
      elapsedMs: this.#elapsedMs(),
    };
  }

  /**
   * @returns why the hunt ended
   * @throws LimitReached if a case exceeds one of hearsay's own limits, unless there is already a failure to report
   */
  async #runAll(examiner: Examiner): Promise<HuntResult["ended"]> {
    try {
      await this.#runKept();
      if (this.#options.failFast === true && this.#failures.all.length > 0) return "failure";
      return await this.#inBudget(() => this.#runRandom(examiner));
    } catch (error) {
      if (!(error instanceof LimitReached) || this.#failures.all.length === 0) throw error;
      this.#options.onEvent?.({ kind: "warning", message: error.message });
      return "failure";
    }
  }

  /**
   * Adds a case to the tally, and reports the first warning from a workload's clients.
   * @throws LimitReached
   */
  #count({ case: testCase, outcome }: Examined, { isKept }: { isKept: boolean }): void {
    checkWithinLimits(outcome);
    this.#tally.add(testCase, outcome, isKept);
    const message = outcome.clients?.warning;
    if (message === undefined || this.#hasWarned) return;
    this.#hasWarned = true;
    this.#options.onEvent?.({ kind: "warning", message });
  }

  async #runKept(): Promise<void> {
    const { first: keptCases = [], firstProtocols: keptProtocols = [], signal } = this.#options;
    // Each pair of subject and client workload has its own id. A case saved with a workload runs under that id.
    const protocolAt = (index: number): string => keptProtocols[index] ?? this.#protocol;
    const examinedCases = search({
      cases: keptCases.length,
      // The cases do not build on each other, and `ahead` of them may be in progress at once.
      chainLength: 1,
      ahead: 2 * this.#localExaminer.width,
      caseAt: (index) => keptCases[index]!,
      // FULL is the most thorough depth: it checks all properties, and runs the case twice to compare the results.
      examine: (testCase, index) =>
        this.#localExaminer.examine(
          { protocol: protocolAt(index), case: testCase, depth: FULL },
          index,
        ),
      signal,
    });
    for await (const examined of examinedCases) {
      this.#count(examined, { isKept: true });
      this.#keptOutcomes.push(await this.#judgeKept(examined, protocolAt(examined.index)));
    }
  }

  /** A kept case passes only if it also passes with other seeds. If it fails, its failures are recorded. */
  async #judgeKept(examined: Examined, protocol: string): Promise<KeptOutcome> {
    const { refused, findings } = examined.outcome;
    if (refused !== undefined) return { outcome: "refused", reason: refused };
    const failing =
      findings.length > 0 ? examined : await this.#failureWithOtherSeed(examined, protocol);
    if (failing !== undefined)
      return { outcome: "fails", failure: this.#failures.addKept(failing, protocol) };
    // #relapses reruns cases under the hunt's own id, so it cannot take one that has another workload.
    if (protocol === this.#protocol) await this.#relapses.add(examined.case, examined.outcome);
    return { outcome: "passes" };
  }

  /**
   * Reruns a kept case with other seeds, because a harmless edit shifts the random latencies and may hide the bug.
   * @returns the first case that fails
   */
  async #failureWithOtherSeed(
    { index, case: kept }: Examined,
    protocol: string,
  ): Promise<Examined | undefined> {
    const { otherSeeds = 0, signal } = this.#options;
    const examinedCases = search({
      cases: otherSeeds,
      chainLength: 1,
      ahead: this.#localExaminer.width,
      caseAt: (attempt) => ({ ...kept, seed: (kept.seed + 1 + attempt) % 2 ** 32 }),
      // "waiting" checks all properties. If one misses its deadline, a longer trial shows whether it is stuck or slow.
      examine: (testCase) =>
        this.#localExaminer.examine({ protocol, case: testCase, depth: { laws: "waiting" } }),
      signal,
    });
    for await (const examined of examinedCases) {
      this.#count(examined, { isKept: true });
      if (examined.outcome.findings.length > 0) return { ...examined, index };
    }
    return undefined;
  }

  /** Runs `work` under the time budget. A hunt that is given a number of cases has no budget by default. */
  async #inBudget<T>(work: () => Promise<T>): Promise<T> {
    const { cases, budgetMs = cases === undefined ? BUDGET_MS : undefined } = this.#options;
    if (budgetMs === undefined) return work();
    const timers = [
      setTimeout(() => this.#searchEnd.abort(), budgetMs),
      setTimeout(() => this.#shrinkEnd.abort(), budgetMs + SHRINK_MS),
    ];
    using cleanUp = new DisposableStack();
    cleanUp.defer(() => timers.forEach(clearTimeout));
    return await work();
  }

  /** Runs random cases and collects their failures. Returns why it stopped. */
  async #runRandom(examiner: Examiner): Promise<HuntResult["ended"]> {
    const { cases, budgetMs, failFast, onEvent } = this.#options;
    const failures = this.#failures;
    const hasExplicitLimit = cases !== undefined || budgetMs !== undefined;
    let done = 0;
    let casesAtLastNewFailure = 0;
    for await (const examined of this.#examineRandomCases(examiner)) {
      this.#count(examined, { isKept: false });
      onEvent?.({ kind: "case", cases: ++done });
      if (failures.all.length === 0) await this.#relapses.add(examined.case, examined.outcome);
      for (const finding of examined.outcome.findings) {
        const failuresBefore = failures.all.length;
        await failures.add(examined, finding);
        if (failures.all.length > failuresBefore) casesAtLastNewFailure = done;
        // Each further case that hangs would take many seconds.
        if (failFast === true || finding.kind === "hangs" || failures.all.length >= FAILURES_MAX)
          return "failure";
      }
      const hasSearchedEnough =
        done - casesAtLastNewFailure >= Math.max(MORE_CASES_MIN, casesAtLastNewFailure);
      const hasFoundFailure = casesAtLastNewFailure > 0;
      if (!hasExplicitLimit && hasFoundFailure && hasSearchedEnough) return "failure";
    }
    return done === cases ? "cases" : "budget";
  }

  /** Generates and examines the random cases. They come in chains, in which a case can build on the previous one. */
  #examineRandomCases(examiner: Examiner): AsyncGenerator<Examined> {
    const { seed, cases, faults: chosenFaults } = this.#options;
    const protocol = this.#protocol;
    // Case 0 has no faults. It shows whether the nodes use connections and files. Unless the user chose the fault
    // kinds, most later cases wait for its outcome, and then favour the kinds that can affect the nodes.
    const firstOutcome = Promise.withResolvers<Outcome>();
    const spaceAt = async (index: number): Promise<Space> => {
      if (chosenFaults !== undefined || !isWeighted(index)) return this.#space;
      const { untested } = await firstOutcome.promise;
      return withWeightedKinds(this.#space, untested);
    };
    return search({
      cases: cases ?? Infinity,
      chainLength: CHAIN_LENGTH,
      ahead: 3 * examiner.width,
      caseAt: async (index, earlier) => randomCase(await spaceAt(index), seed, index, earlier),
      examine: async (testCase, index) => {
        const outcome = await examiner.examine(
          { protocol, case: testCase, depth: depthOf(index) },
          index,
        );
        if (index === 0) firstOutcome.resolve(outcome);
        return outcome;
      },
      signal: this.#orInterrupt(this.#searchEnd),
    });
  }

  /** A signal that aborts with the controller, or when the user interrupts the hunt. */
  #orInterrupt({ signal }: AbortController): AbortSignal {
    const interrupt = this.#options.signal;
    return interrupt === undefined ? signal : AbortSignal.any([signal, interrupt]);
  }
}
