/** The result of timing a task in one process. The child sends it to its parent. */
import type { WarmUp } from "../../records/timing/record.js";
import type { RareCalls, TaskFacts } from "../../records/timing/task-facts.js";

export interface Inspected {
  /** The time of half as many calls, relative to a whole block. Near 1 if V8 has removed the work. */
  readonly halving: number;
  /** The time of a block of empty calls, relative to a real block. */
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

/** One timed block (a batch of calls): its position in the pass, and its nanoseconds per call. */
export interface Placed {
  readonly place: number;
  readonly ns: number;
}
