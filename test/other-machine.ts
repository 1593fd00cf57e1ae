/**
 * Imitates a slow, noisy machine with many cores, to find tests that depend on the machine. HEARSAY_OTHER_MACHINE=1
 * loads it into the tests' processes and threads. A command that is started with a clean environment is not affected.
 */
import { syncBuiltinESMExports } from "node:module";
import os from "node:os";
import { Random } from "./random.ts";
import { OTHER_MACHINE_SLOWDOWN as SLOWDOWN } from "./time-limits.ts";

const CORES = 16;
/** The longest real time for which the clock keeps one speed. */
const STEADY_MS_MAX = 30;

function distortWallClock(): void {
  const prototype = Object.getPrototypeOf(performance) as typeof performance;
  const realNow = prototype.now.bind(performance);
  const random = new Random("other machine");
  let lastMs = 0;
  let shownMs = 0;
  let speed = SLOWDOWN;
  let changeMs = 0;
  prototype.now = () => {
    const realMs = realNow();
    if (realMs > changeMs) {
      speed = 1 + random.below(2 * SLOWDOWN - 1);
      changeMs = realMs + random.below(STEADY_MS_MAX);
    }
    shownMs += (realMs - lastMs) * speed;
    lastMs = realMs;
    return shownMs;
  };
  const timeout = AbortSignal.timeout.bind(AbortSignal);
  AbortSignal.timeout = (ms) => timeout(Math.ceil(ms / SLOWDOWN));
}

function distortCpuClock(): void {
  const cpuUsage = process.cpuUsage.bind(process);
  process.cpuUsage = (since = { user: 0, system: 0 }) => {
    const { user, system } = cpuUsage();
    return { user: SLOWDOWN * user - since.user, system: SLOWDOWN * system - since.system };
  };
}

distortWallClock();
distortCpuClock();
os.availableParallelism = () => CORES;
syncBuiltinESMExports();
