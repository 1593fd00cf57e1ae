/** A timer of a user's kernel file that no trial lasts long enough for. A leak behind it would go unnoticed. */
import { trimmed } from "./units.js";

/** Both times are simulated ones. */
export interface UnfiredTimer {
  readonly delayMs: number;
  readonly trialMs: number;
}

export function unfiredTimerWords({ delayMs, trialMs }: UnfiredTimer): string {
  return `a trial lasted only ${trimmed(trialMs / 1000)} s, so your timer of ${trimmed(delayMs / 1000)} s never fired: use the event clock with a longer period`;
}
