/** Progress for a phase that reports no steps, such as a build. */
import type { Context } from "../frame/context.js";

/** A shorter phase prints nothing. */
const SILENT_SECONDS = 3;

/** Shows the phase's name and elapsed time until `work` settles. */
export async function showElapsed<T>(
  phase: string,
  work: Promise<T>,
  context: Pick<Context, "progress" | "clock">,
): Promise<T> {
  const progress = context.progress();
  const start = context.clock();
  const timer = setInterval(() => {
    const seconds = Math.floor((context.clock() - start) / 1000);
    if (seconds >= SILENT_SECONDS) progress.status(`${phase}: ${seconds} s`);
  }, 1000);
  try {
    return await work;
  } finally {
    clearInterval(timer);
    progress.end();
  }
}
