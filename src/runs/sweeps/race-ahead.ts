/**
 * Runs a race speculatively on many threads, with the same outcome as on one. A race (race.ts) searches for the
 * cheapest setting that meets all goals. It requests one trial at a time, and receives results in that order. Idle
 * threads run the trials that it is likely to request next; unused results are discarded.
 */
import type { Race } from "./race.js";

/** One trial of one setting (a combination of values under test). Both are indexes from 0. */
export interface RaceStep {
  readonly setting: number;
  readonly trial: number;
}

/** A setting may run ahead of the race by as many trials as the race has used of it, but at least by this many. */
const TRIALS_AHEAD_MIN = 8;

export class RaceAhead<Result> {
  readonly #race: Race;
  readonly #trialsMax: number;
  readonly #use: (step: RaceStep, result: Result) => void;
  /** Indexed by setting, then by trial. A running trial has an entry without a result. */
  readonly #results: (Result | undefined)[][];
  /** The number of trials of each setting that the race has received. */
  readonly #used: number[];
  /** The trial whose result the race needs next; undefined once the race is over. */
  #awaited: RaceStep | undefined;

  /** @param use passes a result to the race */
  constructor(
    race: Race,
    { settings, trialsMax }: { readonly settings: number; readonly trialsMax: number },
    use: (step: RaceStep, result: Result) => void,
  ) {
    this.#race = race;
    this.#trialsMax = trialsMax;
    this.#use = use;
    this.#results = Array.from({ length: settings }, () => []);
    this.#used = new Array<number>(settings).fill(0);
    this.#awaited = race.next();
  }

  get isOver(): boolean {
    return this.#awaited === undefined;
  }

  /** The next trial for a free thread, or undefined when no trial is useful. */
  next(): RaceStep | undefined {
    const setting = this.#awaited && this.#chooseSetting(this.#awaited);
    if (setting === undefined) return undefined;
    const results = this.#results[setting]!;
    const trial = results.length;
    results.push(undefined); // Marks the trial as running.
    return { setting, trial };
  }

  /** Accepts results in any order, and passes them to the race in the order it requested them. */
  keep({ setting, trial }: RaceStep, result: Result): void {
    this.#results[setting]![trial] = result;
    while (this.#awaited !== undefined) {
      const step = this.#awaited;
      const found = this.#results[step.setting]![step.trial];
      if (found === undefined) return;
      this.#used[step.setting]!++;
      this.#use(step, found);
      this.#awaited = this.#race.next();
    }
  }

  /** Chooses the setting to run next. The awaited trial comes first, if it has not started; all others are guesses. */
  #chooseSetting(awaited: RaceStep): number | undefined {
    const hasAwaitedStarted = awaited.trial < this.#startedCount(awaited.setting);
    if (!hasAwaitedStarted) return awaited.setting;
    // The race gives every setting at least one trial.
    const untried = this.#results.findIndex(({ length }) => length === 0);
    if (untried >= 0) return untried;
    if (this.#canRunAhead(awaited.setting)) return awaited.setting;
    // Rivals are the undecided settings that may still turn out to be the cheapest.
    return this.#race.rivals().find((rival) => this.#canRunAhead(rival.setting))?.setting;
  }

  #canRunAhead(setting: number): boolean {
    const used = this.#used[setting]!;
    const allowedAhead = Math.max(TRIALS_AHEAD_MIN, used);
    return this.#startedCount(setting) < Math.min(this.#trialsMax, used + allowedAhead);
  }

  /** The number of trials of the setting that are running or finished. */
  #startedCount(setting: number): number {
    return this.#results[setting]!.length;
  }
}
