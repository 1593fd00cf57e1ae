/**
 * Detects that the coverage has levelled off under churn. Some nodes have always just returned and still "lag", so in
 * a large cluster only chance could cover them all.
 */
import type { StopRule } from "../scenario/scenario.js";

/** The highest coverage below 100 % whose time a trial reports. */
const NEARLY_ALL = 0.999;
/**
 * The number of lagging nodes varies by about its square root. It has left a level once it has fallen or risen by this
 * many roots. A level may itself be a lucky low, so a rise needs more.
 */
const NOISE = { fall: 4, rise: 8 };
/** Churn explains a lag once this many nodes have returned during its level: enough to replace those that lag. */
const RETURNS = { perLaggingNode: 4, more: 50 };

export class SteadyState {
  readonly #returnsPerRound: number;
  /** Until this round, planned work and faults may change the coverage. */
  readonly #plannedRounds: number;
  #nearlyAllRound = Infinity;
  /** The share of nodes that lag, and the round since which it has stayed within the noise. */
  #level = { share: 1, since: 0 };

  /** @returns undefined if the trial may not end by levelling off */
  static of({ goesOn, neededRounds = 0, minRounds = 0 }: StopRule): SteadyState | undefined {
    if (goesOn?.returnsPerRound === undefined) return undefined;
    return new SteadyState(goesOn.returnsPerRound, Math.max(neededRounds, minRounds));
  }

  private constructor(returnsPerRound: number, plannedRounds: number) {
    this.#returnsPerRound = returnsPerRound;
    this.#plannedRounds = plannedRounds;
  }

  /** Call it after every step. A level must last as long as the trial took to reach it, or to reach NEARLY_ALL. */
  isReachedAfter(rounds: number, { informed, live }: Record<"informed" | "live", number>): boolean {
    if (live === 0) return false;
    if (informed >= NEARLY_ALL * live)
      this.#nearlyAllRound = Math.min(this.#nearlyAllRound, rounds);
    const lagging = this.#level.share * live;
    const root = Math.sqrt(Math.max(1, lagging));
    const rise = live - informed - lagging;
    // While few nodes know, even fast growth would be within the noise.
    const isTooEarly = rounds <= this.#plannedRounds || informed <= NOISE.rise * root;
    if (isTooEarly || rise < -NOISE.fall * root || rise > NOISE.rise * root) {
      this.#level = { share: 1 - informed / live, since: rounds };
      return false;
    }
    const { since } = this.#level;
    // If few nodes return, the same ones keep lagging, and the trial is only slow.
    const turnoverRounds =
      (RETURNS.perLaggingNode * lagging + RETURNS.more) / this.#returnsPerRound;
    const waitRounds = Math.max(turnoverRounds, Math.min(since, this.#nearlyAllRound));
    return rounds >= Math.ceil(since + waitRounds);
  }
}
