/**
 * Detects that the coverage has levelled off under churn. Some nodes have always just returned and still "lag", so in
 * a large cluster only chance could cover them all.
 *
 * This is not the opposite of "progress" in ending.ts. There one more informed node earns more rounds, as it must on a
 * long ring. Here such a gain is noise, and a falling coverage, which is no progress, is not steady either.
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
const RETURNS = { perNode: 4, more: 50 };

export class SteadyState {
  readonly #returnsPerRound: number;
  /** Until this round, planned work and faults may change the coverage. */
  readonly #plannedRounds: number;
  readonly #mayStall: boolean;
  /** Whether informed nodes stop spreading. */
  readonly #dies: boolean;
  #nearlyAllRound = Infinity;
  /** The share of nodes that lag, and the round since which it has stayed within the noise. */
  #level = { share: 1, since: 0 };

  /** @returns undefined if the trial may not end by levelling off */
  static of(stop: StopRule, dies = false): SteadyState | undefined {
    return stop.goesOn?.returnsPerRound === undefined ? undefined : new SteadyState(stop, dies);
  }

  private constructor({ goesOn, neededRounds = 0, minRounds = 0 }: StopRule, dies: boolean) {
    this.#returnsPerRound = goesOn!.returnsPerRound!;
    this.#plannedRounds = Math.max(neededRounds, minRounds);
    this.#mayStall = goesOn!.mayStall === true;
    this.#dies = dies;
  }

  /** Call it after every step. A level must last as long as the trial took to reach it, or to reach NEARLY_ALL. */
  isReachedAfter(rounds: number, { informed, live }: Record<"informed" | "live", number>): boolean {
    if (live === 0) return false;
    const isNearlyAll = informed >= NEARLY_ALL * live;
    if (isNearlyAll) this.#nearlyAllRound = Math.min(this.#nearlyAllRound, rounds);
    const lagging = this.#level.share * live;
    const root = Math.sqrt(Math.max(1, lagging));
    const rise = live - informed - lagging;
    // While few nodes know, even fast growth would be within the noise.
    const isTooEarly = rounds <= this.#plannedRounds || informed <= NOISE.rise * root;
    if (isTooEarly || rise < -NOISE.fall * root || rise > NOISE.rise * root) {
      this.#level = { share: 1 - informed / live, since: rounds };
      return false;
    }
    // The counts cannot tell nodes that have just returned from those behind a bottleneck.
    if (this.#mayStall && !isNearlyAll) return false;
    const { since } = this.#level;
    // A rumor that dies comes in waves, whose crests look level. Churn must first replace the informed nodes too.
    const replaced = this.#dies && !isNearlyAll ? live : lagging;
    // If few nodes return, the same ones keep lagging, and the trial is only slow.
    const turnoverRounds = (RETURNS.perNode * replaced + RETURNS.more) / this.#returnsPerRound;
    const waitRounds = Math.max(turnoverRounds, Math.min(since, this.#nearlyAllRound));
    return rounds >= Math.ceil(since + waitRounds);
  }
}
