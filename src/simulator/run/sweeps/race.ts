/**
 * A "race" chooses the next trial in the search for the cheapest setting that meets all goals. Every setting gets one
 * trial, which shows its cost. After that, a setting gets more trials only if it may meet the goals, and costs less
 * than the cheapest setting that is known to meet them. Expensive settings get no second trial.
 * A "setting" here is one combination of the swept values.
 */
import type { Goal } from "../../metrics/goal-statistics.js";
import {
  isBeyondTrials,
  judgeGoals,
  worstState,
  type GoalResult,
  type TrialEvidence,
} from "../../metrics/goals.js";
import { meanInterval } from "../../../shared/statistics/interval.js";
import { sum } from "../../../shared/statistics/sum.js";

export interface RaceTrial extends TrialEvidence {
  /** The measure to optimise, or null if the trial has no value for it. Such a setting cannot be chosen. */
  readonly cost: number | null;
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
/** Assumed relative error of a cost until a setting has two trials. */
const INITIAL_RELATIVE_STDDEV = 0.05;
/** The confidence level of each decision. It is high because settings are judged many times. */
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
    return setting === undefined ? undefined : { setting, trial: this.#trialsBegun[setting]!++ };
  }

  keep(setting: number, trial: RaceTrial): void {
    this.#trials[setting]!.push(trial);
    this.#standings[setting] = this.#judge(setting);
  }

  get trials(): number {
    return sum(this.#trials, (each) => each.length);
  }

  /**
   * For the strictest upper limit on an hourly rate: the number of trials in which its event must stay unseen to prove
   * the goal. At 99 % confidence, they must last long enough that the limit rate would give 4.6 events. Undefined if
   * there is no such goal, or no trial has finished.
   */
  unseenTrials(): { readonly goal: Goal; readonly trials: number } | undefined {
    const [goal] = this.#options.goals
      .filter(({ unit, limit, comparison }) => {
        return unit === "per hour" && limit > 0 && comparison.startsWith("<");
      })
      .sort((a, b) => a.limit - b.limit);
    const hours = this.#trials.flat().map((trial) => trial.hours);
    const totalHours = sum(hours);
    if (goal === undefined || totalHours === 0) return undefined;
    const hoursNeeded = -Math.log(1 - LOOK_LEVEL) / goal.limit;
    return { goal, trials: Math.ceil((hoursNeeded * hours.length) / totalHours) };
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
    const { trialsMin, trialsMax } = this.#options;
    const choice = this.choice();
    const mayRunAgain = ({ setting, goals }: Standing): boolean => {
      const hasUndecidableGoal = goals.some(isBeyondTrials);
      return this.#trialsBegun[setting]! < (hasUndecidableGoal ? trialsMin : trialsMax);
    };
    const [rival] = this.rivals()
      .filter(mayRunAgain)
      .sort(
        (a, b) =>
          this.#signedCost(a) - this.#signedCost(b) ||
          this.#trialsBegun[a.setting]! - this.#trialsBegun[b.setting]!,
      );
    if (rival !== undefined) return rival.setting;
    if (choice === undefined) return undefined;
    if (this.#trialsBegun[choice.setting]! < trialsMin) return choice.setting;
    // Otherwise try another passing setting whose cost is statistically tied with the choice.
    return this.standings()
      .filter(
        (each) =>
          each.state === "met" &&
          each !== choice &&
          this.#lowestPlausibleCost(each) < this.#signedCost(choice),
      )
      .find(({ setting }) => this.#trialsBegun[setting]! < trialsMin)?.setting;
  }

  /** The cost, signed so that lower is always better. */
  #signedCost({ cost }: Standing): number {
    return cost === null ? Infinity : cost * this.#options.direction;
  }

  /** The lowest signed cost that is consistent with the trials of a setting. */
  #lowestPlausibleCost(standing: Standing): number {
    const { setting, cost } = standing;
    if (cost === null) return this.#trials[setting]!.length === 0 ? -Infinity : Infinity;
    const error =
      (this.#relativeStddev() * Math.abs(cost)) / Math.sqrt(this.#trials[setting]!.length);
    return this.#signedCost(standing) - STANDARD_ERRORS * error;
  }

  /** Standard deviation of the cost divided by its mean, pooled over all settings with two trials or more. */
  #relativeStddev(): number {
    let squares = 0;
    let degreesOfFreedom = 0;
    for (const trials of this.#trials) {
      if (trials.length < 2) continue;
      const { mean, stddev } = meanInterval(trials.map(({ cost }) => cost ?? 0));
      if (mean === 0 || stddev === null) continue;
      squares += (trials.length - 1) * (stddev / mean) ** 2;
      degreesOfFreedom += trials.length - 1;
    }
    return degreesOfFreedom === 0 ? INITIAL_RELATIVE_STDDEV : Math.sqrt(squares / degreesOfFreedom);
  }

  #judge(setting: number): Standing {
    const trials = this.#trials[setting]!;
    const costs = trials.map(({ cost }) => cost);
    const known = costs.filter((cost) => cost !== null);
    const hasAllCosts = known.length === trials.length && trials.length > 0;
    const goals = judgeGoals(this.#options.goals, trials, LOOK_LEVEL).map((result) =>
      this.#withMinimumTrials(result),
    );
    // A setting is undecided until its first trial. After that, one without a cost cannot be chosen, so it counts as
    // missing its goals.
    const stateAfterTrials = (): Standing["state"] => (hasAllCosts ? worstState(goals) : "missed");
    return {
      setting,
      trials: trials.length,
      cost: hasAllCosts ? meanInterval(known).mean : null,
      state: trials.length === 0 ? "undecided" : stateAfterTrials(),
      goals,
    };
  }

  /** Keeps a goal undecided until the setting has had `trialsMin` trials, unless its verdict is already final. */
  #withMinimumTrials(result: GoalResult): GoalResult {
    if (result.trials >= this.#options.trialsMin || result.value === null) return result;
    // An early miss is final if a node died, or if the goal is on the mean or on the worst trial.
    const { of: statistic } = result;
    const worst = result.comparison.startsWith("<") ? "max" : "min";
    const isMissFinal = result.nodeDied === true || statistic === "mean" || statistic === worst;
    if (result.state === "missed" && isMissFinal) return result;
    // More trials cannot decide this goal.
    if (isBeyondTrials(result)) return result;
    // It is already undecided, and has no estimate of the trials needed that could be raised.
    if (result.state === "undecided" && result.trialsNeeded === undefined) return result;
    const trialsNeeded = Math.max(this.#options.trialsMin, result.trialsNeeded ?? 0);
    return { ...result, state: "undecided", trialsNeeded };
  }
}
