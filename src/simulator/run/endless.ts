/** Runs the first trial of a newly compiled protocol under a watchdog, in case its code contains an infinite loop. */
import { isDebugged } from "../../shared/debugged.js";
import { Hangs } from "../../shared/errors.js";
import { announceWarnings } from "../../shared/step-findings.js";
import type { FinishedTrial } from "../workers/jobs.js";
import { workClock } from "./cpu-time.js";
import type { TrialExecutor } from "./trials.js";
import type { BackendName } from "../scenario/scenario.js";

/** A round that uses more CPU time than this counts as an infinite loop. Wall time is unreliable on a busy machine. */
const ENDLESS_MS = 5000;
/** A round that takes this much wall time without reaching the CPU limit counts as a deadlock. */
const STUCK_MS = 120_000;

/** @throws Hangs for an endless loop; its thread runs until the pool is closed */
export async function runWithWatchdog(
  executor: Pick<TrialExecutor, "runTrial">,
  backend: BackendName,
  seed: number,
  endlessMs = ENDLESS_MS,
): Promise<FinishedTrial> {
  const hang = Promise.withResolvers<never>();
  const workMs = workClock(1);
  let lastRound = -1;
  let since = { cpu: 0, clock: 0 };
  const watch = (round: number, _coverage: number, isChecking = false): void => {
    const now = { cpu: workMs(), clock: performance.now() };
    // Restart the timing at each new round, and while a built-in checker or a debugger is active.
    if (round !== lastRound || isChecking || isDebugged()) {
      lastRound = round;
      since = now;
    } else if (now.cpu - since.cpu > endlessMs) {
      const seconds = endlessMs / 1000;
      hang.reject(new Hangs(`infinite loop: a round took over ${seconds} s`));
    } else if (now.clock - since.clock > STUCK_MS) {
      hang.reject(new Hangs("deadlock: the threads are waiting for each other"));
    }
  };
  const result = await Promise.race([executor.runTrial(backend, seed, watch), hang.promise]);
  announceWarnings(result.warnings);
  return result;
}
