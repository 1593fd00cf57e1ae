/** Makes the calls that a task's `warmupIterations` asks for, so that it reaches a later state, such as a full cache. */
import { runningMs } from "../../../shared/running-clock.js";
import type { TaskVariant } from "./task.js";

/** A slow head may need hours for calls that the base makes in seconds. */
const WARM_UP_MS_MAX = 20_000;
const CALLS_PER_BLOCK_MAX = 256;

/** @returns a note for the user if the time ran out */
export async function warmUpAsAsked(variant: TaskVariant): Promise<string[]> {
  const loop = variant.loop();
  const start = runningMs();
  for (let made = 0; made < variant.warmUpCalls;) {
    if (runningMs() - start > WARM_UP_MS_MAX)
      return [
        `warmupIterations: stopped after ${WARM_UP_MS_MAX / 1000} s, so later states were not timed`,
      ];
    const calls = Math.min(variant.warmUpCalls - made, made + 1, CALLS_PER_BLOCK_MAX);
    await loop(variant.run, calls);
    made += calls;
  }
  return [];
}
