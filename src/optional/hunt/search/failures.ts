/**
 * Collects the distinct failures of a hunt. A "finding" is what went wrong in one case. Findings with the same `keyOf`
 * (such as the same kind and property) are one "failure". A new failure is shrunk to a small case, which is then rerun
 * to confirm that it fails again (`repeats`).
 *
 * A liveness property (a "law") that misses its deadline is "late". Only a long trial shows whether it is "slow" (it
 * holds in the end) or "stuck". A `Depth` says how a case is checked:
 * - `laws: "all"` runs short trials, which report every late property as stuck;
 * - `laws: "waiting"` adds the long trial;
 * - `compares` runs the case twice, and requires the same final state;
 * - `until` ends the trial by that time, and `isBrief` ends it early if all properties hold soon after the last fault;
 * - `isHurried` gives up sooner on endless loops and on liveness properties.
 */
import { findProtocol } from "../../../protocols/registry.js";
import type { Case, Failure, Finding } from "../records/record.js";
import { unlessAborted } from "../../../shared/aborted.js";
import { BRIEF } from "./examine.js";
import type { Depth, Outcome } from "./examination.js";
import { settingsOf } from "./faults.js";
import type { Examiner } from "./lanes.js";
import type { HuntOptions } from "./options.js";
import { needsComparison, replayArguments } from "../../../runs/replay-command.js";
import type { Examined } from "./search.js";
import { keyOf, shrink, type Broken } from "./shrink.js";
import { stagesFor } from "./simpler.js";
import { isAllowed, type Space } from "./space.js";

/** The maximum number of candidates that shrinking tries. */
const TRIES_MAX = 500;
/** The same limit for a case that hangs. It is lower because each such try takes seconds. */
const HANG_TRIES_MAX = 30;
/** The maximum number of long trials spent on a slow property, looking for a case in which it is stuck. */
const LONG_TRIALS_MAX = 12;
/** How often shrinking may restart from a later case that is smaller than the best one so far. */
const RESTARTS_MAX = 3;
/** The most thorough checks, used for cases saved by earlier hunts and to confirm a shrunk failure. */
export const FULL: Depth = { laws: "waiting", compares: true };

/** What the parts of one hunt share. */
export interface HuntSetup {
  /** The model or file under test, as the user named it. */
  readonly subject: string;
  /** The id under which the subject is registered. */
  readonly protocol: string;
  /** The cluster sizes, faults and deadline (`within`) of the hunt. */
  readonly space: Space;
  /** Runs cases. */
  readonly examiner: Examiner;
  /** Ends the shrinking. */
  readonly signal: AbortSignal;
  readonly elapsedMs: () => number;
  readonly onEvent: HuntOptions["onEvent"];
}

/** A failure, without the record of where and how often the hunt met it. */
type Shrunk = Omit<Failure, "found" | "count">;

const isLate = ({ kind }: Finding): boolean => kind === "slow" || kind === "stuck";

export class Failures {
  readonly #setup: HuntSetup;
  /** The failures by their `keyOf`. */
  readonly #all = new Map<string, Failure>();
  /** The long trials spent so far, by property. */
  readonly #longTrials = new Map<string, number>();
  /** How often shrinking was restarted, by failure key. */
  readonly #restarts = new Map<string, number>();

  constructor(setup: HuntSetup) {
    this.#setup = setup;
  }

  get all(): Failure[] {
    return [...this.#all.values()];
  }

  /**
   * Records the findings of a "kept" case (one saved by an earlier hunt), which ran at full depth and is not shrunk.
   * @returns the index in `all` of its first failure
   */
  addKept({ index, case: testCase, outcome }: Examined, protocol: string): number {
    const found = {
      case: testCase,
      number: index + 1,
      isKept: true,
      elapsedMs: this.#setup.elapsedMs(),
    };
    for (const finding of outcome.findings) {
      const key = keyOf(finding);
      if (this.#countIfKnown(key)) continue;
      this.#setup.onEvent?.({ kind: "found", finding, number: found.number });
      const facts = { found, count: 1, isSmallest: true, repeats: true };
      this.#all.set(key, {
        ...this.#describe({ case: testCase, finding }, outcome, protocol),
        ...facts,
      });
    }
    return [...this.#all.keys()].indexOf(keyOf(outcome.findings[0]!));
  }

  /** Records a finding of a random case, and shrinks it if it is new. */
  async add({ index, case: testCase, outcome }: Examined, finding: Finding): Promise<void> {
    const { onEvent, elapsedMs } = this.#setup;
    const found = { case: testCase, number: index + 1, isKept: false, elapsedMs: elapsedMs() };

    // The first time that a property is late, announce it at once and try a shortcut: assume that it is stuck, so that
    // only the shrunk case needs a long trial.
    const isLateForFirstTime =
      isLate(finding) && !this.all.some((each) => isLate(each) && each.law === finding.law);
    if (isLateForFirstTime) {
      onEvent?.({ kind: "found", finding, number: found.number });
      const stuck = await this.#shrinkIfStuck({ case: testCase, finding });
      if (stuck !== undefined) return this.#addNew(stuck, found);
    }

    const classified = isLate(finding) ? await this.#slowOrStuck(testCase, finding) : finding;
    const broken = { case: testCase, finding: classified };
    const key = keyOf(classified);
    if (this.#countIfKnown(key)) return this.#shrinkAgain(key, broken, outcome);
    if (!isLateForFirstTime)
      onEvent?.({ kind: "found", finding: classified, number: found.number });
    this.#addNew(await this.#shrinkAndConfirm(broken, outcome), found);
  }

  #addNew(shrunk: Shrunk, found: Failure["found"]): void {
    const { onEvent } = this.#setup;
    const failure = { ...shrunk, found, count: 1 };
    this.#all.set(keyOf(failure), failure);
    onEvent?.({ kind: "shrunk", failure });
  }

  /**
   * Shrinks a late property with short trials, and uses one long trial to confirm that the result is stuck.
   * @param original a case and its finding
   * @returns undefined if it is not stuck
   */
  async #shrinkIfStuck(original: Broken): Promise<Shrunk | undefined> {
    const { case: testCase, isSmallest } = await this.#shrink(original, {
      laws: "all",
      isHurried: true,
    });
    const rerun = await this.#examine(testCase, FULL);
    const finding = rerun?.findings.find((each) => keyOf(each) === keyOf(original.finding));
    if (rerun === undefined || finding === undefined) return undefined;
    return { ...this.#describe({ case: testCase, finding }, rerun), isSmallest, repeats: true };
  }

  /** Counts another occurrence of a known failure. Returns false for a new one. */
  #countIfKnown(key: string): boolean {
    const known = this.#all.get(key);
    if (known !== undefined) this.#all.set(key, { ...known, count: known.count + 1 });
    return known !== undefined;
  }

  /**
   * Classifies a late property as slow or stuck with a long trial. These are expensive, so once a property is known to
   * be stuck, or was slow often enough, that verdict is reused.
   */
  async #slowOrStuck(testCase: Case, finding: Finding): Promise<Finding> {
    const { law } = finding;
    const longTrials = this.#longTrials.get(law) ?? 0;
    // The finding comes from a short trial, so its key says "stuck".
    const isKnownToBeStuck = this.#all.has(keyOf(finding));
    if (isKnownToBeStuck) return finding;
    if (longTrials === LONG_TRIALS_MAX) return { ...finding, kind: "slow" };
    this.#longTrials.set(law, longTrials + 1);
    const outcome = await this.#examine(testCase, { laws: "waiting" });
    // The long trial may instead fail in another way, or the time budget may run out.
    return outcome?.findings.find((each) => each.law === law) ?? outcome?.findings[0] ?? finding;
  }

  /** Shrinks another case of a known failure, and replaces the reported case if the result is smaller. */
  async #shrinkAgain(key: string, broken: Broken, outcome: Outcome): Promise<void> {
    const known = this.#all.get(key)!;
    const restarts = this.#restarts.get(key) ?? 0;
    const isSmallerThanKnown = ({ nodes, faults }: Case): boolean =>
      faults.length === known.case.faults.length
        ? nodes < known.case.nodes
        : faults.length < known.case.faults.length;
    // Shrinking may remove faults, so a case with fewer nodes is promising even if it has more faults.
    const mayShrinkSmaller =
      isSmallerThanKnown(broken.case) || broken.case.nodes < known.case.nodes;
    if (!mayShrinkSmaller || restarts === RESTARTS_MAX || known.found.isKept) return;
    this.#restarts.set(key, restarts + 1);
    const reshrunk = await this.#shrinkAndConfirm(broken, outcome);
    if (!reshrunk.repeats || !reshrunk.isSmallest || !isSmallerThanKnown(reshrunk.case)) return;
    const failure = { ...reshrunk, found: known.found, count: known.count };
    this.#all.set(key, failure);
    this.#setup.onEvent?.({ kind: "shrunk", failure, replaces: known.case });
  }

  /**
   * Reports the first of the `#candidates` that fails in the same way when it is rerun at full depth.
   *
   * If no rerun can tell, because time runs out or one of hearsay's limits ends the rerun, the failure counts as
   * repeating. `repeats: false` would blame the nodes for depending on something outside the simulation.
   */
  async #shrinkAndConfirm(original: Broken, outcome: Outcome): Promise<Shrunk> {
    const key = keyOf(original.finding);
    // The case to report if no rerun can tell: the latest candidate with the original kind of finding.
    let fallback = original;
    const assumeRepeating = (): Shrunk => ({
      ...this.#describe(fallback, outcome),
      isSmallest: false,
      repeats: true,
    });
    for await (const candidate of this.#candidates(original)) {
      // The kind can differ, because a slow property looks stuck in a short trial.
      if (candidate.finding.kind === original.finding.kind) fallback = candidate;
      const rerun = await this.#examine(candidate.case, FULL);
      if (rerun === undefined || rerun.limit !== undefined) return assumeRepeating();
      const sameFinding = rerun.findings.find((each) => keyOf(each) === key);
      if (sameFinding === undefined) continue;
      const confirmed = { case: candidate.case, finding: sameFinding };
      return {
        ...this.#describe(confirmed, rerun),
        isSmallest: candidate.isSmallest,
        repeats: true,
      };
    }
    const isOutOfTime = this.#setup.signal.aborted;
    if (isOutOfTime) return assumeRepeating();
    // Not even the original case failed again.
    return { ...this.#describe(original, outcome), isSmallest: false, repeats: false };
  }

  /** Yields the cases that could be reported for a failure. Each is computed only if the previous one is rejected. */
  async *#candidates(original: Broken): AsyncGenerator<Broken & { readonly isSmallest: boolean }> {
    yield await this.#shrink(original, this.#cheapestDepth(original.finding));
    // Short trials cannot tell slow from stuck, so a late property may need to be shrunk again with long ones.
    if (isLate(original.finding)) yield await this.#shrink(original, { laws: "waiting" });
    yield { ...original, isSmallest: false };
  }

  /** The cheapest checks that still show this finding. */
  #cheapestDepth(finding: Finding): Depth {
    const { kind, at: failedAt } = finding;
    // "unstable" means that a liveness property became false again. A crash loop too shows only after the deadline.
    const isLivenessFailure = isLate(finding) || kind === "unstable" || finding.isLoop === true;
    if (!isLivenessFailure && failedAt !== undefined) {
      // The trial can end soon after the failure: after the fraction BRIEF of the deadline.
      const until = failedAt + BRIEF * this.#setup.space.within;
      return { laws: "all", until, isHurried: kind === "hangs" };
    }
    // These two kinds may show only if the case runs twice and the results are compared.
    const compares = kind === "differs" || kind === "error";
    return { laws: "all", compares, isBrief: isLate(finding) };
  }

  /** Finds the simplest case that has the same failure at this depth. */
  async #shrink(original: Broken, depth: Depth): ReturnType<typeof shrink> {
    const { space, examiner, signal } = this.#setup;
    const { finding } = original;
    const looksStuckAtThisDepth = isLate(finding) && depth.laws === "all";
    const key = keyOf(looksStuckAtThisDepth ? { ...finding, kind: "stuck" } : finding);
    const test = async (testCase: Case): Promise<Finding | undefined> =>
      (await this.#examine(testCase, depth))?.findings.find((each) => keyOf(each) === key);
    const failsWithoutFaults = async (nodes: number): Promise<boolean> =>
      (await test({ ...original.case, nodes, faults: [] })) !== undefined;
    // Shrinking may go below the hunt's smallest cluster size. But if two nodes fail even without faults, and that size
    // does not, then such clusters are too small to work at all. That is a different failure, so they are ruled out.
    const smallestSize = Math.min(...space.sizes);
    const areTwoNodesTooFew =
      smallestSize > 2 &&
      space.allowsSize(2) &&
      (await failsWithoutFaults(2)) &&
      !(await failsWithoutFaults(smallestSize));
    return shrink(original, {
      stages: stagesFor(findProtocol(this.#setup.protocol)!),
      isAllowed: (testCase) =>
        isAllowed(space, testCase) && !(areTwoNodesTooFew && testCase.nodes < smallestSize),
      test,
      width: examiner.width,
      triesMax: finding.kind === "hangs" ? HANG_TRIES_MAX : TRIES_MAX,
      isOver: () => signal.aborted,
    });
  }

  /** Returns undefined once the time budget has run out. */
  #examine(testCase: Case, depth: Depth): Promise<Outcome | undefined> {
    const { examiner, protocol, signal } = this.#setup;
    if (signal.aborted) return Promise.resolve(undefined);
    return unlessAborted(examiner.examine({ protocol, case: testCase, depth }), signal);
  }

  /** Adds to a finding what a report needs: its case, its settings, and the arguments that replay it. */
  #describe(
    { case: testCase, finding }: Broken,
    { stop }: Outcome,
    protocol = this.#setup.protocol,
  ) {
    const { subject } = this.#setup;
    const settings = { ...settingsOf(testCase), protocol, stop };
    const { excludedFaults } = this.#setup.space.laws;
    // The report points out the faults that the subject does not claim to survive.
    const excluded = [...new Set(testCase.faults.map(({ kind }) => kind))].filter((kind) =>
      excludedFaults.includes(kind),
    );
    return {
      ...finding,
      ...(excluded.length > 0 && { excluded }),
      case: testCase,
      settings,
      repeat: replayArguments(
        subject,
        { ...settingsOf(testCase), protocol },
        needsComparison(finding, protocol),
      ),
    };
  }
}
