/** The part of a benchmark's time that is left without the waits for a core, which other programs cause. */
import { moment, runningMs, type Moment } from "../../../shared/running-clock.js";

export { moment, runningMs, type Moment };

/** Share of the time between two moments in which the thread could run. */
export function ranShare(from: Moment, to: Moment): number {
  const share = 1 - (to.waitedNs - from.waitedNs) / ((to.ms - from.ms) * 1e6);
  // The two clocks may disagree slightly, which can give a share near or below zero. Then ignore the wait.
  return share > 0.01 ? share : 1;
}
