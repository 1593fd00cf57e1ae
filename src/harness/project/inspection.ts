/** State that a counting or profiling process shares with the code that loads the user's files. */
export const inspection = {
  /** While this is true, modules must keep their function names, and the clock must not decide what runs. */
  isOn: false,
  /** The names of compiled functions begin with a path from this folder. */
  sourceFolder: null as string | null,
  /** Runs work that is not part of a benchmark, such as a compiler. */
  unnoted: <T>(work: () => T): T => work(),
  /** Reports why the files that this process loads may not be those that the benchmark's own tool would load. */
  hide: (_reason: string): void => undefined,
};
