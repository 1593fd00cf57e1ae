/** The options of a hunt. Its result is defined in src/records/hunt/record.ts. */
import type { Case, Failure, Finding } from "../../records/hunt/record.js";
import type { FaultKind, FaultName } from "../../shared/fault-kinds.js";
import type { Examiner } from "./lanes.js";
import type { PlainSettings } from "../scenario/schema.js";

export interface HuntOptions {
  readonly seed: number;
  /** The maximum number of random cases. With this and no `budgetMs`, the result is the same on every machine. */
  readonly cases?: number | undefined;
  /** The wall-clock budget of the search. If `cases` is unset too: one minute, or less after a failure. */
  readonly budgetMs?: number | undefined;
  /**
   * The fault kinds to inject. "all": every kind that the subject supports and does not exclude. Default: all but
   * `stop`.
   */
  readonly faults?: readonly (FaultKind | FaultName)[] | "all" | undefined;
  /** The sizes to choose from. A failure shrinks only to these. */
  readonly nodes?: readonly number[] | undefined;
  /** Settings of every random case, such as parameters and network. */
  readonly settings?: PlainSettings | undefined;
  /** Maps a field of `settings` to the name that error messages show. */
  readonly label?: ((field: string) => string) | undefined;
  /** Fixed cases that run before the random ones. They are not shrunk if they fail. */
  readonly first?: readonly Case[] | undefined;
  /** For each case of `first` that has its own workload, the id of the subject under that workload. */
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

/** `found` reports every late liveness property as stuck. `shrunk` shows whether it is merely slow. */
type HuntEvent =
  | { readonly kind: "case"; readonly cases: number }
  | { readonly kind: "warning"; readonly message: string }
  | { readonly kind: "found"; readonly finding: Finding; readonly number: number }
  | {
      readonly kind: "shrunk";
      readonly failure: Failure;
      /** The larger case that an earlier event reported for this failure. */
      readonly replaces?: Case;
    };
