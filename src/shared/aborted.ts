/** Waits for work that a signal may interrupt. */

/** @returns undefined as soon as the signal aborts */
export async function unlessAborted<T>(
  work: Promise<T>,
  signal: AbortSignal | undefined,
): Promise<T | undefined> {
  const aborted = Promise.withResolvers<undefined>();
  const end = (): void => aborted.resolve(undefined);
  if (signal?.aborted === true) end();
  signal?.addEventListener("abort", end);
  try {
    return await Promise.race([aborted.promise, work]);
  } finally {
    signal?.removeEventListener("abort", end);
  }
}
