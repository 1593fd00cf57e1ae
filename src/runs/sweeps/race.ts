/**
 * A "race" chooses the next trial in the search for the cheapest setting that meets all goals. A "setting" here is one
 * combination of the swept values, and a goal is a limit on a measure.
 *
 * Every setting gets one trial, which shows its cost. The cheapest setting that is known to meet the goals is the
 * "choice". Further trials go to its "rivals": settings that may meet the goals too, and may cost less.
 */
import type { Goal } from "../../simulator/metrics/goal-statistics.js";
import {
  isBeyondTrials,
  judgeGoals,
  worstState,
  type GoalResult,
  type TrialEvidence,
} from "../../simulator/metrics/goals.js";
import { meanInterval } from "../../shared/statistics/interval.js";
import { sum } from "../../shared/statistics/sum.js";

export interface RaceTrial extends TrialEvidence {
  /** The measure to optimise, or null if the trial has no value for it. Such a setting cannot be chosen. */
  readonly cost: number | null;
  /** If true, a cap of the model overflowed, so the cost may be wrong. The setting stays undecided, even without goals. */
  readonly hasOverflow?: boolean;
}

export interface RaceOptions {
  /** How many settings there are. */
  readonly settings: number;
  readonly goals: readonly Goal[];
  /** -1 where a higher value of the measure is better, else 1. */
  readonly direction: 1 | -1;
  /**
   * A setting is known to meet a goal only after this number of trials, because fewer trials may miss rare failures.
   */
  readonly trialsMin: number;
  /** A setting that is undecided after this number of trials stays undecided. */
  readonly trialsMax: number;
}

/** The results of one setting so far. A setting is identified by its index. */
export interface Standing {
  readonly setting: number;
  readonly trials: number;
  /** Mean cost; null without a trial, or when a trial has no cost. */
  readonly cost: number | null;
  readonly state: GoalResult["state"];
  readonly goals: readonly GoalResult[];
}

/** A setting stays in the race while its cost is within this many standard errors of the best (one-sided, 2.5 %). */
const STANDARD_ERRORS = 2;
/** The assumed standard deviation of a cost, as a share of its mean, until some setting has two trials. */
const INITIAL_RELATIVE_STDDEV = 0.05;
/** The confidence level of each "look": a judgement of a setting. It is high because there is one after every trial. */
export const LOOK_LEVEL = 0.99;

export class Race {
  readonly #options: RaceOptions;
  /** The finished trials. Like the next two arrays, it is indexed by setting. */
  readonly #trials: RaceTrial[][];
  /** The number of trials that `next` has handed out, finished or not. */
  readonly #trialsBegun: number[];
  #standings: Standing[];
  #nextUntried = 0;

  constructor(options: RaceOptions) {
    this.#options = options;
    this.#trials = Array.from({ length: options.settings }, () => []);
    this.#trialsBegun = new Array<number>(options.settings).fill(0);
    this.#standings = this.#trials.map((_, setting) => this.#judge(setting));
  }

  /** The next trial that decides something; undefined when nothing is left to decide. */
  next(): { readonly setting: number; readonly trial: number } | undefined {
    const setting =
      this.#nextUntried < this.#options.settings ? this.#nextUntried++ : this.#nextSetting();
    return setting === undefined ? undefined : this.begin(setting);
  }

  protected begin(setting: number): ReturnType<Race["next"]> {
    return { setting, trial: this.#trialsBegun[setting]!++ };
  }

  protected mayRunAgain({ setting, goals }: Standing): boolean {
    const { trialsMin, trialsMax } = this.#options;
    // Some goals stay undecided however many trials run, as when their measure is only a lower bound.
    const hasUndecidableGoal = goals.some(isBeyondTrials) || this.#hasOverflow(setting);
    return this.#trialsBegun[setting]! < (hasUndecidableGoal ? trialsMin : trialsMax);
  }

  /** Records a finished trial, and judges its setting again. */
  keep(setting: number, trial: RaceTrial): void {
    this.#trials[setting]!.push(trial);
    this.#standings[setting] = this.#judge(setting);
  }

  get trials(): number {
    return sum(this.#trials, (each) => each.length);
  }

  /**
   * Estimates in how many trials an event must stay unseen to prove a goal such as "under 1 false alarm per hour". Of
   * several such goals, the strictest counts.
   * @returns undefined if there is no such goal, or no trial has finished
   */
  unseenTrials(): { readonly goal: Goal; readonly trials: number } | undefined {
    const hourlyLimits = this.#options.goals.filter(({ unit, limit, comparison }) => {
      return unit === "per hour" && limit > 0 && comparison.startsWith("<");
    });
    const [goal] = hourlyLimits.sort((a, b) => a.limit - b.limit);
    const hoursOfTrials = this.#trials.flat().map((trial) => trial.hours);
    const totalHours = sum(hoursOfTrials);
    if (goal === undefined || totalHours === 0) return undefined;
    // If events occurred at the limit rate, the chance of seeing none would be exp(-limit × hours). The goal is proved
    // once that chance has fallen to 1 - the confidence level.
    const hoursNeeded = -Math.log(1 - LOOK_LEVEL) / goal.limit;
    return { goal, trials: Math.ceil((hoursNeeded * hoursOfTrials.length) / totalHours) };
  }

  /** All settings, cheapest first. Settings without a cost come last. */
  standings(): Standing[] {
    return this.#standings.toSorted((a, b) => this.#signedCost(a) - this.#signedCost(b));
  }

  /** The cheapest setting that is known to meet every goal. */
  choice(): Standing | undefined {
    return this.standings().find(({ state }) => state === "met");
  }

  /** Undecided settings that may be cheaper than the chosen one. */
  rivals(): Standing[] {
    const choice = this.choice();
    const limit = choice === undefined ? Infinity : this.#signedCost(choice);
    return this.standings().filter(
      (each) => each.state === "undecided" && this.#lowestPlausibleCost(each) < limit,
    );
  }

  /** Once every setting has had a trial: the cheapest rival goes first, then the current choice, then its ties. */
  #nextSetting(): number | undefined {
    const choice = this.choice();
    const rival = this.#nextRival();
    if (rival !== undefined) return rival.setting;
    if (choice === undefined) return undefined;
    const hasTooFewTrials = ({ setting }: Standing): boolean =>
      this.#trialsBegun[setting]! < this.#options.trialsMin;
    if (hasTooFewTrials(choice)) return choice.setting;
    return this.#tiesOf(choice).find(hasTooFewTrials)?.setting;
  }

  /** The cheapest rival that may have another trial. Of two with the same cost, the one with fewer trials. */
  #nextRival(): Standing | undefined {
    const byCostThenTrials = (a: Standing, b: Standing): number =>
      this.#signedCost(a) - this.#signedCost(b) ||
      this.#trialsBegun[a.setting]! - this.#trialsBegun[b.setting]!;
    return this.rivals()
      .filter((each) => this.mayRunAgain(each))
      .sort(byCostThenTrials)[0];
  }

  /** The other settings that meet every goal, and whose cost is within noise of the choice's. */
  #tiesOf(choice: Standing): Standing[] {
    return this.standings().filter(
      (each) =>
        each.state === "met" &&
        each !== choice &&
        this.#lowestPlausibleCost(each) < this.#signedCost(choice),
    );
  }

  /** The cost, signed so that lower is always better. */
  #signedCost({ cost }: Standing): number {
    return cost === null ? Infinity : cost * this.#options.direction;
  }

  /** The lowest signed cost that is consistent with the trials of a setting. */
  #lowestPlausibleCost(standing: Standing): number {
    const { setting, cost } = standing;
    if (this.#hasOverflow(setting)) return -Infinity;
    if (cost === null) return this.#trials[setting]!.length === 0 ? -Infinity : Infinity;
    const standardError =
      (this.#relativeStddev() * Math.abs(cost)) / Math.sqrt(this.#trials[setting]!.length);
    return this.#signedCost(standing) - STANDARD_ERRORS * standardError;
  }

  /** Standard deviation of the cost divided by its mean, pooled over all settings with two trials or more. */
  #relativeStddev(): number {
    let weightedVariances = 0;
    let degreesOfFreedom = 0;
    for (const trials of this.#trials) {
      if (trials.length < 2) continue;
      const { mean, stddev } = meanInterval(trials.map(({ cost }) => cost ?? 0));
      if (mean === 0 || stddev === null) continue;
      weightedVariances += (trials.length - 1) * (stddev / mean) ** 2;
      degreesOfFreedom += trials.length - 1;
    }
    return degreesOfFreedom === 0
      ? INITIAL_RELATIVE_STDDEV
      : Math.sqrt(weightedVariances / degreesOfFreedom);
  }

  #hasOverflow(setting: number): boolean {
    return this.#trials[setting]!.some(({ hasOverflow }) => hasOverflow);
  }

  #judge(setting: number): Standing {
    const trials = this.#trials[setting]!;
    const costs = trials.map(({ cost }) => cost);
    const known = costs.filter((cost) => cost !== null);
    const hasAllCosts = known.length === trials.length && trials.length > 0;
    const goals = judgeGoals(this.#options.goals, trials, LOOK_LEVEL).map((result) =>
      this.#withMinimumTrials(result),
    );
    let state: Standing["state"];
    if (trials.length === 0 || this.#hasOverflow(setting)) state = "undecided";
    else if (hasAllCosts) state = worstState(goals);
    else state = "missed"; // A setting without a cost cannot be chosen.
    return {
      setting,
      trials: trials.length,
      cost: hasAllCosts ? meanInterval(known).mean : null,
      state,
      goals,
    };
  }

  /** Keeps a goal undecided until the setting has had `trialsMin` trials, unless its verdict is already final. */
  #withMinimumTrials(result: GoalResult): GoalResult {
    // The minimum is reached, or there is no value to judge.
    if (result.trials >= this.#options.trialsMin || result.value === null) return result;
    // More trials would not change the verdict.
    if (isFinalMiss(result) || isBeyondTrials(result)) return result;
    // It is already undecided, and has no estimate of the trials needed that could be raised.
    if (result.state === "undecided" && result.trialsNeeded === undefined) return result;
    const trialsNeeded = Math.max(this.#options.trialsMin, result.trialsNeeded ?? 0);
    return { ...result, state: "undecided", trialsNeeded };
  }
}

/** A miss is final after few trials if a node died, or if the goal limits the mean or the worst of the trials. */
function isFinalMiss({ state, nodeDied, of: statistic, comparison }: GoalResult): boolean {
  if (state !== "missed") return false;
  const worst = comparison.startsWith("<") ? "max" : "min";
  return nodeDied === true || statistic === "mean" || statistic === worst;
}
