/**
 * The interface to which the adapters of tinybench, mitata and vitest report while a suite file
 * runs.
 */
import type { SuiteTask } from "./task.js";

/** The tasks that the file is about to time. Their setup has run, and their cleanup has not. */
export interface Batch {
  /** The names of the enclosing groups, outermost first. Empty for a group without a name. */
  readonly path: readonly string[];
  readonly tasks: readonly SuiteTask[];
}

export interface Collector {
  /**
   * Called when the file reaches a batch.
   * @returns a promise that the file must await if these tasks are being timed, otherwise undefined
   */
  visit(batch: Batch): Promise<void> | undefined;
  /** Whether a task of this group is to be timed. While the file is only listed, none is. */
  wants(path: readonly string[]): boolean;
  /** Called when the file has declared something. */
  touch(): void;
  /** A line for the user about the whole file. */
  note(line: string): void;
}

/** Options of tinybench that only set how long to measure. */
const DURATION_OPTIONS = ["time", "iterations", "warmup", "warmupTime", "warmupIterations"];
/** Options that have an effect in tinybench and none here, with what happens instead. */
const IGNORED_OPTIONS: Readonly<Record<string, string>> = {
  concurrency: "calls run one at a time",
  now: "hearsay reads its own clock",
  timestampProvider: "hearsay reads its own clock",
  subtractTimerOverhead: "the clock is read once per block of calls",
};

/** Adds a note for each option of a Bench that hearsay ignores. */
export function noteIgnored(options: object, collector: Collector): void {
  const valueOf = (name: string): unknown => Reflect.get(options, name);
  const durationOptions = DURATION_OPTIONS.filter((name) => valueOf(name) !== undefined);
  if (durationOptions.length > 0) {
    collector.note(`ignored: ${durationOptions.join(", ")} (hearsay decides how long to measure)`);
  }
  for (const [name, instead] of Object.entries(IGNORED_OPTIONS)) {
    if (valueOf(name)) collector.note(`ignored: ${name} (${instead})`);
  }
}
