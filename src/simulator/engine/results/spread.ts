/**
 * Reconstructs coverage tick by tick. Live and informed nodes are counted only at the end of a
 * step, so the values at earlier ticks are derived from the number of nodes that each tick
 * informed.
 */
import { NEVER, nextChange, type EnvironmentPlan } from "../environment/environment.js";
import { has } from "../environment/effects.js";
import { COUNT_RING } from "../plan/plan.js";
import type { TrialRun } from "../trial-run.js";

/** The number of nodes that are up or will return, and how many of them are informed. */
interface NodeCounts {
  readonly informed: number;
  readonly live: number;
}

/** The ticks at which outages take nodes down or bring them back. */
export class OutageTicks {
  /** The first and the last such tick of the current step; undefined when it has none. */
  first: number | undefined;
  last: number | undefined;
  readonly #environment: EnvironmentPlan;
  #next: number;

  constructor(environment: EnvironmentPlan) {
    // nextChange must find only the ticks at which processes stop or restart, so drop all other kinds of change.
    const outages = environment.outages
      .filter((outage) => has(outage, "endsProcess") && outage.from < NEVER)
      .map((outage) => ({ ...outage, notice: 0 }));
    this.#environment = { ...environment, outages, partitions: [] };
    this.#next = nextChange(this.#environment, -1);
  }

  /** Advances to the step that ends before the tick `end`, and sets `first` and `last` for it. */
  pass(end: number): void {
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
   * Adds a step, whose counts must already be recorded in the run.
   * @param gainedInStep nodes that the step informed
   * @param reported for a model that does not count these nodes: the last tick at which an item arrived, or -1
   */
  note(step: number, before: NodeCounts, gainedInStep: number, reported: number): void {
    const { isRumor, informings } = this.#run;
    const { informed, live } = this.#run.reach;
    this.lastInformedTick = Math.max(this.lastInformedTick, reported);
    const isUnchanged = gainedInStep === 0 && informed === before.informed && live === before.live;
    // The first step always gets a point.
    if (isUnchanged && step > 0) return;
    // The counts per tick exist for a rumor, and for any model that has counted an informed node (`informings`).
    const countsInformedPerTick = isRumor || informings > 0;
    const hasOutageChange = this.#outages.last !== undefined;
    if (gainedInStep > 0 || (hasOutageChange && countsInformedPerTick))
      return this.#noteTicks(step, before, gainedInStep);
    // Otherwise the step gets a single point: at the arrival that the model reported, or else at its end.
    const isReported = reported >= 0 && informed > before.informed;
    const stepEndTick = (step + 1) * this.#stepTicks;
    this.#add(isReported ? reported : stepEndTick, informed, live);
  }

  /**
   * Ticks before the step's first outage change are counted forwards from its start, and ticks after the last are
   * counted backwards from its end. Ticks in between get no point, because their counts are unknown. Churn is treated
   * as happening at the start of the step.
   */
  #noteTicks(step: number, before: NodeCounts, gainedInStep: number): void {
    const { doubles, task } = this.#run;
    const { informed, live } = this.#run.reach;
    // Without an outage change, -1 makes all ticks count backwards from the end.
    const { first = -1, last = -1 } = this.#outages;
    const ticks = this.#stepTicks;
    // Each worker has a ring of tables, one per step, with the nodes informed in each tick. This is worker 0's table.
    const firstTableAt = this.#run.at("gains") / 8 + (step % COUNT_RING) * ticks;
    let gainedSoFar = 0;
    for (let offset = 0; offset < ticks; offset++) {
      const tick = step * ticks + offset;
      let gainedInTick = 0;
      for (let worker = 0; worker < task.plan.workers; worker++) {
        gainedInTick += doubles[firstTableAt + worker * COUNT_RING * ticks + offset]!;
      }
      gainedSoFar += gainedInTick;
      if (gainedInTick > 0) this.lastInformedTick = Math.max(this.lastInformedTick, tick);
      if (gainedInTick === 0 && tick !== last) continue;
      if (tick < first) this.#add(tick, before.informed + gainedSoFar, before.live);
      else if (tick >= last) this.#add(tick, informed - gainedInStep + gainedSoFar, live);
    }
  }

  #add(tick: number, informed: number, live: number): void {
    this.points.ticks.push(tick);
    this.points.informed.push(informed);
    this.points.live.push(live);
  }
}
