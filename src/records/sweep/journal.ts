/**
 * The journal of a sweep in progress, with a line for each finished run. When an interrupted sweep starts again, it
 * reads the journal and recognises its runs by their keys.
 */
import { appendFileSync, existsSync, readFileSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import { jsonIn } from "../../shared/json.js";
import { sweptRunSchema, type SweptRun } from "./record.js";
import { makeFolder, writing } from "../whole-file.js";

export interface SweepJournal {
  /** The finished runs, by key. */
  readonly done: ReadonlyMap<string, SweptRun>;
  /** @throws InputError when it cannot be written */
  append(run: SweptRun): void;
  /** Removes the journal, when the complete record replaces it. */
  remove(): void;
}

export function openSweepJournal(file: string): SweepJournal {
  const text = existsSync(file) ? readFileSync(file, "utf8") : "";
  // If the last line was cut off, the first append has to start a new line.
  let separator = text === "" || text.endsWith("\n") ? "" : "\n";
  return {
    done: readRuns(text),
    append(run) {
      writing(file, () => {
        makeFolder(dirname(file));
        appendFileSync(file, `${separator}${JSON.stringify(run)}\n`);
      });
      separator = "";
    },
    remove: () => rmSync(file, { force: true }),
  };
}

/** The runs in a journal, by key. A line that is cut off or has an older format is skipped, so its run is repeated. */
function readRuns(text: string): Map<string, SweptRun> {
  const runs = new Map<string, SweptRun>();
  for (const line of text.split("\n")) {
    const run = sweptRunSchema.safeParse(jsonIn(line));
    if (run.success) runs.set(run.data.key, run.data);
  }
  return runs;
}
