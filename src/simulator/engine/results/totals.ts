/**
 * Sums the counters of all workers after each step: a round, or a window of ticks on the event clock. The counters are
 * in the trial's memory as f64[worker][step % COUNT_RING][counter]. SENT, LOST and so on are indexes of counters.
 */
import {
  ACTIVE,
  BYTES,
  CARRIED,
  COUNTERS,
  CROSS_DC,
  CROSS_RACK,
  DUPLICATED,
  INFORMED,
  KIND_COUNTS,
  LAST_TICK,
  LIVE,
  LIVE_INFORMED,
  LOST,
  REDUNDANT,
  REQUESTED,
  REQUESTS_ARRIVED,
  SENT,
  UNDER_WAY,
  WAITING,
} from "../../../../assembly/runtime/layout/counters.js";
import { kindMeasures } from "../../metrics/kinds.js";
import type { Activity } from "../ending.js";
import { COUNT_RING } from "../plan/engine-fields.js";
import type { Column } from "./series.js";
import { OutageTicks, Spread } from "./spread.js";
import type { StepCounts, TrialRun } from "../trial-run.js";

/** Each message kind has two counters, messages and bytes. Those of kind 0, a node's turn, are skipped. */
const FIRST_KIND_COUNTER = KIND_COUNTS + 2;

/** Reads the counters of closed steps, and keeps the running totals. */
export class Totals {
  rounds = 0;
  /** The number of rumor messages that the network duplicated. */
  duplicates = 0;
  readonly outages: OutageTicks;
  readonly spread: Spread;
  readonly #run: TrialRun;
  readonly #stepTicks: number;
  #inFlight = 0;
  /** Copies of the rumor that were sent, and have neither arrived nor been lost. */
  #rumorCopiesInFlight = 0;
  /** Some models report when a node last received something. This is that tick in the current step, or -1. */
  #reportedTick = -1;
  /** The cumulative messages and bytes of each message kind, in pairs. */
  readonly #kindTotals: number[];
  readonly #kindColumns: readonly Column[];
  /** A step's counters, summed over all workers. */
  readonly #stepCounters: Float64Array;
  /** Where the counters begin in the trial's memory, as an index of 8-byte numbers. */
  readonly #countsIndex: number;

  constructor(run: TrialRun, stepTicks: number) {
    this.#run = run;
    this.#stepTicks = stepTicks;
    this.outages = new OutageTicks(run.task.plan.environment);
    this.spread = new Spread(run, stepTicks, this.outages);
    this.#kindTotals = new Array<number>(2 * run.task.plan.kinds.length).fill(0);
    this.#kindColumns = kindMeasures(run.task.plan.kinds).map((name) => run.writer.measure(name));
    this.#stepCounters = new Float64Array(FIRST_KIND_COUNTER + this.#kindTotals.length);
    this.#countsIndex = run.at("counts") / 8;
    this.#recordKindTotals();
  }

  /**
   * Closes a step, whose messages have all been sent, and on a round clock received. It adds the step's counts to the
   * series and the running totals, and returns those that decide whether the trial goes on.
   * @param covered the number of informed nodes, if the protocol measures that itself
   */
  close(step: number, covered?: number): Activity {
    const run = this.#run;
    const { plan } = run.task;
    const stepCounters = this.#sum(step % COUNT_RING);
    const total = (counter: number): number => stepCounters[counter]!;
    // `gained` counts newly informed nodes. `sent`, `lost` and `redundant` count copies of the rumor, but no requests.
    const gained = total(INFORMED);
    const sent = total(SENT);
    const requests = total(REQUESTED);
    const lost = total(LOST);
    const redundant = total(REDUNDANT);
    const isEventClock = plan.clock.kind === "event";
    const time = isEventClock ? (step + 1) * this.#stepTicks : step + 1;
    // The numbers of informed and of live nodes before this step.
    const reachBefore = run.reach;
    const canNodesGoDown = plan.environment.mortal;
    if (canNodesGoDown) run.live = total(LIVE);
    // If nodes can go down, a rumor's informed nodes are recounted in each step instead of accumulated.
    const isRecounted = canNodesGoDown && run.isRumor;
    const informedNodes = isRecounted ? total(LIVE_INFORMED) : (covered ?? run.informed + gained);
    const counts: StepCounts = {
      sent,
      requests,
      lost,
      redundant,
      bytes: total(BYTES),
      carriedBytes: total(CARRIED),
      crossDcBytes: total(CROSS_DC),
      crossRackBytes: total(CROSS_RACK),
    };
    run.note(time, informedNodes, gained, counts);
    if (isEventClock) {
      this.outages.advanceTo(time);
      this.spread.note(step, reachBefore, gained, this.#reportedTick);
    }
    this.rounds = isEventClock ? time / plan.clock.periodTicks : time;
    this.duplicates += total(DUPLICATED);

    // UNDER_WAY is the change in the messages in flight. The "contacts" fast path does not count it, so there the
    // change follows from sends and arrivals.
    const arrived = gained + redundant + total(REQUESTS_ARRIVED);
    this.#inFlight += plan.path === "contacts" ? sent + requests - arrived : total(UNDER_WAY);
    this.#rumorCopiesInFlight += sent - lost - gained - redundant;
    run.writer.counts.inFlight.add(this.#inFlight);
    for (let index = 0; index < this.#kindTotals.length; index++)
      this.#kindTotals[index]! += total(FIRST_KIND_COUNTER + index);
    this.#recordKindTotals();

    return {
      sent,
      requests,
      gained,
      active: total(ACTIVE),
      inFlight: this.#inFlight,
      copies: this.#rumorCopiesInFlight,
      waiting: total(WAITING),
    };
  }

  /** Records the cumulative messages and bytes per node, for each message kind. */
  #recordKindTotals(): void {
    const { plan } = this.#run.task;
    if (plan.kinds.length === 0) return;
    this.#run.addToDigest(this.#kindTotals);
    this.#kindColumns.forEach((column, index) => column.add(this.#kindTotals[index]! / plan.nodes));
  }

  /** Sums the workers' counter tables in one slot of their rings. Also sets #reportedTick. */
  #sum(slot: number): Float64Array {
    const { doubles, task } = this.#run;
    const stepCounters = this.#stepCounters;
    this.#reportedTick = -1;
    for (let worker = 0; worker < task.plan.workers; worker++) {
      const tableIndex = this.#countsIndex + (worker * COUNT_RING + slot) * COUNTERS;
      for (let i = 0; i < stepCounters.length; i++) {
        // Worker 0 overwrites the sums of the previous step.
        const sumSoFar = worker === 0 ? 0 : stepCounters[i]!;
        stepCounters[i] = sumSoFar + doubles[tableIndex + i]!;
      }
      // LAST_TICK holds tick + 1, so that 0 means no report.
      this.#reportedTick = Math.max(this.#reportedTick, doubles[tableIndex + LAST_TICK]! - 1);
    }
    return stepCounters;
  }
}
