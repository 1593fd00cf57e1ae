/**
 * Searches for the smallest change to the user's configuration that meets the goals: one key if possible, else two.
 *
 * A "dial" is a key that the search may change. Its "positions" are the numbers to try, ordered from the fastest crash
 * detection to the slowest. Along them, detection times and tolerated pauses rise while traffic and false alarms fall,
 * so bisection finds the nearest position that is sufficient.
 *
 * A candidate is a `Values` object, which has a number for every key. Its `Study` simulates it. A candidate should meet
 * the goals with a safety margin, and is then confirmed on fresh seeds.
 */
import type { GoalRecord } from "../../../records/run/record.js";
import { lacksOnlyTrials } from "../../../simulator/metrics/goals.js";
import { profileOf, type Dial } from "./profiles.js";
import { refusal } from "./read/configuration.js";
import type { Values } from "./read/rules.js";
import { valueText } from "./read/values.js";
import { isNeedlessGoal } from "./stalls/needless.js";
import type { Question, Study } from "./study.js";

/** This many trials are enough to drop a candidate that clearly misses a goal. */
const QUICK_TRIALS = 6;
/** Traffic that differs by less than this fraction counts as equal. */
const BYTES_NOISE = 0.03;

/**
 * The fraction by which detection times, the pause to survive and the user's measured freezes ("stalls") are
 * lengthened for safety, since real nodes also wait for disks. If no candidate passes, the search is repeated without.
 */
const MARGIN = 0.1;
/** The search gives up after this many candidates have failed on fresh seeds. */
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

/** Whether a candidate must detect a crash sooner, later, both, or needs no change. */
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
  /** Maps a dial's short key, "probe_interval", to the full key in `Values`, "gossip_lan.probe_interval". */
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
    return this.#dials.map(({ key, values: positions }) => {
      const ends = [Math.min(...positions), Math.max(...positions)];
      return `${key} from ${ends.map((end) => this.#text(key, end)).join(" to ")}`;
    });
  }

  /**
   * Lists the candidates along one dial, with the other dials unchanged.
   * @param candidate selects the dial: the first in which it differs from the user's values, or else the first dial
   * @returns the dial's full `key`, a `ladder` of one candidate per valid position, and a formatter for positions
   */
  ladder(candidate: Values = this.#base.values): {
    key: string;
    ladder: Values[];
    textOf: (value: number) => string;
  } {
    const current = this.#base.values;
    const differs = ({ key }: Dial): boolean =>
      candidate[this.#fullKeys.get(key)!] !== current[this.#fullKeys.get(key)!];
    const dial = this.#dials.find(differs) ?? this.#dials[0]!;
    const positions = dial.values;
    return {
      key: this.#fullKeys.get(dial.key)!,
      ladder: positions
        .map((position) => this.#withPosition(current, dial, position))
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

  /** A dial's position as it is written in the configuration. */
  #text(key: string, position: number): string {
    const { spec } = this.#question.configuration.settings.find(
      (each) => each.key === this.#fullKeys.get(key),
    )!;
    return valueText(spec.form ?? "whole", position);
  }

  #studyOf(values: Values): Study {
    const isBase = Object.keys(values).every((key) => values[key] === this.#base.values[key]);
    return isBase ? this.#base : this.#studies.of(values);
  }

  async #smallestChange(): Promise<Study | undefined> {
    const { values } = this.#base;
    const bestPerDial = await Promise.all(this.#dials.map((dial) => this.#nearest(values, dial)));
    const found = bestPerDial.filter((study) => study !== undefined);
    // Search pairs of dials unless one key is enough. One dial is not always one key: a dependent key may follow it.
    const isOneKeyEnough = found.some((study) => this.#changedKeyCount(study) === 1);
    if (isOneKeyEnough) return this.#cheapest(found);
    const [first, ...others] = this.#dials as [Dial, ...Dial[]];
    const pairs = others.flatMap((second) =>
      DIRECTIONS.map((direction) => this.#searchPair(first, direction, second)),
    );
    const twoKeyChanges = (await Promise.all(pairs)).filter((study) => study !== undefined);
    return this.#cheapest([...found, ...twoKeyChanges]);
  }

  /** Turns `first` in `direction`, one position at a time, until some position of `second` meets the goals. */
  async #searchPair(first: Dial, direction: Direction, second: Dial): Promise<Study | undefined> {
    const { values } = this.#base;
    const need = await this.#neededChange(values);
    const isNeededDirection = need === "both" || need === direction;
    // A direction that no goal asks for is tried with only one partner: the next dial in the list.
    const isMainPartner = second === this.#dials[1];
    if (!isNeededDirection && !isMainPartner) return undefined;
    const secondPositions = second.values;
    const oppositeEnd = direction === "slower" ? secondPositions[0]! : secondPositions.at(-1)!;
    for (const position of this.#positionsBeyond(values, first, direction)) {
      const turned = this.#withPosition(values, first, position);
      if (turned === undefined) continue;
      const found = await this.#nearest(turned, second);
      if (found !== undefined) return found;
      // Turn `second` fully the other way. If even that cannot compensate for `first`, further steps are useless.
      const compensated = this.#withPosition(turned, second, oppositeEnd);
      if (compensated === undefined) return undefined;
      if (await this.#mustMove(compensated, opposite(direction))) return undefined;
    }
    return undefined;
  }

  /** The dial's positions beyond its position in `from`, the nearest first. */
  #positionsBeyond(from: Values, { key, values: positions }: Dial, direction: Direction): number[] {
    const current = from[this.#fullKeys.get(key)!]!;
    // A sign is 1 if the numbers rise in its direction, and -1 if they fall.
    const slowerSign = Math.sign(positions[1]! - positions[0]!);
    const sign = direction === "slower" ? slowerSign : -slowerSign;
    return positions.filter((each) => sign * (each - current) > 0).sort((a, b) => sign * (a - b));
  }

  /** `from` with the dial set to `position`, or undefined if the real system or its model would refuse the result. */
  #withPosition(
    from: Values,
    { key, along: dependentChanges }: Dial,
    position: number,
  ): Values | undefined {
    const byShortKey = Object.fromEntries(
      [...this.#fullKeys].map(([shortKey, fullKey]) => [shortKey, from[fullKey]!]),
    );
    const turned = { ...byShortKey, [key]: position };
    // Another key may have to follow, or the system may round this one.
    const adjusted = { ...turned, ...dependentChanges?.(turned) };
    const candidate = Object.fromEntries(
      Object.entries(adjusted).map(([shortKey, value]) => [this.#fullKeys.get(shortKey)!, value]),
    );
    return refusal(this.#question.configuration, candidate) === undefined ? candidate : undefined;
  }

  /** The study of the dial's nearest position that meets all goals. That is `from` itself if it needs no change. */
  async #nearest(from: Values, dial: Dial): Promise<Study | undefined> {
    const need = await this.#neededChange(from);
    if (need === "nothing") return this.#studyOf(from);
    if (need === "both") return undefined;
    const candidates = this.#positionsBeyond(from, dial, need)
      .map((position) => this.#withPosition(from, dial, position))
      .filter((candidate) => candidate !== undefined);
    // Distant positions are slow to simulate, so take growing steps from the near end until one is far enough, then
    // bisect. Both indexes start just outside the list.
    let tooNear = -1;
    let farEnough = candidates.length;
    for (let step = 2; farEnough - tooNear > 1; step *= 3) {
      const isBisecting = farEnough < candidates.length;
      const next = isBisecting
        ? Math.floor((tooNear + farEnough) / 2)
        : Math.min(tooNear + step, farEnough - 1);
      if (await this.#mustMove(candidates[next]!, need)) tooNear = next;
      else farEnough = next;
    }
    const found = candidates[farEnough];
    if (found === undefined) return undefined;
    // Moving this far may have broken a goal that needs the opposite direction.
    return (await this.#neededChange(found)) === "nothing" ? this.#studyOf(found) : undefined;
  }

  /** Which way these values must move. */
  async #neededChange(values: Values): Promise<NeededChange> {
    const faster = await this.#mustMove(values, "faster");
    const slower = await this.#mustMove(values, "slower");
    if (faster) return slower ? "both" : "faster";
    return slower ? "slower" : "nothing";
  }

  /** Whether the values must move in this direction: they miss a goal with the margin, or did so on fresh seeds. */
  async #mustMove(values: Values, direction: Direction): Promise<boolean> {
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
    // A goal can stay undecided merely because there are too few trials. Accept it: no candidate could do better.
    const isPromising = (goal: GoalRecord): boolean =>
      goal.state === "met" || lacksOnlyTrials(goal);
    return (await goalsInDirection()).some((goal) => !isPromising(goal) || isTight(goal, margin));
  }

  /** Whether the goals on false alarms hold for the requested pause and the stalls, both lengthened by the margin. */
  async #survives(study: Study, margin: number): Promise<boolean> {
    const pauseMs = Math.round((this.#question.pauseMs ?? 0) * (1 + margin));
    // `safeMs` is the longest pause that the timeouts guarantee to be safe. A longer one must be simulated.
    if (pauseMs > study.safeMs) {
      // `isProofTight` marks a system whose false alarms begin soon after `safeMs`, which leaves no room for a margin.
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

/** Whether the user asks that a pause is survived, or limits the needless failovers that stalls cause. */
function hasPauseGoal({ pauseMs, goals }: Question): boolean {
  return pauseMs !== undefined || goals.some(isNeedlessGoal);
}

/** Whether an upper limit on a time would be missed if the time were longer by the margin. */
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

/** The direction that helps a goal: faster for an upper limit on time, slower for one on bytes or false alarms. */
function directionOf({ unit, comparison }: GoalRecord): Direction {
  const ofUpperLimit = unit === "ms" ? "faster" : "slower";
  return comparison.startsWith("<") ? ofUpperLimit : opposite(ofUpperLimit);
}
