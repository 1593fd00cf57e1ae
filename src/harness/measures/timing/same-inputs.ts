/**
 * Gives both sides of a round the same Math.random, so that they make the same inputs. But they then also draw the same
 * port or file name. A file that fails for that reason goes without the seed, and gets a warning.
 */
import { firstLineOf, TrialFailure } from "../../../shared/errors.js";
import type { Pair } from "../../tasks/processes/pair.js";

export interface Seeding {
  /** Why the sides did not get the same random numbers. */
  readonly seedNote?: string;
}

/** These errors may come from two processes that use one port or file. Any other is a failure of the benchmark. */
const COLLISION = /\b(EADDRINUSE|EEXIST|ENOENT|ENOTEMPTY|EBUSY)\b/;

export function mayBeCollision(error: unknown): boolean {
  return COLLISION.test((error as Error).message);
}

/** The warning for each such file, by its path. */
const unseededFiles = new Map<string, string>();

export async function withSameInputs<Result extends Seeding>(
  { head }: Pair,
  { seed, signal }: { seed: number; signal?: AbortSignal },
  measure: (seed?: number) => Promise<Result>,
): Promise<Result> {
  const file = `${head.root}/${head.suite}`;
  const known = unseededFiles.get(file);
  if (known !== undefined) return { ...(await measure()), seedNote: known };
  let problem: string;
  try {
    return await measure(seed);
  } catch (error) {
    const wasStopped = signal?.aborted === true || error instanceof TrialFailure;
    if (wasStopped || !mayBeCollision(error)) throw error;
    problem = `a round failed (${firstLineOf(error)})`;
  }
  const unseeded = await measure();
  const seedNote = `random inputs may differ between the sides. With the same Math.random, ${problem}.`;
  unseededFiles.set(file, seedNote);
  return { ...unseeded, seedNote };
}
