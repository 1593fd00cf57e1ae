/**
 * Reconstructs coverage tick by tick. Live and informed nodes are counted only at the end of a
 * step, so the values at earlier ticks are derived from the number of nodes that each tick
 * informed.
 */
import { NEVER } from "../environment/planned-faults.js";
import { nextChange, type EnvironmentPlan } from "../environment/environment.js";
import { has } from "../environment/effects.js";
import { COUNT_RING } from "../plan/engine-fields.js";
import type { TrialRun } from "../trial-run.js";

/** The number of nodes that are up or will return, and how many of them are informed. */
interface NodeCounts {
  readonly informed: number;
  readonly live: number;
}

/** Stands for a tick that does not exist. It is less than every real tick. */
const NO_TICK = -1;

/** Finds the "outage changes" of each step: the ticks at which outages take nodes down or bring them back. */
export class OutageTicks {
  /** The first and the last such tick of the current step; undefined when it has none. */
  first: number | undefined;
  last: number | undefined;
  readonly #environment: EnvironmentPlan;
  #next: number;

  constructor(environment: EnvironmentPlan) {
    // nextChange also finds partitions, outages that stop no process, and the advance notice of an outage. Drop those.
    const outages = environment.outages
      .filter((outage) => has(outage, "endsProcess") && outage.from < NEVER)
      .map((outage) => ({ ...outage, notice: 0 }));
    this.#environment = { ...environment, outages, partitions: [] };
    this.#next = nextChange(this.#environment, NO_TICK);
  }

  /** Advances to the step that ends before the tick `end`, and sets `first` and `last` for it. */
  advanceTo(end: number): void {
    this.first = this.last = undefined;
    for (; this.#next < end; this.#next = nextChange(this.#environment, this.#next)) {
      this.first ??= this.#next;
      this.last = this.#next;
    }
  }
}

/** Collects the coverage curve: a point for each tick at which the counts of informed or live nodes changed. */
export class Spread {
  readonly points = { ticks: [] as number[], informed: [] as number[], live: [] as number[] };
  lastInformedTick = 0;
  readonly #run: TrialRun;
  readonly #stepTicks: number;
  readonly #outages: OutageTicks;

  constructor(run: TrialRun, stepTicks: number, outages: OutageTicks) {
    this.#run = run;
    this.#stepTicks = stepTicks;
    this.#outages = outages;
  }

  /**
   * Adds the points of a finished step. Some models count the nodes that each tick informs, which gives a point per
   * tick. Other models only report the last tick at which a node received something, which gives a point per step.
   * @param before the counts at the start of the step. `run.reach` must already hold those at its end
   * @param gainedInStep the sum of the step's counts per tick
   * @param reportedTick the tick that the model reported in this step, or NO_TICK
   */
  note(step: number, before: NodeCounts, gainedInStep: number, reportedTick: number): void {
    const { informed, live } = this.#run.reach;
    this.lastInformedTick = Math.max(this.lastInformedTick, reportedTick);
    const isUnchanged = gainedInStep === 0 && informed === before.informed && live === before.live;
    // The first step always gets a point.
    if (isUnchanged && step > 0) return;
    const hasOutageChange = this.#outages.last !== undefined;
    if (gainedInStep > 0 || (hasOutageChange && this.#countsGainsPerTick())) {
      this.#addPointPerTick(step, before, gainedInStep);
      return;
    }
    // Otherwise the step gets a single point: at the arrival that the model reported, or else at its end.
    const isReported = reportedTick > NO_TICK && informed > before.informed;
    const stepEndTick = (step + 1) * this.#stepTicks;
    this.#add(isReported ? reportedTick : stepEndTick, informed, live);
  }

  /** Whether the model counts the nodes that each tick informs. A rumor does. Other models show it by a first gain. */
  #countsGainsPerTick(): boolean {
    const { isRumor, informings: gainedInTrial } = this.#run;
    return isRumor || gainedInTrial > 0;
  }

  /**
   * Adds a point for each tick that informed a node, and for the step's last outage change. An outage change alters the
   * counts by an unknown amount, so they are known only from the step's start or end up to such a change:
   *
   *     step start            first change          last change              step end
   *         |-- start + gains so far --|-- no points --|-- end - gains still to come --|
   *
   * Without an outage change, all counts are derived from the end, so churn appears to happen at the start of the step.
   */
  #addPointPerTick(step: number, before: NodeCounts, gainedInStep: number): void {
    const { doubles, task } = this.#run;
    const { informed, live } = this.#run.reach;
    const { first: firstChange = NO_TICK, last: lastChange = NO_TICK } = this.#outages;
    const ticks = this.#stepTicks;
    // The nodes informed in each tick are in the field "gains": f64[worker][step % COUNT_RING][tick within the step].
    const firstTableAt =
      this.#run.at("gains") / Float64Array.BYTES_PER_ELEMENT + (step % COUNT_RING) * ticks;
    let gainedSoFar = 0;
    for (let offset = 0; offset < ticks; offset++) {
      const tick = step * ticks + offset;
      let gainedInTick = 0;
      for (let worker = 0; worker < task.plan.workers; worker++) {
        gainedInTick += doubles[firstTableAt + worker * COUNT_RING * ticks + offset]!;
      }
      gainedSoFar += gainedInTick;
      if (gainedInTick > 0) this.lastInformedTick = Math.max(this.lastInformedTick, tick);
      if (gainedInTick === 0 && tick !== lastChange) continue;
      // Without an outage change, both bounds are NO_TICK, so every tick is known from the end.
      const isKnownFromStart = tick < firstChange;
      const isKnownFromEnd = tick >= lastChange;
      if (isKnownFromStart) this.#add(tick, before.informed + gainedSoFar, before.live);
      else if (isKnownFromEnd) this.#add(tick, informed - gainedInStep + gainedSoFar, live);
    }
  }

  #add(tick: number, informed: number, live: number): void {
    this.points.ticks.push(tick);
    this.points.informed.push(informed);
    this.points.live.push(live);
  }
}
