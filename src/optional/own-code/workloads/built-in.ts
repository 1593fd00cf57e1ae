/** Extra fields that only built-in workloads have. */
import type { SetLog } from "./set-log.js";
import type { Workload } from "./workload.js";

export interface BuiltInWorkload extends Workload {
  /** Must receive every operation of the trial, because the checkers read it instead of the history. */
  readonly setLog?: SetLog;
  /** Set if Maelstrom treats any unsuccessful request as a failure of the whole run. */
  readonly mustSucceed?: true;
}
