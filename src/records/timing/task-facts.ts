/**
 * The facts that a row of a timing record stores about a task, besides its times. A task is one function to time in a
 * user's benchmark file.
 */
import * as z from "zod";

/**
 * Describes a task in which a few slow calls, such as a flush or a rehash, take much of the time. Times are in
 * nanoseconds per call.
 */
const rareCallsSchema = z.strictObject({
  /** The mean number of calls from one slow call to the next, or null if too few were seen. */
  everyCalls: z.number().positive().nullable(),
  meanNs: z.number().positive(),
  medianNs: z.number().positive(),
  /** Whether the timed batches of calls are long enough to include the slow ones. If not, the times leave them out. */
  isIncluded: z.boolean(),
});

/** The amount of data that one call processes, as its task declares it. */
export const amountsSchema = z.strictObject({
  items: z.number().min(0).optional(),
  bytes: z.number().min(0).optional(),
});

const taskFactsSchema = z.strictObject({
  file: z.string(),
  /** The loader that resolved and transformed the file. Node runs the modules in both cases. */
  loader: z.enum(["node", "vite"]),
  /** The names of the enclosing groups, the outermost first. */
  group: z.array(z.string()),
  name: z.string(),
  /** Notes about the task's file, such as options that are ignored. */
  notes: z.array(z.string()),
  /** Whether the task returns no result, in which case V8 may remove its work. */
  returnsNothing: z.boolean(),
  /** Whether a call takes about as long as a call to an empty function. */
  isEmpty: z.boolean(),
  /** Set when hooks run around each call, so that each call is timed alone. */
  isTimedAlone: z.literal(true).optional(),
  /** Set when each call reports its own time. */
  reportsTime: z.literal(true).optional(),
  rare: rareCallsSchema.nullable(),
  ...amountsSchema.shape,
  /**
   * The work of one call without the optimiser. `steps` counts the executed JavaScript tokens and WASM instructions,
   * and `builtIns` the calls to built-in functions that are always slow.
   * Null if counting failed. Absent if the task is too slow to count, or counting was not attempted.
   */
  counted: z
    .strictObject({ steps: z.number().min(0), builtIns: z.number().min(0) })
    .nullable()
    .optional(),
  /** NODE_ENV in the process that timed the task, or null if it was not set. */
  nodeEnv: z.string().nullable().optional(),
});

export const rowTasksSchema = z.strictObject({ base: taskFactsSchema, head: taskFactsSchema });

export type Amounts = z.infer<typeof amountsSchema>;
export type RareCalls = z.infer<typeof rareCallsSchema>;
export type TaskFacts = z.infer<typeof taskFactsSchema>;
