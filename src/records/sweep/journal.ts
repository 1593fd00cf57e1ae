/**
 * The runs of a sweep in progress: a line for each as it ends. What an interrupted sweep left is read when the
 * same sweep begins again; its runs are known by their keys.
 */
import { appendFileSync, existsSync, readFileSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import { sweptRunSchema, type SweptRun } from "./record.js";
import { cannotWrite, makeFolder } from "../whole-file.js";

export interface SweepJournal {
  /** By key. */
  readonly done: ReadonlyMap<string, SweptRun>;
  /** @throws InputError when it cannot be written */
  append(run: SweptRun): void;
  /** The whole record takes its place. */
  remove(): void;
}

export function openSweepJournal(file: string): SweepJournal {
  const text = existsSync(file) ? readFileSync(file, "utf8") : "";
  // A line that was cut off must not swallow the next one.
  let start = text === "" || text.endsWith("\n") ? "" : "\n";
  return {
    done: readRuns(text),
    append(run) {
      try {
        makeFolder(dirname(file));
        appendFileSync(file, `${start}${JSON.stringify(run)}\n`);
        start = "";
      } catch (error) {
        throw cannotWrite(file, error);
      }
    },
    remove: () => rmSync(file, { force: true }),
  };
}

/** A line that was cut off when the process died, or is of an older format, is run again. */
function readRuns(text: string): Map<string, SweptRun> {
  const runs = new Map<string, SweptRun>();
  for (const line of text.split("\n")) {
    const run = sweptRunSchema.safeParse(parsed(line));
    if (run.success) runs.set(run.data.key, run.data);
  }
  return runs;
}

function parsed(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}
