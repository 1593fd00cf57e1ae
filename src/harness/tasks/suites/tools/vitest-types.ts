/** The parts of vitest that hearsay uses. */

/** A test, a describe or the file, as vitest's runner has them. */
export interface VitestTask {
  readonly name: string;
  mode: string;
  /** Absent for a test. */
  readonly tasks?: readonly VitestTask[];
  result?:
    | {
        readonly errors?: readonly {
          readonly name?: string;
          readonly message?: string;
          readonly stack?: string;
        }[];
      }
    | undefined;
}

export type Declare = (name: string, body: (context: { task: VitestTask }) => unknown) => void;

export interface VitestRuntime {
  readonly major: number;
  /** Null if vitest is not installed. `exports` then stand in for it. */
  readonly url: string | null;
  readonly exports: Readonly<Record<string, unknown>> & {
    readonly test: Declare & Readonly<Record<"skip" | "only" | "todo", Declare>>;
    readonly vi: { isFakeTimers(): boolean };
  };
  /** The hooks of a file or `describe`, by their kind. Present before version 5. A file that has failed to load has none. */
  readonly getHooks?: ((group: VitestTask) => Record<string, unknown[]> | undefined) | undefined;
  /** @param runner a `VitestRunner`, vitest's interface for custom runners */
  startTests(files: readonly string[], runner: object): Promise<readonly VitestTask[]>;
}
