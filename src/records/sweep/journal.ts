/**
 * The journal of a sweep in progress, with a line for each finished run, or for each turn if the sweep is timed. When an
 * interrupted sweep starts again, it reads the journal and recognises its runs by their keys.
 */
import { appendFileSync, existsSync, readFileSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import * as z from "zod";
import { jsonIn } from "../../shared/json.js";
import { trialSchema } from "../run/record.js";
import { upgradeSweptRun, upgradeTrial } from "../upgrade-results.js";
import { sweptRunSchema, type SweptRun } from "./record.js";
import { makeFolder, writing } from "../whole-file.js";

/** The trial of one seed on one backend. */
const turnResultSchema = z.strictObject({
  backend: z.enum(["wasm", "ts"]),
  record: trialSchema.overwrite(upgradeTrial),
  /** The time for which it waited for a core. */
  waitedMs: z.number(),
  /** Set if its times exclude that wait. */
  clock: z.literal("running").optional(),
  workers: z.int().min(1),
  memoryBytes: z.number(),
  isInLockstep: z.boolean(),
});

/** One trial of a combination, with a result for each of its backends. */
const turnSchema = z.strictObject({
  key: z.string(),
  /** Counts from 0. */
  trial: z.int().min(0),
  results: z.array(turnResultSchema).min(1),
});

const turnLineSchema = turnSchema.extend({ machineClass: z.string() });

export type TurnResult = z.infer<typeof turnResultSchema>;
export type Turn = z.infer<typeof turnSchema>;

export interface SweepJournal {
  /** The finished runs, by key. */
  readonly done: ReadonlyMap<string, SweptRun>;
  /** The finished turns, oldest first. */
  readonly turns: readonly Turn[];
  /** @throws InputError when it cannot be written */
  append(entry: SweptRun | Turn): void;
  /** Removes the journal, when the complete record replaces it. */
  remove(): void;
}

/** @param machineClass turns of another class are repeated, because their times are not comparable */
export function openSweepJournal(file: string, machineClass: string): SweepJournal {
  const text = existsSync(file) ? readFileSync(file, "utf8") : "";
  const lines = text.split("\n").map((line) => jsonIn(line));
  // A line that is cut off or has an older format is skipped, so its work is repeated.
  const linesOf = <T>(schema: z.ZodType<T>): T[] =>
    lines.flatMap((line) => schema.safeParse(line).data ?? []);
  // If the last line was cut off, the first append has to start a new line.
  let separator = text === "" || text.endsWith("\n") ? "" : "\n";
  return {
    done: new Map(linesOf(sweptRunSchema).map((run) => [run.key, upgradeSweptRun(run)])),
    turns: linesOf(turnLineSchema).filter((turn) => turn.machineClass === machineClass),
    append(entry) {
      const line = JSON.stringify("results" in entry ? { ...entry, machineClass } : entry);
      writing(file, () => {
        makeFolder(dirname(file));
        appendFileSync(file, `${separator}${line}\n`);
      });
      separator = "";
    },
    remove: () => rmSync(file, { force: true }),
  };
}
