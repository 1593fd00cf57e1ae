/** What built-in workloads can have beyond the public type. */
import type { SetLog } from "./set-log.js";
import type { Workload } from "./workload.js";

export interface BuiltInWorkload extends Workload {
  /** It must be told of every operation of one trial, because the checkers read it instead of the history. */
  readonly setLog?: SetLog;
  /** true: Maelstrom calls a run invalid if any request does not succeed. */
  readonly mustSucceed?: true;
}
