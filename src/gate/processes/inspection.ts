/** What a process that counts or profiles shares with the code that loads a user's AssemblyScript. */
export const inspection = {
  /** true: modules must keep their function names, and the clock must not decide what runs. */
  isOn: false,
  /** The names of compiled functions begin with a path from this folder. */
  sourceFolder: null as string | null,
  /** Runs work that is not part of a bench, such as a compiler. */
  unnoted: <T>(work: () => T): T => work(),
  /** Reports why the files that this process loads may not be those that the bench's own tool would load. */
  hide: (_reason: string): void => undefined,
};
