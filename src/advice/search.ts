/**
 * Searches for the smallest change that meets the goals: one key if possible, otherwise two. Each adjustable key (a
 * "dial") has a list of values, from the fastest crash detection to the slowest. Along that list, detection times and
 * tolerated pauses rise while traffic and alarms fall, so bisection finds the nearest sufficient value. That value must
 * meet the goals with a margin, and is then confirmed on fresh seeds.
 */
import type { GoalRecord } from "../records/run/record.js";
import { lacksOnlyTrials } from "../simulator/metrics/goals.js";
import { profileOf, type Dial } from "./profiles.js";
import { refusal } from "./read/configuration.js";
import type { Values } from "./read/rules.js";
import { valueText } from "./read/values.js";
import { isNeedlessGoal } from "./stalls/needless.js";
import type { Question, Study } from "./study.js";

/** This many trials are enough to drop values that clearly miss a goal. */
const QUICK_TRIALS = 6;
/** Traffic that differs by less than this fraction counts as equal. */
const BYTES_NOISE = 0.03;

/** The safety margin added to pauses, stalls and detection times. If no value passes, the search is repeated without it. */
const MARGIN = 0.1;
/** The search gives up after this many values have failed on fresh seeds. */
const CONFIRMATIONS_MAX = 4;

export interface Advised {
  /** The confirming study, on fresh seeds. */
  readonly study: Study;
  readonly margin: number;
}

interface Studies {
  /** Returns the same object for the same values. */
  readonly of: (values: Values) => Study;
  /** Creates a full-size study on unused seeds. */
  readonly fresh: (values: Values) => Study;
}

const DIRECTIONS = ["faster", "slower"] as const;
type Direction = (typeof DIRECTIONS)[number];

/** Whether a set of values must detect a crash sooner, later, both, or needs no change. */
type NeededChange = "faster" | "slower" | "both" | "nothing";

export class Search {
  readonly #question: Question;
  /** The study of the user's current values. */
  readonly #base: Study;
  readonly #studies: Studies;
  /** For each candidate that failed confirmation, the directions in which it still needs to change. */
  readonly #failed = new Map<Study, readonly Direction[]>();
  /** The safety margin of the current pass of `best`. */
  #margin = 0;
  readonly #dials: readonly Dial[];
  /** Full names of the keys, by their names without a block. */
  readonly #fullKeys: ReadonlyMap<string, string>;

  constructor(question: Question, base: Study, studies: Studies) {
    this.#question = question;
    this.#base = base;
    this.#studies = studies;
    this.#dials = profileOf(question.configuration).dials;
    this.#fullKeys = new Map(Object.keys(base.values).map((key) => [key.replace(/.*\./, ""), key]));
  }

  /** "phi_convict_threshold from 5 to 16", for each key. */
  ranges(): string[] {
    return this.#dials.map(({ key, values }) => {
      const ends = [Math.min(...values), Math.max(...values)];
      return `${key} from ${ends.map((end) => this.#text(key, end)).join(" to ")}`;
    });
  }

  /**
   * A "ladder": one set of values for each valid value of a dial, with the other dials unchanged.
   * @param changed selects the first dial that differs from the user's values (default: the first dial)
   */
  ladder(changed: Values = this.#base.values): {
    key: string;
    ladder: Values[];
    textOf: (value: number) => string;
  } {
    const { values } = this.#base;
    const differs = ({ key }: Dial): boolean =>
      changed[this.#fullKeys.get(key)!] !== values[this.#fullKeys.get(key)!];
    const dial = this.#dials.find(differs) ?? this.#dials[0]!;
    return {
      key: this.#fullKeys.get(dial.key)!,
      ladder: dial.values
        .map((value) => this.#withValue(values, dial, value))
        .filter((each) => each !== undefined),
      textOf: (value) => this.#text(dial.key, value),
    };
  }

  /** Returns the smallest confirmed change, "unconfirmed" if every candidate failed on fresh seeds, or undefined. */
  async best(): Promise<Advised | "unconfirmed" | undefined> {
    for (const margin of [MARGIN, 0]) {
      this.#margin = margin;
      // A candidate that fails confirmation goes into `#failed`, so the next search finds another one.
      for (;;) {
        const found = await this.#smallestChange();
        if (found === undefined) break;
        // The user's own values are no change to recommend: they already missed a goal, or left it undecided.
        if (found === this.#base) break;
        const study = this.#studies.fresh(found.values);
        const missed = await Promise.all(
          DIRECTIONS.map((direction) => this.#misses(study, direction, 0)),
        );
        if (!missed.includes(true)) return { study, margin };
        this.#failed.set(
          found,
          DIRECTIONS.filter((_, index) => missed[index]),
        );
        if (this.#failed.size >= CONFIRMATIONS_MAX) return "unconfirmed";
      }
    }
    return this.#failed.size > 0 ? "unconfirmed" : undefined;
  }

  #text(key: string, value: number): string {
    const { spec } = this.#question.configuration.settings.find(
      (each) => each.key === this.#fullKeys.get(key),
    )!;
    return valueText(spec.form ?? "whole", value);
  }

  #studyOf(values: Values): Study {
    const isBase = Object.keys(values).every((key) => values[key] === this.#base.values[key]);
    return isBase ? this.#base : this.#studies.of(values);
  }

  async #smallestChange(): Promise<Study | undefined> {
    const { values } = this.#base;
    // Try each dial alone. A result may change no key, if none is needed, or two, if a dependent key must follow.
    const bestPerDial = await Promise.all(this.#dials.map((dial) => this.#nearest(values, dial)));
    const found = bestPerDial.filter((study) => study !== undefined);
    if (found.some((study) => this.#changedKeyCount(study) === 1)) return this.#cheapest(found);
    // No result changes exactly one key. So pair the first dial with each other one, and choose from all results.
    const [first, ...others] = this.#dials as [Dial, ...Dial[]];
    const pairs = others.flatMap((second) => this.#searchPairs(first, second));
    const twoKeyChanges = (await Promise.all(pairs)).filter((study) => study !== undefined);
    return this.#cheapest([...found, ...twoKeyChanges]);
  }

  /** Searches two dials, once per direction: steps `first` that way until some value of `second` meets the goals. */
  #searchPairs(first: Dial, second: Dial): Promise<Study | undefined>[] {
    const { values } = this.#base;
    return DIRECTIONS.map(async (direction) => {
      const need = await this.#neededChange(values);
      const fastest = second.values[0]!;
      const slowest = second.values.at(-1)!;
      // Stepping `first` in a direction that no goal needs is tried with only one partner: the dial at index 1.
      const isNeeded = need === "both" || need === direction;
      if (!isNeeded && second !== this.#dials[1]) return undefined;
      for (const value of this.#valuesBeyond(values, first, direction)) {
        const stepped = this.#withValue(values, first, value);
        if (stepped === undefined) continue;
        const found = await this.#nearest(stepped, second);
        if (found !== undefined) return found;
        // Turn `second` fully the other way. If even that cannot compensate for `first`, further steps are useless.
        const extreme = this.#withValue(
          stepped,
          second,
          direction === "slower" ? fastest : slowest,
        );
        if (extreme === undefined || (await this.#needsChange(extreme, opposite(direction))))
          return undefined;
      }
      return undefined;
    });
  }

  /** The values of a key beyond the present one, the nearest first. */
  #valuesBeyond(from: Values, { key, values }: Dial, direction: Direction): number[] {
    const current = from[this.#fullKeys.get(key)!]!;
    // 1 if the key's value rises in this direction, -1 if it falls. `values` is ordered from fastest to slowest.
    const sign = Math.sign(values[1]! - values[0]!) * (direction === "slower" ? 1 : -1);
    return values.filter((value) => sign * (value - current) > 0).sort((a, b) => sign * (a - b));
  }

  /** The values with one key changed; undefined when the system or the model refuses them. */
  #withValue(from: Values, { key, along }: Dial, value: number): Values | undefined {
    const byShortName = Object.fromEntries(
      [...this.#fullKeys].map(([name, fullName]) => [name, from[fullName]!]),
    );
    const changed = { ...byShortName, [key]: value };
    // `along` adds dependent changes: another key that must follow, or this key as the system rounds it.
    const all = Object.entries({ ...changed, ...along?.(changed) });
    const values = Object.fromEntries(all.map(([name, each]) => [this.#fullKeys.get(name)!, each]));
    return refusal(this.#question.configuration, values) === undefined ? values : undefined;
  }

  /** The study of the dial's nearest value that meets all goals. That is `from` itself if it needs no change. */
  async #nearest(from: Values, dial: Dial): Promise<Study | undefined> {
    const need = await this.#neededChange(from);
    if (need === "nothing") return this.#studyOf(from);
    if (need === "both") return undefined;
    const ladder = this.#valuesBeyond(from, dial, need)
      .map((value) => this.#withValue(from, dial, value))
      .filter((values) => values !== undefined);
    // Distant values are slow to simulate, so search exponentially from the near end, then bisect.
    // Invariant: `ladder[low]` is not enough and `ladder[high]` is. Both start just outside the list.
    let low = -1;
    let high = ladder.length;
    for (let step = 2; high - low > 1; step *= 3) {
      const hasUpperBound = high < ladder.length;
      const next = hasUpperBound ? Math.floor((low + high) / 2) : Math.min(low + step, high - 1);
      if (await this.#needsChange(ladder[next]!, need)) low = next;
      else high = next;
    }
    const found = ladder[high];
    return found && (await this.#neededChange(found)) === "nothing"
      ? this.#studyOf(found)
      : undefined;
  }

  /** Which way these values must move. It combines the yes-or-no answers of `#needsChange` for both directions. */
  async #neededChange(values: Values): Promise<NeededChange> {
    const faster = await this.#needsChange(values, "faster");
    const slower = await this.#needsChange(values, "slower");
    if (faster) return slower ? "both" : "faster";
    return slower ? "slower" : "nothing";
  }

  /** Whether the values must move in this direction: they miss a goal with the margin, or did so on fresh seeds. */
  async #needsChange(values: Values, direction: Direction): Promise<boolean> {
    const study = this.#studyOf(values);
    const failedConfirmation = this.#failed.get(study)?.includes(direction) === true;
    return failedConfirmation || this.#misses(study, direction, this.#margin);
  }

  /** Whether any goal that pushes in this direction is missed or uncertain. */
  async #misses(study: Study, direction: Direction, margin: number): Promise<boolean> {
    if (direction === "slower" && !(await this.#survives(study, margin))) return true;
    // `goals(0)` lists the goals without running a trial.
    if ((await study.goals(0)).every((goal) => directionOf(goal) !== direction)) return false;
    const goalsInDirection = async (count?: number): Promise<GoalRecord[]> =>
      (await study.goals(count)).filter((goal) => directionOf(goal) === direction);
    const quick = await goalsInDirection(QUICK_TRIALS);
    if (quick.some(({ state }) => state === "missed")) return true;
    // Accept a goal that only lacks trials, since no value could do better. It is reported as undecided.
    const isPromising = (goal: GoalRecord): boolean =>
      goal.state === "met" || lacksOnlyTrials(goal);
    return (await goalsInDirection()).some((goal) => !isPromising(goal) || isTight(goal, margin));
  }

  /** Whether the pause and the stalls are survived, when they are longer by the margin. */
  async #survives(study: Study, margin: number): Promise<boolean> {
    const pauseMs = Math.round((this.#question.pauseMs ?? 0) * (1 + margin));
    // `safeMs` is the longest pause that the timeouts guarantee to be safe. A longer one must be simulated.
    if (pauseMs > study.safeMs) {
      // If alarms begin soon after `safeMs`, the pass with a margin accepts only pauses that the timeouts guarantee.
      if (margin > 0 && profileOf(this.#question.configuration).pauses.isProofTight) return false;
      if ((await study.pauseOf(pauseMs))!.alarms > 0) return false;
    }
    return (await study.stallGoals(1 + margin)).every(({ state }) => state === "met");
  }

  #changedKeyCount({ values }: Study): number {
    return Object.keys(values).filter((key) => values[key] !== this.#base.values[key]).length;
  }

  /**
   * Chooses the change with the fewest keys. Ties go to the least traffic if there is a pause goal, and then to the
   * longest tolerated pause.
   */
  async #cheapest(studies: readonly Study[]): Promise<Study | undefined> {
    const fewest = Math.min(...studies.map((study) => this.#changedKeyCount(study)));
    const smallest = [...new Set(studies)].filter(
      (study) => this.#changedKeyCount(study) === fewest,
    );
    if (smallest.length < 2) return smallest[0];
    let costs = await Promise.all(
      smallest.map(async (study) => ({
        study,
        bytes: await study.bytes(),
        pause: (await study.longestPause()) ?? 0,
      })),
    );
    if (hasPauseGoal(this.#question)) {
      const least = Math.min(...costs.map(({ bytes }) => bytes));
      costs = costs.filter(({ bytes }) => bytes <= least * (1 + BYTES_NOISE));
    }
    return costs.sort((a, b) => b.pause - a.pause || a.bytes - b.bytes)[0]?.study;
  }
}

function hasPauseGoal({ pauseMs, goals }: Question): boolean {
  return pauseMs !== undefined || goals.some(isNeedlessGoal);
}

/** Whether a limit on a time would be missed if the time were longer by the margin. Real nodes also wait for disks. */
function isTight(
  { unit, comparison, of, value, ci95, limit }: GoalRecord,
  margin: number,
): boolean {
  // A mean is judged by the upper end of its confidence interval.
  const ms = (of === "mean" ? ci95[1] : value) ?? 0;
  return unit === "ms" && comparison.startsWith("<") && ms * (1 + margin) > limit;
}

function opposite(direction: Direction): Direction {
  return direction === "faster" ? "slower" : "faster";
}

/** A time limit needs faster settings. A limit on bytes or alarms needs slower ones. */
function directionOf({ unit, comparison }: GoalRecord): Direction {
  const ofUpperLimit = unit === "ms" ? "faster" : "slower";
  return comparison.startsWith("<") ? ofUpperLimit : opposite(ofUpperLimit);
}
