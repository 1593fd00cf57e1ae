/**
 * The schema of a flaw: a sign that a benchmark does not measure what it claims. It is separate from flaws.ts, because
 * browser bundles import that file and must not include zod.
 */
import * as z from "zod";

export const flawSchema = z.strictObject({
  side: z.enum(["base", "head"]),
  /**
   * - "used-up": the first calls use up the input.
   * - "slowing": each call is slower than the last.
   * - "iterator": the task returns an iterator that is never consumed.
   * - "open": the task leaves promises, callbacks or requests pending.
   * - "order": the task relies on what the function of an earlier task has done.
   * - "foreign": the source changed, but no row loads code from the repository.
   * - "stale": the source changed, but the row loads output that was not built again.
   * - "script": the code changed, and the row's script could not be followed or was not chosen.
   * - "result": the head returns a different value from the base.
   */
  kind: z.enum([
    "used-up",
    "slowing",
    "iterator",
    "open",
    "order",
    "foreign",
    "stale",
    "script",
    "result",
  ]),
  /** The evidence, in a few words. */
  detail: z.string(),
});

export type Flaw = z.infer<typeof flawSchema>;
