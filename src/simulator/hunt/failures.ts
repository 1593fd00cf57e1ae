/**
 * Collects the distinct failures of a hunt: classifies them as slow or stuck, shrinks them, and checks that they
 * reproduce.
 *
 * A liveness property (a "law") that misses its deadline is "late". Only a long trial shows whether it is "slow" (it
 * holds in the end) or "stuck"; a short trial reports every late property as stuck.
 */
import { findProtocol } from "../../protocols/registry.js";
import type { Case, Failure, Finding } from "../../records/hunt/record.js";
import { unlessAborted } from "../../shared/aborted.js";
import { BRIEF, type Depth, type Outcome } from "./examine.js";
import { settingsOf } from "./faults.js";
import type { Examiner } from "./lanes.js";
import type { HuntOptions } from "./options.js";
import { needsComparison, replayArguments } from "./repeat.js";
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
  readonly protocol: string;
  readonly space: Space;
  readonly examiner: Examiner;
  /** Ends the shrinking. */
  readonly signal: AbortSignal;
  readonly elapsedMs: () => number;
  readonly onEvent: HuntOptions["onEvent"];
}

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
   * Records the findings of a "kept" case (one saved by an earlier hunt), which ran at full depth.
   * @returns the index of its first failure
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
  async add({ index, case: testCase, outcome }: Examined, original: Finding): Promise<void> {
    const { onEvent, elapsedMs } = this.#setup;
    const found = { case: testCase, number: index + 1, isKept: false, elapsedMs: elapsedMs() };
    // The first time that a property is late, announce it at once and try a shortcut: assume that it is stuck, so that
    // only the shrunk case needs a long trial.
    const isNewLate =
      isLate(original) && !this.all.some((each) => isLate(each) && each.law === original.law);
    if (isNewLate) onEvent?.({ kind: "found", finding: original, number: found.number });
    let shrunk = isNewLate
      ? await this.#shrinkIfStuck({ case: testCase, finding: original })
      : undefined;
    // The general way, also taken if the shortcut failed: classify the finding, then count it if known, or shrink it.
    if (shrunk === undefined) {
      const finding = isLate(original) ? await this.#slowOrStuck(testCase, original) : original;
      const key = keyOf(finding);
      if (this.#countIfKnown(key))
        return this.#shrinkAgain(key, { case: testCase, finding }, outcome);
      if (!isNewLate) onEvent?.({ kind: "found", finding, number: found.number });
      shrunk = await this.#shrinkAndConfirm({ case: testCase, finding }, outcome);
    }
    const failure = { ...shrunk, found, count: 1 };
    this.#all.set(keyOf(failure), failure);
    onEvent?.({ kind: "shrunk", failure });
  }

  /**
   * Shrinks a late property with short trials, and uses one long trial to confirm that the result is stuck.
   * @returns undefined if it is not
   */
  async #shrinkIfStuck(original: Broken): Promise<Shrunk | undefined> {
    const { case: testCase, isSmallest } = await this.#shrink(original, {
      laws: "all",
      isHurried: true,
    });
    const rerun = await this.#examine(testCase, FULL);
    const finding = rerun?.findings.find((each) => keyOf(each) === keyOf(original.finding));
    return (
      finding && {
        ...this.#describe({ case: testCase, finding }, rerun!),
        isSmallest,
        repeats: true,
      }
    );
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
    // A short trial calls every late property stuck, so this looks for a failure in which it was confirmed as stuck.
    const isVerdictKnown = this.#all.has(keyOf(finding));
    if (isVerdictKnown) return finding;
    if (longTrials === LONG_TRIALS_MAX) return { ...finding, kind: "slow" };
    this.#longTrials.set(law, longTrials + 1);
    const outcome = await this.#examine(testCase, { laws: "waiting" });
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

  /** Shrinks with cheap trials first, and falls back to expensive ones if the result fails differently at full depth. */
  async #shrinkAndConfirm(original: Broken, outcome: Outcome): Promise<Shrunk> {
    const { finding } = original;
    const key = keyOf(finding);
    const compares = finding.kind === "differs" || finding.kind === "error";
    const isHurried = finding.kind === "hangs";
    const isLivenessFailure = isLate(finding) || finding.kind === "unstable";
    // The depth of the cheap trials. For any other failure with a known time (`at`), they can end soon after it.
    const cheap: Depth =
      isLivenessFailure || finding.at === undefined
        ? { laws: "all", compares, isBrief: isLate(finding) }
        : { laws: "all", until: finding.at + BRIEF * this.#setup.space.within, isHurried };
    const { signal } = this.#setup;
    const unshrunk = { ...original, isSmallest: false };
    // Cheap trials cannot tell slow from stuck, so a late property may need to be shrunk again with long ones.
    const depths: Depth[] = isLate(finding) ? [cheap, { laws: "waiting" }] : [cheap];
    // Each attempt produces a case: the original shrunk at one of the depths or, as a last resort, unshrunk. The first
    // case that fails in the same way in a full trial is reported, and the remaining attempts never run.
    const attempts = [
      ...depths.map((depth) => () => this.#shrink(original, depth)),
      () => Promise.resolve(unshrunk),
    ];
    // The case to report if time runs out, or one of hearsay's limits ends the full trial. It then counts as repeating,
    // because `repeats: false` would blame the nodes for depending on something outside the simulation.
    let lastOfSameKind = unshrunk;
    for (const attempt of attempts) {
      const simplest = await attempt();
      // The kind can differ, because a slow property looks stuck in a cheap trial.
      if (simplest.finding.kind === finding.kind) lastOfSameKind = simplest;
      const rerun = await this.#examine(simplest.case, FULL);
      const isInconclusive = rerun === undefined || rerun.limit !== undefined;
      if (isInconclusive)
        return { ...this.#describe(lastOfSameKind, outcome), isSmallest: false, repeats: true };
      const sameFinding = rerun.findings.find((each) => keyOf(each) === key);
      if (sameFinding === undefined) continue;
      const { isSmallest } = simplest;
      return {
        ...this.#describe({ case: simplest.case, finding: sameFinding }, rerun),
        isSmallest,
        repeats: true,
      };
    }
    // No case failed again. If time ran out, that proves nothing. Otherwise the original case does not repeat.
    const fallback = signal.aborted ? lastOfSameKind : original;
    return { ...this.#describe(fallback, outcome), isSmallest: false, repeats: signal.aborted };
  }

  async #shrink(original: Broken, depth: Depth): ReturnType<typeof shrink> {
    const { space, examiner, signal } = this.#setup;
    const { finding } = original;
    const looksStuckAtThisDepth = isLate(finding) && depth.laws === "all";
    const key = keyOf(looksStuckAtThisDepth ? { ...finding, kind: "stuck" } : finding);
    const test = async (testCase: Case): Promise<Finding | undefined> =>
      (await this.#examine(testCase, depth))?.findings.find((each) => keyOf(each) === key);
    const failsWithoutFaults = async (nodes: number): Promise<boolean> =>
      (await test({ ...original.case, nodes, faults: [] })) !== undefined;
    // Do not shrink to a cluster that is too small to work at all, because that is a different failure.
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
