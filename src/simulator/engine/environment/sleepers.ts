/**
 * Tracks "sleepers": nodes that are down or paused, and may act when they return. A trial cannot
 * end just because the other nodes are silent. Only the `note…` methods change state.
 */
import { paddedBytes } from "../bits/bit-plan.js";
import type { TrialRun } from "../trial-run.js";
import { has } from "./effects.js";
import { NEVER, ticksLeft } from "./environment.js";
import type { PlannedOutage } from "./planned-faults.js";

/** After a partition, a connection retries within the length of the partition plus this margin. */
const RESEND_MS = 1000;
/**
 * How long a node with randomly timed turns must be awake, in multiples of `turnTicks`, to count as having had a turn.
 * `turnTicks` is at least two periods, so the probability of no turn in that time is at most e^-16. That is the one in
 * ten million that ending.ts accepts for a Poisson wait.
 */
const RANDOM_TURNS = 8;

const repeatsForever = ({ every, ends }: PlannedOutage): boolean => every > 0 && ends === undefined;

/** Whether the outage is active on either side of the step boundary at `tick`. */
const lastsAround = (outage: PlannedOutage, tick: number): boolean =>
  ticksLeft(outage, tick - 1) > 0 || ticksLeft(outage, tick) > 0;

/** Decodes a node's churn state; see LIVES_AT in assembly/runtime/layout/context.ts. */
const isUp = (life: number): boolean => (life & 1) === 1;
const nextChangeOf = (life: number): number => life >>> 1;

export class Sleepers {
  readonly #run: TrialRun;
  readonly #turnTicks: number;
  /** Outages that stop nodes temporarily, split into finite ones and ones that repeat forever. */
  readonly #finite: readonly PlannedOutage[];
  readonly #repeated: readonly PlannedOutage[];
  /** Whether nodes without the rumor send messages too. */
  #haveRequests = false;
  /** Under churn: the nodes with no turn since the silence began; undefined until the first silent step. */
  #awaitingTurn: number[] | undefined;
  /** The tick by which all other nodes will have had a turn. */
  #turnsDoneAt = 0;

  /** @param turnTicks the number of ticks within which every awake node has a turn */
  constructor(run: TrialRun, turnTicks: number) {
    const { outages } = run.task.plan.environment;
    const stopping = outages.filter((each) => has(each, "stopsNodes") && each.until < NEVER);
    this.#run = run;
    this.#turnTicks = turnTicks;
    this.#finite = stopping.filter((each) => !repeatsForever(each));
    this.#repeated = stopping.filter(repeatsForever);
  }

  /** true while a temporary outage is active. Outages that repeat forever do not count. */
  areAway(tick: number): boolean {
    for (const outage of this.#finite) if (ticksLeft(outage, tick) > 0) return true;
    return false;
  }

  /** Whether any sleeper may come back: under churn, or from any outage with an end, repeated or not. */
  mayReturn(tick: number): boolean {
    const hasChurn = this.#run.task.plan.environment.churn !== 0;
    return hasChurn || [...this.#finite, ...this.#repeated].some((each) => lastsAround(each, tick));
  }

  /** true while a temporary partition may still delay messages on connections. */
  mayHoldMessages(tick: number): boolean {
    const { environment, clock } = this.#run.task.plan;
    const resendTicks = clock.kind === "event" ? RESEND_MS / clock.tickMs : 0;
    return environment.partitions.some(({ from, until }) => {
      // After the partition ends, a connection retries within the partition's length plus a margin.
      const length = until - from;
      const lastRetry = until + length + resendTicks;
      return until < NEVER && tick >= from && tick <= lastRetry;
    });
  }

  /** Whether a permanent pause has begun. Messages to its nodes are never delivered. */
  holdForever(tick: number): boolean {
    return this.#run.task.plan.environment.outages.some(
      (outage) => has(outage, "holdsMessages") && outage.until >= NEVER && outage.from < tick,
    );
  }

  noteRequests(): void {
    this.#haveRequests = true;
  }

  noteEndOfSilence(): void {
    this.#awaitingTurn = undefined;
  }

  /**
   * Under churn, records which nodes stay up long enough for a turn. Must run after each silent step, before `areIdle`.
   */
  noteSilentStep(tick: number): void {
    const { churn, churnForgets } = this.#run.task.plan.environment;
    if (churn === 0 || churnForgets) return;
    const lives = this.#run.words.subarray(this.#run.at("lives") / 4);
    const stopping = this.#stoppingAt(tick);
    const turnEnd = tick + this.#turnTicks;
    const awaitingTurn: number[] = [];
    for (const node of this.#awaitingTurn ?? this.#nodesWithWork()) {
      const life = lives[node]!;
      // The churn of a node is not computed while an outage keeps it down.
      const outage = stopping.find(({ index }) => this.#isHit(node, index));
      const staysUpForTurn = outage === undefined && isUp(life) && nextChangeOf(life) > turnEnd;
      if (staysUpForTurn) {
        this.#turnsDoneAt = turnEnd;
        continue;
      }
      // A node that is gone for good is dropped from the list.
      const mayHaveLaterTurn = (outage?.until ?? nextChangeOf(life)) < NEVER;
      if (mayHaveLaterTurn) awaitingTurn.push(node);
    }
    this.#awaitingTurn = awaitingTurn;
  }

  /** Whether every node that could act has had a turn since the network fell silent. */
  areIdle(tick: number, quietTicks: number): boolean {
    return (
      this.#areChurnedIdle(tick) &&
      this.#repeated.every((each) => tick <= each.from || quietTicks >= this.#ticksToWake(each))
    );
  }

  /** The time in which each node of a repeated outage has a turn, if it ever has one. */
  #ticksToWake({ from, until, every }: PlannedOutage): number {
    const { timer, periodTicks } = this.#run.task.plan.clock;
    const awakeTicks = every - (until - from);
    if (awakeTicks <= 0) return 0;
    if (awakeTicks >= this.#turnTicks) return every + this.#turnTicks;
    // Turns and outages repeat together after the least common multiple of their periods.
    if (timer === "periodic")
      return (every * periodTicks) / greatestCommonDivisor(every, periodTicks);
    // Randomly timed turns: wait until the node's awake spells add up to RANDOM_TURNS times `turnTicks`.
    return (RANDOM_TURNS * this.#turnTicks * every) / awakeTicks;
  }

  #areChurnedIdle(tick: number): boolean {
    const { churn, churnForgets } = this.#run.task.plan.environment;
    if (churn === 0) return true;
    // A node that returns without its state has no news to spread.
    if (churnForgets) return !this.#actsWithoutNews;
    return this.#awaitingTurn?.length === 0 && tick >= this.#turnsDoneAt;
  }

  /** Whether nodes without the rumor have work to do, such as pulling. */
  get #actsWithoutNews(): boolean {
    const rumorDiesOut = this.#run.task.plan.dies;
    return !rumorDiesOut && (!this.#run.isRumor || this.#haveRequests);
  }

  /** The nodes that may send in their next turn: the informed ones, or all if nodes act without the rumor too. */
  #nodesWithWork(): number[] {
    const { words, task, isRumor } = this.#run;
    const informedAt = isRumor && !this.#actsWithoutNews ? this.#run.at("informed") : undefined;
    const nodes: number[] = [];
    for (let node = 0; node < task.plan.nodes; node++) {
      if (informedAt === undefined || hasBit(words, informedAt, node)) nodes.push(node);
    }
    return nodes;
  }

  /** The outages that stop nodes around a tick. Permanent outages come first. */
  #stoppingAt(tick: number): { readonly index: number; readonly until: number }[] {
    return this.#run.task.plan.environment.outages
      .flatMap((outage, index) => {
        const isStopping = has(outage, "stopsNodes") && lastsAround(outage, tick);
        return isStopping ? [{ index, until: outage.until }] : [];
      })
      .sort((a, b) => b.until - a.until);
  }

  /** The bit path stores one bit field per outage. The other paths store one outage mask per node. */
  #isHit(node: number, outage: number): boolean {
    const { words, task } = this.#run;
    const { outageHits, hitBits } = task.plan.fields;
    return hitBits === undefined
      ? hasBit(words, outageHits!.at + 4 * node, outage)
      : hasBit(words, hitBits.at + outage * paddedBytes(task.plan.nodes), node);
  }
}

/** @param at the address of a field of bits */
function hasBit(words: Uint32Array, at: number, bit: number): boolean {
  return ((words[at / 4 + (bit >>> 5)]! >>> bit) & 1) === 1;
}

function greatestCommonDivisor(a: number, b: number): number {
  return b === 0 ? a : greatestCommonDivisor(b, a % b);
}
