/**
 * A user's benchmark file is written for a tool such as tinybench, mitata or Vitest. hearsay runs the file with an
 * adapter for that tool. Instead of timing the file's tasks, the adapter reports them to a `Collector`, which lists
 * them or has hearsay time them.
 */
import type { SuiteTask } from "./task.js";

/** Tasks that the file is about to time together. At this point their setup has run, and their cleanup has not. */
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
  /** Whether this group is singled out to run. Vitest's adapter then skips the others. If none is, all groups run. */
  wants(path: readonly string[]): boolean;
  /** Called when the file has declared something, as a sign that it has not finished yet. */
  touch(): void;
  /** Adds a line for the user about the whole file. */
  note(line: string): void;
}

/** Options of tinybench that only set how long to measure. */
const DURATION_OPTIONS = ["time", "iterations", "warmup", "warmupTime"];
/** Options that have an effect in tinybench and none here, with what happens instead. */
const IGNORED_OPTIONS: Readonly<Record<string, string>> = {
  now: "hearsay reads its own clock",
  timestampProvider: "hearsay reads its own clock",
  subtractTimerOverhead: "the clock is read once per block of calls",
};

/** Adds a note for each option of tinybench's `Bench` that hearsay ignores. */
export function noteIgnored(options: object, collector: Collector): void {
  const valueOf = (name: string): unknown => Reflect.get(options, name);
  const durationOptions = DURATION_OPTIONS.filter((name) => valueOf(name) !== undefined);
  if (durationOptions.length > 0) {
    collector.note(`ignored: ${durationOptions.join(", ")} (hearsay decides how long to measure)`);
  }
  if (valueOf("warmupIterations"))
    collector.note("warmupIterations is used only by gate and bisect, if the code has changed");
  for (const [name, instead] of Object.entries(IGNORED_OPTIONS)) {
    if (valueOf(name)) collector.note(`ignored: ${name} (${instead})`);
  }
}
