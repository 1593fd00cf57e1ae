/** What a row of the gate knows besides its times: counted work, changes of its bench, and a profile. */
import { z } from "zod";

const amount = z.number().min(0);

const place = {
  /** "" for a function without a name. */
  name: z.string(),
  /** Below the top folder of the repository. */
  file: z.string(),
  /** In the head, where the head has the function; null: unknown. */
  line: z.int().min(1).nullable(),
};

/** A step is a token of JavaScript in a block that ran, or an instruction of WebAssembly. */
export const rowWorkSchema = z.strictObject({
  /** The size of the bench, and the number of calls, at which both sides were counted. */
  size: z.int().min(0),
  calls: z.int().min(1),
  /** Steps of one call. */
  base: amount,
  head: amount,
  /** true: each function has the same count on both sides. */
  isEqual: z.boolean(),
  /** false: two processes of one side gave different counts. */
  isRepeatable: z.boolean(),
  /** Files that the row loaded or read, and whose bytes differ: their number, and the first ones. */
  changedFileCount: z.int().min(0),
  changedFiles: z.array(z.string()),
  /** Why the row may read files that were not compared; null: it reads none. */
  unseen: z.string().nullable(),
  /** Which of its work is missing in the counts, apart from built-in functions; null: none. */
  uncounted: z.string().nullable(),
  /** The functions that changed most, those that do more first, with the steps of one call of the row. */
  functions: z.array(
    z.strictObject({
      ...place,
      base: amount,
      head: amount,
      /** true: its code differs in more than comments, layout and names of variables. */
      isEdited: z.boolean(),
      /** true: it has new code that did not run in these calls. */
      hasIdleCode: z.boolean(),
    }),
  ),
});

/** Of a row whose bench is not the same in both commits. */
export const rowBenchSchema = z.strictObject({
  /** The bench file that ran in the head's form on both sides. */
  shared: z.string().optional(),
  /** Files of benches that ran in another form on each side. So the sides may have had different inputs. */
  differs: z.array(z.string()).optional(),
  /** The id that the row seems to have had in the base. */
  renamedFrom: z.string().optional(),
});

export const rowProfileSchema = z.strictObject({
  /** Paths of the .cpuprofile files. */
  files: z.strictObject({ base: z.string(), head: z.string() }),
  /** Nanoseconds of one call of the row that each function took itself, the longest first. */
  functions: z.array(z.strictObject({ ...place, base: amount, head: amount })),
});

export type RowWork = z.infer<typeof rowWorkSchema>;
export type FunctionWork = RowWork["functions"][number];
export type RowBench = z.infer<typeof rowBenchSchema>;
export type RowProfile = z.infer<typeof rowProfileSchema>;

/** Metric and unit of the rows of `--count`. */
export const WORK_METRIC = "work";
export const WORK_UNIT = "steps/call";

/** Equal counts, and the same bytes in every file that the row loaded or read. */
export function isSameWork(work: RowWork | undefined): boolean {
  return work?.isEqual === true && work.changedFileCount === 0 && work.unseen === null;
}

/** ln(head / base) of the steps; null: one side has none. */
export function workDelta({ base, head }: RowWork): number | null {
  return base > 0 && head > 0 ? Math.log(head / base) : null;
}
