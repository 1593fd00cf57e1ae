/**
 * The options of a hunt, and its progress events. A hunt runs the code under test (the "subject") in many cases. A case
 * is a cluster size, a seed and a schedule of faults. The result is defined in src/optional/hunt/records/record.ts.
 */
import type { Case, Failure, Finding } from "../records/record.js";
import type { FaultKind, FaultName } from "../../../shared/fault-kinds.js";
import type { Examiner } from "./lanes.js";
import type { PlainSettings } from "../../../simulator/scenario/schema.js";

export interface HuntOptions {
  readonly seed: number;
  /** The maximum number of random cases. With this and no `budgetMs`, the result is the same on every machine. */
  readonly cases?: number | undefined;
  /** The wall-clock budget. Without this and `cases`, the search lasts one minute, or less if it finds a failure. */
  readonly budgetMs?: number | undefined;
  /**
   * The fault kinds to inject. "all" is every kind that the subject supports and does not exclude. The default is the
   * same without `stop`, the crash from which a node never returns.
   */
  readonly faults?: readonly (FaultKind | FaultName)[] | "all" | undefined;
  /** The cluster sizes to choose from. A failure shrinks only to these. */
  readonly nodes?: readonly number[] | undefined;
  /** Settings of every random case, such as parameters and network. */
  readonly settings?: PlainSettings | undefined;
  /** Maps a field of `settings` to the name that error messages show. */
  readonly label?: ((field: string) => string) | undefined;
  /** Fixed cases that run before the random ones. They are not shrunk if they fail. */
  readonly first?: readonly Case[] | undefined;
  /** Whether `first` comes from a file of kept failures, which has other defaults; see kept-restarts.ts. */
  readonly isFirstFromFile?: boolean | undefined;
  /**
   * The protocol id with which each case of `first` runs, by index. Undefined stands for the hunt's own subject. A case
   * that was saved with its own client workload needs another id, because each pair of subject and workload has one.
   */
  readonly firstProtocols?: readonly (string | undefined)[] | undefined;
  /** A case of `first` that passes also runs with this many other seeds. Default: 0. */
  readonly otherSeeds?: number | undefined;
  /** Whether to stop at the first failure. */
  readonly failFast?: boolean | undefined;
  /** Concurrent trials. Default: one per core, as far as memory allows. Does not affect the cases. */
  readonly workers?: number | undefined;
  /** Replaces the local workers that run the cases. Only replays set this. The hunt closes it. */
  readonly examiner?: Examiner | undefined;
  /** Ends the hunt early, with the results so far. */
  readonly signal?: AbortSignal | undefined;
  readonly onEvent?: ((event: HuntEvent) => void) | undefined;
}

type HuntEvent = CaseDone | Warning | FailureFound | FailureShrunk;

/** A random case has ended. */
interface CaseDone {
  readonly kind: "case";
  /** How many random cases have ended so far. */
  readonly cases: number;
}

interface Warning {
  readonly kind: "warning";
  readonly message: string;
}

/** A case has failed in a new way, and has not been shrunk yet. */
interface FailureFound {
  readonly kind: "found";
  /**
   * A liveness property that missed its deadline is reported here as "stuck" (it never becomes true). The "shrunk"
   * event may correct that to "slow" (it becomes true too late).
   */
  readonly finding: Finding;
  /** The number of the case, from 1. */
  readonly number: number;
}

/** A failure has been reduced to the smallest case that the hunt could find. */
interface FailureShrunk {
  readonly kind: "shrunk";
  readonly failure: Failure;
  /** The larger case that an earlier event reported for this failure. */
  readonly replaces?: Case;
}
