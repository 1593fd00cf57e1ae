/**
 * The result of timing a task together with others in one process. A pass times one block per task, and then one more
 * in reverse order: ABCCBA.
 */
import type { WarmUp } from "../../../records/timing/record.js";
import type { RareCalls, TaskFacts } from "../../../records/timing/task-facts.js";

/** Probes that show whether a task's time is real work. */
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
  /** The hashes of what the first calls returned. Empty if results are not compared. */
  readonly digests: readonly string[];
  /** The number of calls per block. */
  readonly calls: number;
  /** Set if a few slow calls, such as a flush or a rehash, take much of the time. */
  readonly rare: RareCalls | null;
  readonly inspected: Inspected;
  readonly warmUp: WarmUp;
  /** The task's two blocks of each pass. */
  readonly blocks: readonly (readonly [Placed, Placed])[];
}

/** One timed block: its position in the pass, and its nanoseconds per call. */
export interface Placed {
  readonly place: number;
  readonly ns: number;
}
