/** Runs Vitest's `globalSetup` files in a benchmark's isolated process, whose namespaces then hold the servers that they start. */

type Hook = (project: object) => unknown;

interface SetupModule {
  readonly default?: Hook;
  readonly setup?: Hook;
  readonly teardown?: () => unknown;
}

/** @param work gets the values for `inject`. The teardowns follow it, in reverse order. */
export async function withGlobalSetup(
  files: readonly string[],
  importFile: (file: string) => Promise<unknown>,
  work: (provided: object) => Promise<void>,
): Promise<void> {
  const provided: Record<string, unknown> = {};
  const project = {
    config: { root: process.cwd() },
    provide: (key: string, value: unknown) => void (provided[key] = value),
    getProvidedContext: () => provided,
    onTestsRerun: () => undefined,
  };
  await using teardowns = new AsyncDisposableStack();
  for (const file of files) {
    const { default: whole, setup, teardown } = (await importFile(file)) as SetupModule;
    const returned = await (whole ?? setup)?.(project);
    const end = typeof returned === "function" ? (returned as () => unknown) : teardown;
    teardowns.defer(async () => void (await end?.()));
  }
  await work(provided);
}
