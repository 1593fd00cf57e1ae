/** The facts that a row stores about a task of a user's suite, besides its times. */
import { z } from "zod";

/** A few calls take much of the time, as a flush or a rehash does. Times are nanoseconds of one call. */
const rareCallsSchema = z.strictObject({
  /** Mean number of calls from one long call to the next; null: too few were seen. */
  everyCalls: z.number().positive().nullable(),
  meanNs: z.number().positive(),
  medianNs: z.number().positive(),
  /** true: each block is long enough to contain them. false: the times of the row leave them out. */
  isIncluded: z.boolean(),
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
  /** It returns no result, so V8 may remove its work. */
  returnsNothing: z.boolean(),
  /** A call takes about as long as a call of an empty function. */
  isEmpty: z.boolean(),
  rare: rareCallsSchema.nullable(),
});

export const rowTasksSchema = z.strictObject({ base: taskFactsSchema, head: taskFactsSchema });

export type RareCalls = z.infer<typeof rareCallsSchema>;
export type TaskFacts = z.infer<typeof taskFactsSchema>;
