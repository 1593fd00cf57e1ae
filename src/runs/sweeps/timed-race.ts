/**
 * A race whose cost is a time on this machine. Such times drift, so the settings take turns: each pass gives one trial
 * to every setting that may still be the fastest, and only times of the same pass are compared.
 */
import { isSurelyFaster } from "../../shared/statistics/times.js";
import { Race, type RaceOptions, type RaceTrial, type Standing } from "./race.js";
import { inPassOrder } from "./turns.js";

/** The risk of a wrong verdict after one pass. It is low, because there is a verdict after every pass. */
const RISK = 0.01;
/** Fewer trials say too little about how much the times vary. */
const TRIALS_MIN = 5;

export class TimedRace extends Race {
  readonly #options: RaceOptions;
  /** By setting, and then by pass. */
  readonly #times: (number | null)[][];
  #pass = -1;
  /** The settings whose turn is still to come in this pass. */
  #waiting: Standing[] = [];

  constructor(options: RaceOptions) {
    super(options);
    this.#options = options;
    this.#times = Array.from({ length: options.settings }, () => []);
  }

  /** The caller must `keep` each trial before it asks for the next. */
  override next(): ReturnType<Race["next"]> {
    if (this.#waiting.length === 0) this.#waiting = inPassOrder(this.#contenders(), ++this.#pass);
    const standing = this.#waiting.shift();
    return standing && this.begin(standing.setting);
  }

  override keep(setting: number, trial: RaceTrial): void {
    this.#times[setting]![this.#pass] = trial.cost;
    super.keep(setting, trial);
  }

  /** The settings that may be faster than the choice, including those that meet the goals too. */
  override rivals(): Standing[] {
    const choice = this.choice();
    return this.standings().filter(
      (each) => each !== choice && each.state !== "missed" && !this.#beats(choice, each),
    );
  }

  /** The settings of the next pass. One that is slower than the leader sits out, until the leader misses a goal. */
  #contenders(): Standing[] {
    const open = this.standings().filter(({ state }) => state !== "missed");
    const mayRun = (each: Standing): boolean => this.mayRunAgain(each);
    const leader = open.find((each) => each.state === "met" || mayRun(each));
    const contenders = open.filter((each) => !this.#beats(leader, each));
    const isWon =
      contenders.length === 1 &&
      leader?.state === "met" &&
      leader.trials >= this.#options.trialsMin;
    return isWon ? [] : contenders.filter(mayRun).sort((a, b) => a.setting - b.setting);
  }

  #beats(fast: Standing | undefined, slow: Standing): boolean {
    if (fast === undefined || Math.min(fast.trials, slow.trials) < TRIALS_MIN) return false;
    const times = this.#times[fast.setting]!;
    const others = this.#times[slow.setting]!;
    return isSurelyFaster(times, others, this.#options.settings, RISK);
  }
}
