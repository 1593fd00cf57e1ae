/**
 * Runs a hunt: checks the properties of a model, protocol, program or TypeScript node under random faults. Prints
 * nothing. The "kept" cases (`options.first`, such as failures saved by earlier hunts) run first, then random cases.
 */
import type { Protocol } from "../../protocols/protocol.js";
import type { HuntResult, KeptOutcome } from "../../records/hunt/record.js";
import { LimitReached } from "../../shared/errors.js";
import { memoryOfNodes } from "../programs/instances.js";
import { openProtocol } from "../run/suite.js";
import { trialsAtOnce } from "../run/threads.js";
import { CHAIN_LENGTH, isContinued, isWeighted, randomCase, withWeightedKinds } from "./cases.js";
import { checkWithinLimits, type Depth, type Outcome } from "./examine.js";
import { Failures, FULL } from "./failures.js";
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
/** Every 25th case also runs on the other backend. This is deliberately not a multiple of the chain length. */
const COMPARED_EVERY = 25;
/** Every fifth case runs until the deadline, even if its properties hold early. */
const FULL_LENGTH_EVERY = 5;
/** Later failures are mostly effects of the first ones. */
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
  const space = await spaceOf(protocol, options);
  const bytes = memoryOfNodes(protocol.program, Math.max(...space.sizes));
  const lanes = options.examiner ?? new Lanes(options.workers ?? trialsAtOnce({ bytes }));
  try {
    return await new Hunt(subject, protocol.id, space, options, lanes).run(remote ?? lanes);
  } finally {
    await lanes.close();
  }
}

// oxlint-disable-next-line no-restricted-properties -- It says how long the hunt took, and has no effect on a case.
const realMs = (): number => performance.now();

/** Most cases get only the cheap checks. */
function depthOf(index: number): Depth {
  return {
    laws: "all",
    isBrief: index % FULL_LENGTH_EVERY !== 0,
    compares: index % COMPARED_EVERY === 1,
    watchesStates: isContinued(index),
  };
}

class Hunt {
  readonly #subject: string;
  readonly #protocol: string;
  readonly #space: Space;
  readonly #options: HuntOptions;
  /** Runs the kept cases and the shrinking. Random cases use the examiner passed to `run`, which may be remote. */
  readonly #localExaminer: Examiner;
  readonly #tally: Tally;
  readonly #failures: Failures;
  /** Looks into liveness properties that became false again in cases that passed. */
  readonly #relapses: Relapses;
  readonly #kept: KeptOutcome[] = [];
  #hasWarned = false;
  readonly #start = realMs();
  readonly #elapsedMs = (): number => Math.round(realMs() - this.#start);
  readonly #searchEnd = new AbortController();
  readonly #shrinkEnd = new AbortController();

  constructor(
    subject: string,
    protocol: string,
    space: Space,
    options: HuntOptions,
    lanes: Examiner,
  ) {
    this.#subject = subject;
    this.#protocol = protocol;
    this.#space = space;
    this.#options = options;
    this.#localExaminer = lanes;
    this.#tally = new Tally(space);
    const signal = this.#orInterrupt(this.#shrinkEnd);
    const { onEvent } = options;
    const setup = {
      subject,
      protocol,
      space,
      examiner: lanes,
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
      kept: this.#kept,
      laws: this.#tally.laws,
      tried: this.#tally.tried,
      ended: signal?.aborted === true ? "interrupt" : reason,
      elapsedMs: this.#elapsedMs(),
    };
  }

  /** @throws LimitReached, unless there is already a failure to report */
  async #runAll(examiner: Examiner): Promise<HuntResult["ended"]> {
    try {
      await this.#runKept();
      if (this.#options.failFast === true && this.#failures.all.length > 0) return "failure";
      return await this.#inBudget(() => this.#search(examiner));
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
  #count({ case: testCase, outcome }: Examined, isKept: boolean): void {
    checkWithinLimits(outcome);
    this.#tally.add(testCase, outcome, isKept);
    const message = outcome.clients?.warning;
    if (message === undefined || this.#hasWarned) return;
    this.#hasWarned = true;
    this.#options.onEvent?.({ kind: "warning", message });
  }

  async #runKept(): Promise<void> {
    const { first: keptCases = [], firstProtocols: keptProtocols = [], signal } = this.#options;
    const protocolAt = (index: number): string => keptProtocols[index] ?? this.#protocol;
    const kept = this.#kept;
    for await (const each of search({
      cases: keptCases.length,
      chainLength: 1,
      ahead: 2 * this.#localExaminer.width,
      caseAt: (index) => keptCases[index]!,
      examine: (testCase, index) =>
        this.#localExaminer.examine(
          { protocol: protocolAt(index), case: testCase, depth: FULL },
          index,
        ),
      signal,
    })) {
      const { refused, findings } = each.outcome;
      this.#count(each, true);
      if (refused !== undefined) {
        kept.push({ outcome: "refused", reason: refused });
        continue;
      }
      const protocol = protocolAt(each.index);
      const failing = findings.length > 0 ? each : await this.#withOtherSeeds(each, protocol);
      if (failing === undefined && protocol === this.#protocol)
        await this.#relapses.add(each.case, each.outcome);
      kept.push(
        failing === undefined
          ? { outcome: "passes" }
          : { outcome: "fails", failure: this.#failures.addKept(failing, protocol) },
      );
    }
  }

  /**
   * Reruns a kept case with other seeds, because a harmless edit shifts the random latencies and may hide the bug.
   * @returns the first case that fails
   */
  async #withOtherSeeds(
    { index, case: kept }: Examined,
    protocol: string,
  ): Promise<Examined | undefined> {
    const { otherSeeds = 0, signal } = this.#options;
    for await (const each of search({
      cases: otherSeeds,
      chainLength: 1,
      ahead: this.#localExaminer.width,
      caseAt: (attempt) => ({ ...kept, seed: (kept.seed + 1 + attempt) % 2 ** 32 }),
      examine: (testCase) =>
        this.#localExaminer.examine({ protocol, case: testCase, depth: { laws: "waiting" } }),
      signal,
    })) {
      this.#count(each, true);
      if (each.outcome.findings.length > 0) return { ...each, index };
    }
    return undefined;
  }

  async #inBudget<T>(work: () => Promise<T>): Promise<T> {
    const { cases, budgetMs = cases === undefined ? BUDGET_MS : undefined } = this.#options;
    if (budgetMs === undefined) return work();
    const timers = [
      setTimeout(() => this.#searchEnd.abort(), budgetMs),
      setTimeout(() => this.#shrinkEnd.abort(), budgetMs + SHRINK_MS),
    ];
    try {
      return await work();
    } finally {
      timers.forEach(clearTimeout);
    }
  }

  async #search(examiner: Examiner): Promise<HuntResult["ended"]> {
    const { seed, cases, budgetMs, failFast, faults, onEvent } = this.#options;
    const protocol = this.#protocol;
    const failures = this.#failures;
    const hasExplicitLimit = cases !== undefined || budgetMs !== undefined;
    // Case 0 has no faults. What its nodes leave unused decides the weights of the fault kinds in later cases.
    const firstOutcome = Promise.withResolvers<Outcome>();
    const spaceAt = async (index: number): Promise<Space> =>
      faults === undefined && isWeighted(index)
        ? withWeightedKinds(this.#space, (await firstOutcome.promise).untested)
        : this.#space;
    let done = 0;
    let casesAtLastNewFailure = 0;
    for await (const each of search({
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
    })) {
      this.#count(each, false);
      onEvent?.({ kind: "case", cases: ++done });
      if (failures.all.length === 0) await this.#relapses.add(each.case, each.outcome);
      for (const finding of each.outcome.findings) {
        const failuresBefore = failures.all.length;
        await failures.add(each, finding);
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

  #orInterrupt({ signal }: AbortController): AbortSignal {
    const interrupt = this.#options.signal;
    return interrupt === undefined ? signal : AbortSignal.any([signal, interrupt]);
  }
}
