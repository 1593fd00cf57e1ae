/** Runs a first trial of new steps, which may contain an endless loop. */
import { isDebugged } from "../../shared/debugged.js";
import { Hangs } from "../../shared/errors.js";
import { announceWarnings } from "../../shared/step-findings.js";
import type { FinishedTrial } from "../workers/jobs.js";
import { workClock } from "./cpu-time.js";
import type { TrialExecutor } from "./trials.js";
import type { BackendName } from "../scenario/scenario.js";

/**
 * One round of a small trial needs more CPU time than this only in an endless loop. Wall time is unreliable on a busy
 * machine.
 */
const ENDLESS_MS = 5000;
/** A longer time without CPU use means that threads wait for each other. */
const STUCK_MS = 120_000;

/** @throws Hangs for an endless loop; its thread runs until the pool is closed */
export async function runUntried(
  executor: Pick<TrialExecutor, "runTrial">,
  backend: BackendName,
  seed: number,
  endlessMs = ENDLESS_MS,
): Promise<FinishedTrial> {
  const endless = Promise.withResolvers<never>();
  const workMs = workClock(1);
  let last = -1;
  let since = { cpu: 0, clock: 0 };
  const watch = (round: number, _coverage: number, isChecking = false): void => {
    const now = { cpu: workMs(), clock: performance.now() };
    if (round !== last || isChecking || isDebugged()) [last, since] = [round, now];
    else if (now.cpu - since.cpu > endlessMs) {
      const seconds = endlessMs / 1000;
      endless.reject(new Hangs(`infinite loop: a round took over ${seconds} s`));
    } else if (now.clock - since.clock > STUCK_MS) {
      endless.reject(new Hangs("deadlock: the threads are waiting for each other"));
    }
  };
  const result = await Promise.race([executor.runTrial(backend, seed, watch), endless.promise]);
  announceWarnings(result.warnings);
  return result;
}
