/** Searches for cheap cases that reach the probes of the steps: it changes the cases that reach rare probes. */
import type { Protocol } from "../../src/protocols/protocol.js";
import { InputError, TrialFailure } from "../../src/shared/errors.js";
import type { SeededStream } from "../../src/shared/seeded.js";
import { stateBytes, type Case } from "../../test/cases/run-case.js";
import { allProbes, withProbes } from "../mutants/probes.ts";
import { Machine, TooLong, type Script } from "./bundle.ts";
import { CaseMaker } from "./random.ts";
import { MEMORY_BYTES, planCase, runOnBackend } from "./trial.ts";

/** A case that was run. */
export interface Found {
  readonly protocol: string;
  readonly settings: Case;
  readonly outcome: string;
  readonly turns: number;
  /** Estimated time in ms. It is counted, so it is the same on every machine. */
  readonly cost: number;
  /** The probes that were reached, each with the number of times. */
  readonly hits: ReadonlyMap<number, number>;
}

const TURNS_MAX = 1_500_000;
/** A trial with a higher limit on iterations may have a larger state. */
const BYTES_PER_TURN = 5;
/** A probe is a goal for each of these numbers of hits: an error in its code seldom shows at the first hit. */
const LEVELS = [1, 4, 32];
const TOO_LONG_COST = 60;
const REFUSED_COST = 0.3;
/** The first part of a search generates only new cases. Later this share of the cases is new. */
const FRESH_SHARE = 0.15;

export class Search {
  /** The first case that gave each kind of failure. */
  readonly failures = new Map<string, Case>();
  readonly #counts: Uint32Array;
  readonly #machine: Machine;

  constructor(script: Script) {
    const { length } = allProbes(script);
    const text = withProbes(script, 0, length, "")
      .replace(/^if \(globalThis\.\$hit[^]*?^\}/m, "")
      .replace(/\$hits\[(\d+)\] \|\| \$hit\(\d+\)/g, "$$counts[$1]++");
    this.#counts = new Uint32Array(length);
    this.#machine = new Machine(text, MEMORY_BYTES, this.#counts);
  }

  /** @returns undefined for a case that is refused, too large or too long, or that fails */
  async runTrial(
    protocol: string,
    settings: Case,
    turnsMax = TURNS_MAX,
  ): Promise<Found | undefined> {
    try {
      const planned = await planCase(protocol, settings);
      const bytes = stateBytes(planned.plan);
      if (planned.plan.memoryBytes > MEMORY_BYTES || bytes > BYTES_PER_TURN * turnsMax)
        return undefined;
      this.#counts.fill(0);
      const outcome = runOnBackend(this.#machine, planned, turnsMax);
      const turns = turnsMax - this.#machine.fuel[0]!;
      const hits = new Map<number, number>();
      let all = 0;
      for (let probe = 0; probe < this.#counts.length; probe++) {
        const count = this.#counts[probe]!;
        if (count > 0) hits.set(probe, count);
        all += count;
      }
      const cost = 1 + all / 200_000 + turns / 50_000 + bytes / 500_000;
      return { protocol, settings, outcome, turns, cost, hits };
    } catch (error) {
      if (error instanceof InputError || error instanceof TooLong) return undefined;
      if (!(error instanceof TrialFailure)) throw error;
      const kind = `${protocol}: ${error.message.replace(/\d+/g, "N")}`;
      if (!this.failures.has(kind)) this.failures.set(kind, settings);
      return undefined;
    }
  }

  /**
   * @param known cases of the protocol to begin with
   * @param budget the search ends when its cases had this cost
   * @returns each new case that was at some time the cheapest for a goal
   */
  async run(
    protocol: Protocol,
    known: readonly Found[],
    budget: number,
    stream: SeededStream,
  ): Promise<Found[]> {
    const drawer = new CaseMaker(protocol, stream);
    const goals = new Goals();
    for (const each of known) goals.add(each);
    const found: Found[] = [];
    for (let spent = 0; spent < budget;) {
      const isFresh = goals.isEmpty || spent < FRESH_SHARE * budget || stream.unit() < FRESH_SHARE;
      const settings = isFresh ? drawer.fresh() : drawer.changed(goals.parent(stream).settings);
      const finished = await this.runTrial(protocol.id, settings);
      const wasTooLong = this.#machine.fuel[0]! < 0;
      this.#machine.fuel[0] = 0;
      spent += finished?.cost ?? (wasTooLong ? TOO_LONG_COST : REFUSED_COST);
      if (finished !== undefined && goals.add(finished)) found.push(finished);
    }
    return found;
  }
}

/** The cheapest case for each probe and level. */
class Goals {
  readonly #goals = new Map<number, { best: Found; reached: number }>();

  get isEmpty(): boolean {
    return this.#goals.size === 0;
  }

  /** @returns true when the case is the first for a goal, or clearly cheaper */
  add(found: Found): boolean {
    let isBest = false;
    for (const [probe, count] of found.hits) {
      for (let level = 0; count >= (LEVELS[level] ?? Infinity); level++) {
        const key = probe * LEVELS.length + level;
        const goal = this.#goals.get(key) ?? { best: found, reached: 0 };
        if (goal.reached++ === 0) this.#goals.set(key, goal);
        else if (found.cost < 0.8 * goal.best.cost) goal.best = found;
        isBest ||= goal.best === found;
      }
    }
    return isBest;
  }

  /** Picks a case of a goal that few cases reached. Cheap cases are preferred. */
  parent(stream: SeededStream): Found {
    const weightOf = (reached: number, { cost }: Found): number => 1 / (reached * Math.sqrt(cost));
    let sum = 0;
    for (const { best, reached } of this.#goals.values()) sum += weightOf(reached, best);
    let left = stream.unit() * sum;
    for (const goal of this.#goals.values()) {
      left -= weightOf(goal.reached, goal.best);
      if (left > 0) continue;
      // A goal that its own children never reach must not stay the rarest.
      goal.reached += 0.2;
      return goal.best;
    }
    return this.#goals.values().next().value!.best;
  }
}
