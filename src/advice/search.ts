/**
 * The smallest change that meets the goals: one key, else two. Times and pauses grow along the values of a key, and
 * bytes and alarms fall. So bisection finds the nearest value that is enough.
 */
import type { GoalRecord } from "../records/run/record.js";
import { PROFILES, type Dial } from "./profiles.js";
import { refusal } from "./read/configuration.js";
import type { Values } from "./read/rules.js";
import { valueText } from "./read/values.js";
import type { Question, Study } from "./study.js";

/** This many trials are enough to drop values that clearly miss a goal. */
const QUICK_TRIALS = 6;
/** Bytes that differ by less are equal. */
const BYTES_NOISE = 0.03;

/** Whether a set of values must detect a crash sooner, later, both, or needs no change. */
type Need = "faster" | "slower" | "both" | "nothing";

export class Search {
  readonly #question: Question;
  readonly #base: Study;
  readonly #studyOf: (values: Values) => Study;
  readonly #dials: readonly Dial[];
  /** Full names of the keys, by their names without a block. */
  readonly #keys: ReadonlyMap<string, string>;

  /** @param studyOf must return the same object for the same values */
  constructor(question: Question, base: Study, studyOf: (values: Values) => Study) {
    this.#question = question;
    this.#base = base;
    this.#studyOf = studyOf;
    this.#dials = PROFILES[question.configuration.family].dials;
    this.#keys = new Map(Object.keys(base.values).map((key) => [key.replace(/.*\./, ""), key]));
  }

  /** "phi_convict_threshold from 5 to 16", for each key. */
  ranges(): string[] {
    return this.#dials.map(({ key, values }) => {
      const { spec } = this.#question.configuration.settings.find(
        (each) => each.key === this.#keys.get(key),
      )!;
      const ends = [Math.min(...values), Math.max(...values)];
      return `${key} from ${ends.map((end) => valueText(spec.form ?? "whole", end)).join(" to ")}`;
    });
  }

  async best(): Promise<Study | undefined> {
    const { values } = this.#base;
    const single = await Promise.all(this.#dials.map((dial) => this.#nearest(values, dial)));
    const found = single.filter((study) => study !== undefined);
    if (found.some((study) => this.#changes(study) === 1)) return this.#cheapest(found);
    const [first, ...others] = this.#dials as [Dial, ...Dial[]];
    const pairs = others.flatMap((second) => this.#pairs(first, second));
    const double = (await Promise.all(pairs)).filter((study) => study !== undefined);
    return this.#cheapest([...found, ...double]);
  }

  /** Moves the first key step by step in each direction, until the second one can do the rest. */
  #pairs(first: Dial, second: Dial): Promise<Study | undefined>[] {
    const { values } = this.#base;
    return (["faster", "slower"] as const).map(async (direction) => {
      const need = await this.#need(values);
      const [fastest, slowest] = [second.values[0]!, second.values.at(-1)!];
      if (need !== "both" && need !== direction && second !== this.#dials[1]) return undefined;
      for (const value of this.#beyond(values, first, direction)) {
        const moved = this.#with(values, first, value);
        if (moved === undefined) continue;
        const found = await this.#nearest(moved, second);
        if (found !== undefined) return found;
        // Further steps cannot help when the second key, at its end, no longer makes up for this one.
        const end = this.#with(moved, second, direction === "slower" ? fastest : slowest);
        if (end === undefined || (await this.#lacks(end, opposite(direction)))) return undefined;
      }
      return undefined;
    });
  }

  /** The values of a key beyond the present one, the nearest first. */
  #beyond(from: Values, { key, values }: Dial, direction: "faster" | "slower"): number[] {
    const now = from[this.#keys.get(key)!]!;
    const sign = Math.sign(values[1]! - values[0]!) * (direction === "slower" ? 1 : -1);
    return values.filter((value) => sign * (value - now) > 0).sort((a, b) => sign * (a - b));
  }

  /** The values with one key changed; undefined when the system or the model refuses them. */
  #with(from: Values, { key, along }: Dial, value: number): Values | undefined {
    const short = Object.fromEntries([...this.#keys].map(([name, whole]) => [name, from[whole]!]));
    const changed = { ...short, [key]: value };
    const all = Object.entries({ ...changed, ...along?.(changed) });
    const values = Object.fromEntries(all.map(([name, each]) => [this.#keys.get(name)!, each]));
    return refusal(this.#question.configuration, values) === undefined ? values : undefined;
  }

  async #nearest(from: Values, dial: Dial): Promise<Study | undefined> {
    const need = await this.#need(from);
    if (need === "nothing") return this.#studyOf(from);
    if (need === "both") return undefined;
    const ladder = this.#beyond(from, dial, need)
      .map((value) => this.#with(from, dial, value))
      .filter((values) => values !== undefined);
    // Far values are slow to simulate, so the steps grow from the near end.
    let [low, high] = [-1, ladder.length];
    for (let step = 2; high - low > 1; step *= 3) {
      const next = high === ladder.length ? Math.min(low + step, high - 1) : (low + high) >> 1;
      if (await this.#lacks(ladder[next]!, need)) low = next;
      else high = next;
    }
    const found = ladder[high];
    return found && (await this.#need(found)) === "nothing" ? this.#studyOf(found) : undefined;
  }

  async #need(values: Values): Promise<Need> {
    const [faster, slower] = [
      await this.#lacks(values, "faster"),
      await this.#lacks(values, "slower"),
    ];
    return faster && slower ? "both" : faster ? "faster" : slower ? "slower" : "nothing";
  }

  /** Whether a goal that asks for this direction is not surely met. */
  async #lacks(values: Values, direction: "faster" | "slower"): Promise<boolean> {
    const study = this.#studyOf(values);
    const own = async (count?: number): Promise<GoalRecord[]> =>
      (await study.goals(count)).filter((goal) => directionOf(goal) === direction);
    const quick = await own(QUICK_TRIALS);
    // A quantile of few trials is not reliable.
    if (quick.some(({ state, of }) => state === "missed" && (of === "mean" || of === "max")))
      return true;
    if (quick.length > 0 && (await own()).some(({ state }) => state !== "met")) return true;
    const { pauseMs } = this.#question;
    return direction === "slower" && pauseMs !== undefined && !(await study.survives(pauseMs));
  }

  #changes({ values }: Study): number {
    return Object.keys(values).filter((key) => values[key] !== this.#base.values[key]).length;
  }

  /**
   * Chooses the change with the fewest keys, then with the fewest bytes if a pause is required,
   * else with the longest pause.
   */
  async #cheapest(studies: readonly Study[]): Promise<Study | undefined> {
    const fewest = Math.min(...studies.map((study) => this.#changes(study)));
    let costs = await Promise.all(
      studies
        .filter((study) => this.#changes(study) === fewest)
        .map(async (study) => ({
          study,
          bytes: await study.bytes(),
          pause: (await study.longestPause()) ?? 0,
        })),
    );
    if (this.#question.pauseMs !== undefined) {
      const least = Math.min(...costs.map(({ bytes }) => bytes));
      costs = costs.filter(({ bytes }) => bytes <= least * (1 + BYTES_NOISE));
    }
    return costs.sort((a, b) => b.pause - a.pause || a.bytes - b.bytes)[0]?.study;
  }
}

function opposite(direction: "faster" | "slower"): "faster" | "slower" {
  return direction === "faster" ? "slower" : "faster";
}

/** A time limit needs faster settings. A limit on bytes or alarms needs slower ones. */
function directionOf({ unit, comparison }: GoalRecord): "faster" | "slower" {
  return (unit === "ms") === comparison.startsWith("<") ? "faster" : "slower";
}
