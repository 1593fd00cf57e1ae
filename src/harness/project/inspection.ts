/**
 * The one state that a whole counting or profiling process shares with the code that loads and calls the user's files.
 * The counter replaces the functions. In any other process they do nothing.
 */
export const inspection = {
  /** While this is true, modules must keep their function names, and the clock must not decide what runs. */
  isOn: false,
  /** The names of compiled functions begin with a path from this folder. */
  sourceFolder: null as string | null,
  /** Runs work that is not part of a benchmark, such as a compiler, so that neither its reads nor its time count as the benchmark's. */
  asHarnessWork: <T>(work: () => T): T => work(),
  /** Reports why the files that this process loads may not be those that the benchmark's own tool would load. */
  hide: (_reason: string): void => undefined,
  /** A task that times only a part of its call reports where that begins and ends. */
  onTimedPart: (_edge: "start" | "end"): void => undefined,
};
