/** The facts that a row of the gate stores besides its times: counted work, changes of its bench, and a profile. */
import * as z from "zod";

const amount = z.number().min(0);

const place = {
  /** "" for a function without a name. */
  name: z.string(),
  /** The path from the top folder of the repository. */
  file: z.string(),
  /** The line in the head, if the head has the function. Null when unknown. */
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
  /** Set when the row ran no edited function, and all counts that repeat are equal. A short timing can pass it. */
  isUnedited: z.literal(true).optional(),
  /** false: two processes of one side gave different counts. */
  isRepeatable: z.boolean(),
  /** Changed files that may reach the row: their number, and the first ones. */
  changedFileCount: z.int().min(0),
  changedFiles: z.array(z.string()),
  /** Why the row may read files that were not compared; null: it reads none. */
  unseen: z.string().nullable(),
  /** The work that the counts miss, apart from built-in functions. Null when there is none. */
  uncounted: z.string().nullable(),
  /** The functions that changed most, with their steps in one call of the row. Increases come first. */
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
  /**
   * Changed functions of the head that a warm call does not contain. first: it ran only while the bench was loaded, or
   * in the first calls. after: it ran after the calls had returned. Absent when there is none.
   */
  outside: z.array(z.strictObject({ ...place, when: z.enum(["first", "after"]) })).optional(),
});

/** Only for a row whose bench differs between the commits. */
export const rowBenchSchema = z.strictObject({
  /** The bench file whose head version ran on both sides. */
  shared: z.string().optional(),
  /** Files of benches that ran in a different version on each side. So the sides may have had different inputs. */
  differs: z.array(z.string()).optional(),
  /** The id that the row seems to have had in the base. */
  renamedFrom: z.string().optional(),
});

export const rowProfileSchema = z.strictObject({
  /** Paths of the .cpuprofile files. */
  files: z.strictObject({ base: z.string(), head: z.string() }),
  /** The self time of each function in one call of the row, in nanoseconds, the longest first. */
  functions: z.array(z.strictObject({ ...place, base: amount, head: amount })),
});

export type RowWork = z.infer<typeof rowWorkSchema>;
export type FunctionWork = RowWork["functions"][number];
export type OutsideWork = NonNullable<RowWork["outside"]>[number];
export type RowBench = z.infer<typeof rowBenchSchema>;
export type RowProfile = z.infer<typeof rowProfileSchema>;

/** Metric and unit of the rows of `--count`. */
export const WORK_METRIC = "work";
export const WORK_UNIT = "steps/call";

/**
 * A short timing may differ from the counts by this much, as a logarithm. Two builds of identical
 * code can differ that much.
 */
export const CLOCK_TOLERANCE = 0.03;

/** Equal counts, and no changed file that may reach the row. */
export function isSameWork(work: RowWork | undefined): boolean {
  return work?.isEqual === true && work.changedFileCount === 0 && work.unseen === null;
}

/** true when the head leaves changed work until after a call has returned. */
export function isDeferring(work: RowWork | undefined): boolean {
  return work?.outside?.some(({ when }) => when === "after") === true;
}

/** ln(head / base) of the steps; null: one side has none. */
export function workDelta({ base, head }: RowWork): number | null {
  return base > 0 && head > 0 ? Math.log(head / base) : null;
}
