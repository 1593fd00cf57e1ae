/** Runs the first trial of a newly compiled protocol under a watchdog, in case its code contains an infinite loop. */
import { isDebugged } from "../shared/debugged.js";
import { Hangs } from "../shared/errors.js";
import { announceWarnings } from "../shared/step-findings.js";
import type { FinishedTrial } from "../workers/jobs.js";
import { workClock } from "./cpu-time.js";
import type { TrialExecutor } from "./trials.js";
import type { BackendName } from "../simulator/scenario/scenario.js";

/** A round that uses more CPU time than this counts as an infinite loop. Wall time is unreliable on a busy machine. */
const ENDLESS_MS = 5000;
/** A round that takes this much wall time without reaching the CPU limit counts as a deadlock. */
const DEADLOCK_MS = 120_000;

/** @throws Hangs for an infinite loop or a deadlock. The trial's thread then runs on until its pool is closed. */
export async function runWithWatchdog(
  executor: Pick<TrialExecutor, "runTrial">,
  backend: BackendName,
  seed: number,
  endlessMs = ENDLESS_MS,
): Promise<FinishedTrial> {
  const hang = Promise.withResolvers<never>();
  const oneThreadCpuMs = workClock(1);
  let lastRound: number | undefined;
  let since = { cpu: 0, wall: 0 };
  // The executor reports the trial's progress to `watch` from a timer, so the calls go on while a round is stuck.
  const watch = (round: number, _coverage: number, isChecking = false): void => {
    const now = { cpu: oneThreadCpuMs(), wall: performance.now() };
    // Restart the timing at each new round. Time in a debugger, or in one of hearsay's own checkers, does not count.
    if (round !== lastRound || isChecking || isDebugged()) {
      lastRound = round;
      since = now;
    } else if (now.cpu - since.cpu > endlessMs) {
      const seconds = endlessMs / 1000;
      hang.reject(new Hangs(`infinite loop: a round took over ${seconds} s`));
    } else if (now.wall - since.wall > DEADLOCK_MS) {
      hang.reject(new Hangs("deadlock: the threads are waiting for each other"));
    }
  };
  const result = await Promise.race([executor.runTrial(backend, seed, watch), hang.promise]);
  announceWarnings(result.warnings);
  return result;
}
