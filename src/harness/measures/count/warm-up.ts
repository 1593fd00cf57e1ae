/** Calls a task until its caches are full, so that a count shows the work of the calls that a timing sees. */
import { runningMs } from "../../../shared/running-clock.js";

/** The warm-up makes calls for about `ms`. A cache that fills later, or an input that runs out later, goes unnoticed. */
const USUAL_LIMITS = { ms: 50, callsMax: 2 ** 20 };
const CALLS_MIN = 8;

/**
 * Calls the task in batches of doubling size.
 * @returns the size of the next batch
 */
export async function callUntilWarm(
  call: (count: number) => unknown,
  { ms, callsMax } = USUAL_LIMITS,
  now = (): number => runningMs(),
): Promise<number> {
  const start = now();
  let calls = CALLS_MIN;
  // A batch takes about as long as all earlier ones together, so none may begin after half of the time.
  do {
    await call(calls);
    calls *= 2;
  } while (calls < callsMax && now() - start < ms / 2);
  return calls;
}
