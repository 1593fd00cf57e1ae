/**
 * Tracks "sleepers": nodes that are down or paused, and may act when they return.
 *
 * Each node that is awake gets a turn, its chance to send, about once per period. ending.ts ends a trial when the
 * network has been silent for so long that every node has had a turn and not used it. Sleepers miss their turns, so
 * this class tells it how much longer to wait. Only the `note…` methods change state.
 */
import { paddedBytes } from "../bits/bit-plan.js";
import type { TrialRun } from "../trial-run.js";
import { has } from "./effects.js";
import { CHURN_CODES, ticksLeft } from "./environment.js";
import { NEVER } from "./planned-faults.js";
import type { PlannedOutage } from "./planned-faults.js";

/** After a partition, a connection retries within the length of the partition plus this margin. */
const RESEND_MS = 1000;
/**
 * A node with randomly timed turns is assumed to have had one after it was awake for this many times `turnTicks`. That
 * is at least 16 periods, so the assumption is wrong with a probability of at most e^-16, or one in ten million.
 */
const RANDOM_TURNS = 8;

/** An outage or a partition lasts for the ticks [from, until). A permanent one has an `until` of NEVER. */
const isTemporary = ({ until }: { readonly until: number }): boolean => until < NEVER;

/** A repeating outage begins each `every` ticks, up to the tick `ends`. */
const repeatsForever = ({ every, ends }: PlannedOutage): boolean => every > 0 && ends === undefined;

/** Whether the outage is active on either side of the step boundary at `tick`. */
const lastsAround = (outage: PlannedOutage, tick: number): boolean =>
  ticksLeft(outage, tick - 1) > 0 || ticksLeft(outage, tick) > 0;

/** A node's `life` is its churn state. Bit 0 is set while it is up, and the rest is the tick of its next change. */
const isUp = (life: number): boolean => (life & 1) === 1;
const nextChangeOf = (life: number): number => life >>> 1;

export class Sleepers {
  readonly #run: TrialRun;
  readonly #turnTicks: number;
  /** The outages that stop nodes temporarily, and happen a finite number of times. */
  readonly #finite: readonly PlannedOutage[];
  /** The outages that stop nodes temporarily, and repeat forever. */
  readonly #repeated: readonly PlannedOutage[];
  /** Whether any request has been sent: a message without the rumor, such as a pull. */
  #haveRequests = false;
  /** Under churn: the nodes with no turn since the silence began; undefined until the first silent step. */
  #awaitingTurn: number[] | undefined;
  /** The tick by which the nodes that have left #awaitingTurn will have had their turn. */
  #turnsDoneAt = 0;

  /** @param turnTicks the number of ticks within which every awake node has a turn */
  constructor(run: TrialRun, turnTicks: number) {
    const { outages } = run.task.plan.environment;
    const stopping = outages.filter((each) => has(each, "stopsNodes") && isTemporary(each));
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
    const hasChurn = this.#run.task.plan.environment.churn !== CHURN_CODES.none;
    return hasChurn || [...this.#finite, ...this.#repeated].some((each) => lastsAround(each, tick));
  }

  /** true while a temporary partition may still delay messages on connections. */
  mayHoldMessages(tick: number): boolean {
    const { environment, clock } = this.#run.task.plan;
    const resendTicks = clock.kind === "event" ? RESEND_MS / clock.tickMs : 0;
    return environment.partitions.some((partition) => {
      const { from, until } = partition;
      // After the partition ends, a connection retries within the partition's length plus a margin.
      const length = until - from;
      const lastRetry = until + length + resendTicks;
      return isTemporary(partition) && tick >= from && tick <= lastRetry;
    });
  }

  /** Whether some sleepers hold their messages forever, because a permanent pause has begun. */
  holdForever(tick: number): boolean {
    return this.#run.task.plan.environment.outages.some(
      (outage) => has(outage, "holdsMessages") && !isTemporary(outage) && outage.from < tick,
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
    // If churn erases the state of nodes, #areChurnedIdle needs no list.
    if (churn === CHURN_CODES.none || churnForgets) return;
    const lives = this.#run.words.subarray(this.#run.at("lives") / 4);
    const stopping = this.#stoppingAt(tick);
    const turnEnd = tick + this.#turnTicks;
    const awaitingTurn: number[] = [];
    for (const node of this.#awaitingTurn ?? this.#nodesWithWork()) {
      const life = lives[node]!;
      // While an outage stops a node, its `life` is not kept up to date, so the outage decides instead.
      const outage = stopping.find(({ index }) => this.#isHit(node, index));
      const staysUpForTurn = outage === undefined && isUp(life) && nextChangeOf(life) > turnEnd;
      if (staysUpForTurn) {
        this.#turnsDoneAt = turnEnd;
        continue;
      }
      const changesAt = outage?.until ?? nextChangeOf(life);
      const isGoneForGood = changesAt >= NEVER;
      if (!isGoneForGood) awaitingTurn.push(node);
    }
    this.#awaitingTurn = awaitingTurn;
  }

  /** Whether every node that could act has had a turn since the network fell silent, `quietTicks` ago. */
  areIdle(tick: number, quietTicks: number): boolean {
    return (
      this.#areChurnedIdle(tick) &&
      this.#repeated.every((each) => tick <= each.from || quietTicks >= this.#ticksForTurn(each))
    );
  }

  /** How long a silence must last to give a turn to the nodes of an outage that repeats forever. */
  #ticksForTurn({ from, until, every }: PlannedOutage): number {
    const { timer, periodTicks } = this.#run.task.plan.clock;
    const awakeTicks = every - (until - from);
    // The nodes never wake, so there is nothing to wait for.
    if (awakeTicks <= 0) return 0;
    // Each spell awake is long enough for a turn, and the next one begins within `every` ticks.
    if (awakeTicks >= this.#turnTicks) return every + this.#turnTicks;
    // A turn must happen to fall into a short spell awake. Periodic turns and the outage repeat together after the
    // least common multiple of their periods, so a turn that has not come by then never will.
    if (timer === "periodic")
      return (every * periodTicks) / greatestCommonDivisor(every, periodTicks);
    // Randomly timed turns: wait until the node's awake spells add up to RANDOM_TURNS times `turnTicks`.
    return (RANDOM_TURNS * this.#turnTicks * every) / awakeTicks;
  }

  /** Whether no node that churn takes down still needs a turn. */
  #areChurnedIdle(tick: number): boolean {
    const { churn, churnForgets } = this.#run.task.plan.environment;
    if (churn === CHURN_CODES.none) return true;
    // A node that returns without its state has no rumor to spread.
    if (churnForgets) return !this.#actsWithoutRumor;
    return this.#awaitingTurn?.length === 0 && tick >= this.#turnsDoneAt;
  }

  /** Whether nodes without the rumor have work to do, such as pulling. */
  get #actsWithoutRumor(): boolean {
    // If the rumor dies out by itself, the trial waits only for the nodes that spread it.
    if (this.#run.task.plan.dies) return false;
    // In a protocol that does more than spread a single rumor, any node may have work.
    return !this.#run.isRumor || this.#haveRequests;
  }

  /** The nodes that may send in their next turn: the informed ones, or all if nodes act without the rumor too. */
  #nodesWithWork(): number[] {
    const { words, task, isRumor } = this.#run;
    const informedAt = isRumor && !this.#actsWithoutRumor ? this.#run.at("informed") : undefined;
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

  /**
   * Whether the node is one of those that an outage affects. The "bits" fast path stores a bit set of nodes for each
   * outage. Other paths store a mask of outages per node.
   */
  #isHit(node: number, outageIndex: number): boolean {
    const { words, task } = this.#run;
    const { outageHits, hitBits } = task.plan.fields;
    return hitBits === undefined
      ? hasBit(words, outageHits!.at + 4 * node, outageIndex)
      : hasBit(words, hitBits.at + outageIndex * paddedBytes(task.plan.nodes), node);
  }
}

/** @param at the address of a field of bits */
function hasBit(words: Uint32Array, at: number, bit: number): boolean {
  return ((words[at / 4 + (bit >>> 5)]! >>> bit) & 1) === 1;
}

function greatestCommonDivisor(a: number, b: number): number {
  return b === 0 ? a : greatestCommonDivisor(b, a % b);
}
