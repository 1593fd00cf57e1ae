/** The result of timing a task in one process. The child sends it to its parent. */
import type { WarmUp } from "../../records/timing/record.js";
import type { RareCalls, TaskFacts } from "../../records/timing/task-facts.js";

export interface Inspected {
  /** Time of half a block, and of a block of empty calls, each relative to a whole block. */
  readonly halving: number;
  readonly overhead: number;
  /** Bytes that one call allocates on the heap. */
  readonly allocated: number;
}

/** The times of one task, in nanoseconds per call. */
export interface TimedTask extends Pick<TaskFacts, "name" | "returnsNothing"> {
  /** The digests of the first results. Empty if results are not compared. */
  readonly digests: readonly string[];
  readonly calls: number;
  readonly rare: RareCalls | null;
  readonly inspected: Inspected;
  readonly warmUp: WarmUp;
  /** Two blocks per pass, with their positions in it. */
  readonly blocks: readonly (readonly [Placed, Placed])[];
}

export interface Placed {
  readonly place: number;
  readonly ns: number;
}
