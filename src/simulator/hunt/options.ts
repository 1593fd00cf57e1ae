/** What a hunt takes. src/records/hunt/record.ts has what it returns. */
import type { Case, Failure, Finding } from "../../records/hunt/record.js";
import type { FaultKind, FaultName } from "../../shared/fault-kinds.js";
import type { Examiner } from "./lanes.js";
import type { PlainSettings } from "../scenario/schema.js";

export interface HuntOptions {
  readonly seed: number;
  /** The most random cases. With it, and without `budgetMs`, the result is the same on every machine. */
  readonly cases?: number | undefined;
  /** Real time for the search. Without it and `cases`: a minute, or less after a failure. */
  readonly budgetMs?: number | undefined;
  /** all: those that the subject can have, and does not exclude. Default: the same without `stop`. */
  readonly faults?: readonly (FaultKind | FaultName)[] | "all" | undefined;
  /** The sizes to choose from. A failure shrinks only to these. */
  readonly nodes?: readonly number[] | undefined;
  /** Settings of every random case, such as parameters and network. */
  readonly settings?: PlainSettings | undefined;
  /** The user's name of a field of `settings`, for messages. */
  readonly label?: ((field: string) => string) | undefined;
  /** Cases that run before the random ones, as they are. One that fails is not shrunk. */
  readonly first?: readonly Case[] | undefined;
  /** For each case of `first` that has its own workload, the id of the subject under that workload. */
  readonly firstProtocols?: readonly (string | undefined)[] | undefined;
  /** A case of `first` that passes also runs with this many other seeds. Default: 0. */
  readonly otherSeeds?: number | undefined;
  /** true: the hunt ends with its first failure. */
  readonly failFast?: boolean | undefined;
  /** Trials at a time. Default: all cores, as far as memory allows. It changes no case. */
  readonly workers?: number | undefined;
  /** Only for a replay: runs its one case, in place of the cores of this machine. The hunt closes it. */
  readonly examiner?: Examiner | undefined;
  /** Ends the hunt early, with the result until then. */
  readonly signal?: AbortSignal | undefined;
  readonly onEvent?: ((event: HuntEvent) => void) | undefined;
}

/** At `found`, a law that is late counts as stuck. `shrunk` tells whether it is only slow. */
type HuntEvent =
  | { readonly kind: "case"; readonly cases: number }
  | { readonly kind: "warning"; readonly message: string }
  | { readonly kind: "found"; readonly finding: Finding; readonly number: number }
  | {
      readonly kind: "shrunk";
      readonly failure: Failure;
      /** The larger case that an earlier event had for this failure. */
      readonly replaces?: Case;
    };
