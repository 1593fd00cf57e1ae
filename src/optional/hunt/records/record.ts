/**
 * The cases, failures and result of a hunt, as `hearsay hunt --json` prints them. docs/optional/hunt.md explains them.
 * A hunt runs the code under test (the "subject") under random faults, and checks its properties ("laws"). A "kept"
 * case is an earlier failure that was saved to run first.
 */
import type { Breach } from "../../../shared/errors.js";
import type { FaultKind } from "../../../shared/fault-kinds.js";
import type { NodeNotes } from "../../../shared/node-notes.js";

/** Fields of a scenario file, each with one value. */
type CaseSettings = Readonly<Record<string, unknown>>;

/** The unit of all times of a case: "rounds" only for a model without an event clock. */
export type TimeUnit = "ms" | "rounds";

/** Something that happens to the nodes `first` to `first + count - 1` for a span of time. `loss` and `duplicates` hit all links. */
export interface Fault {
  readonly kind: FaultKind;
  readonly first: number;
  readonly count: number;
  readonly from: number;
  /** Absent for a `stop` and a `reset`, which have no end. */
  readonly until?: number;
  /**
   * For `slow` and `slowdisk`, the delay in ms. For `skew`, the ms by which the clock is ahead (behind if negative).
   * For `loss` and `duplicates`, a percentage.
   */
  readonly amount?: number;
  /** For a cut, whether the incoming or the outgoing packets of these nodes are lost. */
  readonly direction?: "in" | "out";
  /** For a partial partition or a reset, the nodes at the other end of the affected links. */
  readonly others?: { readonly first: number; readonly count: number };
}

/** A test case. Together with the subject, it fully determines a trial. */
export interface Case {
  readonly nodes: number;
  readonly seed: number;
  readonly unit: TimeUnit;
  /** Sorted by start time. */
  readonly faults: readonly Fault[];
  /** All other settings, such as the latency and those of the user. They do not name the subject. */
  readonly settings: CaseSettings;
}

/**
 * - always: an invariant was violated.
 * - slow: a liveness property became true too late.
 * - stuck: it did not become true within ten times its deadline.
 * - unstable: an `eventuallyAlways` property did not stay true.
 * - throws: a node crashed by itself.
 * - hangs: a call did not return.
 * - differs: two runs of a case differ.
 * - counts: messages are not accounted for.
 * - error: anything else that ended the trial.
 */
export type FindingKind =
  | "always"
  | "slow"
  | "stuck"
  | "unstable"
  | "throws"
  | "hangs"
  | "differs"
  | "counts"
  | "error";

/** What went wrong in one case. `Breach` supplies the violated `law` and the evidence, such as the node at fault. */
export interface Finding extends Omit<Breach, "at"> {
  readonly kind: FindingKind;
  /** A one-line description with all known details. */
  readonly message: string;
  /** When it occurred. For `slow` and `stuck`: the missed deadline. */
  readonly at?: number;
  /** For `slow`, when the property became true. For `stuck`, when the hunt stopped waiting. */
  readonly waitedUntil?: number;
  /** For `unstable`, the time from which the property had to stay true. */
  readonly due?: number;
  /** For `throws`: a supervisor restarts the node, but it keeps dying after the faults are over. */
  readonly isLoop?: true;
}

/** A distinct finding, with the cases that show it. */
export interface Failure extends Finding {
  /** The smallest failing case that was found. The fields of the finding describe this case. */
  readonly case: Case;
  /** All settings of the trial of `case`, for `resolveScenario`. The trial lasts until `at`, or a little longer. */
  readonly settings: CaseSettings;
  /** The arguments of `hearsay` that repeat it. */
  readonly repeat: readonly string[];
  readonly found: {
    /** The case before shrinking. */
    readonly case: Case;
    /** The number of the case, starting at 1. Kept cases are numbered separately. */
    readonly number: number;
    readonly isKept: boolean;
    /** Real time since the start of the hunt. */
    readonly elapsedMs: number;
  };
  /** The kinds of faults in `case` that the subject does not claim to survive. A hunt uses them only on request. */
  readonly excluded?: readonly FaultKind[];
  /** The number of cases that showed this failure. */
  readonly count: number;
  /** False if shrinking ran out of time or attempts. */
  readonly isSmallest: boolean;
  /** Whether a second run of `case` failed too. If not, the nodes depend on something outside the simulation. */
  readonly repeats: boolean;
}

export interface HuntResult {
  /** The code under test, as the user named it. */
  readonly subject: string;
  readonly seed: number;
  /** The verdict is "undecided" if nothing failed, but `doubts` gives reasons why that is inconclusive. */
  readonly verdict: "passed" | "failed" | "undecided";
  /** Distinct failures, in the order in which they were found. */
  readonly failures: readonly Failure[];
  readonly doubts: readonly Doubt[];
  /** The outcome of each kept case, in order. */
  readonly kept: readonly KeptOutcome[];
  /**
   * The file of kept failures (which may not exist yet), and how many this hunt added. A replay, which only repeats
   * a given case, has this field only with --keep.
   */
  readonly keptIn?: {
    readonly file: string;
    /** If `file` is inside the subject's folder: an earlier file beside that folder. Its cases ran after `file`'s. */
    readonly olderFile?: string;
    readonly added: number;
    readonly isReplay?: true;
    /** Why failures could not be added. */
    readonly error?: string;
  };
  readonly laws: {
    readonly always: readonly string[];
    readonly eventually: readonly string[];
    /** The `sometimes` properties, each with the number of cases in which it happened. */
    readonly sometimes: readonly { readonly law: string; readonly cases: number }[];
  };
  readonly tried: Tried;
  /** Why the hunt stopped: it ran all its cases, used up its time budget, found a failure, or was interrupted. */
  readonly ended: "cases" | "budget" | "failure" | "interrupt";
  readonly elapsedMs: number;
}

/** `failure` is an index in `failures`. A case that an interrupt left out has no entry. */
export type KeptOutcome =
  | { readonly outcome: "passes" }
  | { readonly outcome: "fails"; readonly failure: number }
  | { readonly outcome: "refused"; readonly reason: string };

/**
 * A reason why a hunt without failures is inconclusive.
 * - no law: the subject declares no properties.
 * - no case: no case ran to completion.
 * - no fault: no case had a fault.
 * - no effect: no fault had an effect on the nodes.
 * - no message: no node sent a message.
 * - unjudged: in some cases, the workload (the simulated clients' requests) could not be judged right or wrong.
 * - never happened: a `sometimes` property was not true in any case.
 * - lost again: a liveness property keeps flapping in a case, but not when the case's faults are removed.
 * - kept case: the subject refused to run the kept case with this number, starting at 1.
 * - refused: the subject refused to run too many of the random cases.
 */
export type Doubt =
  | { readonly kind: "no law" | "no case" | "no fault" | "no effect" | "no message" }
  | { readonly kind: "unjudged"; readonly cases: number; readonly reason: string }
  | { readonly kind: "never happened"; readonly law: string }
  | {
      readonly kind: "lost again";
      readonly law: string;
      readonly case: Case;
      /** When the faults ended, and when the property was last seen to become false. */
      readonly settled: number;
      readonly last: number;
      readonly repeat: readonly string[];
    }
  | {
      readonly kind: "kept case";
      readonly number: number;
      readonly law: string;
      readonly reason: string;
    }
  | { readonly kind: "refused"; readonly cases: number; readonly reason: string };

/**
 * Statistics of the search, not counting the trials that shrinking ran. `NodeNotes` adds the unsupported APIs that
 * nodes called, and the errors after which nodes were restarted.
 */
export interface Tried extends NodeNotes {
  /** Random cases that ran. */
  readonly cases: number;
  /** Random cases that the subject refused, such as one that lasts too long for a model. */
  readonly refused: number;
  readonly nodes: { readonly min: number; readonly max: number };
  /** Messages that the nodes sent, in the cases that ran to their end. */
  readonly messages: number;
  /** Simulated time, in `unit`. */
  readonly simulated: number;
  readonly unit: TimeUnit;
  /** The number of faults of each kind that the hunt could use. */
  readonly faults: Readonly<Partial<Record<FaultKind, number>>>;
  /** The kinds of faults that had no effect on the nodes in any case. */
  readonly idle: readonly { readonly kind: FaultKind; readonly reason: string }[];
  /** What no case exercised in TypeScript nodes, whichever faults the hunt used. */
  readonly untested?: readonly { readonly what: Untested; readonly reason: string }[];
}

export type Untested = "connection" | "broken connection" | "file" | "disk";
