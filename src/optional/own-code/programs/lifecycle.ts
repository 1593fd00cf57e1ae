/**
 * Manages the lifecycle of node processes: starts, calls, crashes, pauses, supervisor restarts and rolling upgrades.
 * The engine decides when a node is down: during an outage (a scheduled fault), or under churn (nodes leave and return
 * at random). This class follows those decisions, and has the `Runner` execute the node's code.
 *
 * An alarm is a message that the engine delivers to a node after a delay. An alarm of the kind CHANGE marks the node's
 * next change under churn. One of the kind ALARM is a timer of the node's program, a delayed start or an upgrade.
 */
import * as CONTEXT from "../../../../assembly/runtime/layout/context.js";
import {
  ALARM,
  ALARM_LEFT,
  ALARM_LIFE,
  CHANGE,
  MESSAGE_PAYLOAD,
} from "../../../../assembly/runtime/layout/message.js";
import { US_PER_MS } from "../../../shared/units.js";
import type { Beliefs } from "./beliefs.js";
import type { Calls } from "./calls.js";
import { CALL, CALL_NAMES } from "./deadline.js";
import type { NodeFaults } from "./faults.js";
import { STREAM } from "./interface.js";
import { restartsMs } from "./mix.js";
import type { Crash } from "./output.js";
import { CrashLoops, staggerMs } from "./restarts.js";
import type { Ending, Runner, RunnerParts } from "./runner.js";
import type { EngineState } from "./engine-state.js";

/** A change under churn that is this many ticks away counts as "never", and gets no alarm. */
const TICKS_MAX = 2 ** 30;

/** An ALARM is tagged with the generation of the node that set it. The alarm of an upgrade has this tag instead. */
const UPGRADE_TAG = 0xffffffff;

const STATE = {
  /** Its machine is up, but the process has not started yet. */
  waiting: 0,
  running: 1,
  /** The process has ended by itself, and its supervisor will restart it. */
  restarting: 2,
  /** An outage or churn has taken it down. */
  down: 3,
  /** The process has exited or crashed, and will not be restarted. */
  dead: 4,
} as const;

export class NodeLifecycle {
  /** The nodes that have died by themselves. */
  readonly crashes: Crash[] = [];
  /** True once a fault has wiped a disk that held data. */
  hasLostDisk = false;
  readonly crashLoops: CrashLoops;
  readonly #engine: EngineState;
  readonly #calls: Calls;
  /** Each node's generation: the count of its starts and stops. Timers of an earlier generation are ignored. */
  readonly #generations: Uint32Array;
  readonly #runner: Runner;
  readonly #faults: NodeFaults | undefined;
  readonly #beliefs: Beliefs | undefined;
  /** A value of `STATE` for each node. */
  readonly #states: Uint8Array;
  /** For each shard, bitmasks of the outages and pauses that were active at the last check. */
  readonly #lastOutageMasks: Uint32Array;
  readonly #lastPauseMasks: Uint32Array;
  /** For each shard, the latest tick in which a node is known to restart. */
  readonly #restartTicks: number[] = [];

  constructor(
    { engine, calls, lives }: RunnerParts,
    runner: Runner,
    faults: NodeFaults | undefined,
    beliefs: Beliefs | undefined,
  ) {
    this.#engine = engine;
    this.#calls = calls;
    this.#generations = lives;
    this.#runner = runner;
    this.#faults = faults;
    this.#beliefs = beliefs;
    this.crashLoops = new CrashLoops(engine);
    this.#states = new Uint8Array(engine.plan.nodes);
    this.#lastOutageMasks = new Uint32Array(engine.plan.shards);
    this.#lastPauseMasks = new Uint32Array(engine.plan.shards);
  }

  isRunning(node: number): boolean {
    return this.#states[node] === STATE.running;
  }

  /** True for a node that is waiting, running or restarting. */
  isAlive(node: number): boolean {
    const state = this.#states[node];
    return state === STATE.waiting || state === STATE.running || state === STATE.restarting;
  }

  isPaused(node: number): boolean {
    return this.#engine.kernels.isPaused(this.#engine.context, node) === 1;
  }

  /** Runs before the first tick of a shard. Node 0 starts before all others, which may want to join it. */
  prepareShard(): void {
    const engine = this.#engine;
    const first = engine.at(CONTEXT.FIRST);
    const end = engine.at(CONTEXT.END);
    if (engine.at(CONTEXT.CHURN) !== 0) {
      for (let node = first; node < end; node++) this.followChurn(node);
    }
    for (let node = first; node < end; node++) this.#planUpgrades(node);
    if (first === 0 && engine.kernels.isUp(engine.context, 0) === 1) this.#start(0);
  }

  startIfWaiting(node: number): void {
    if (this.#states[node] === STATE.waiting) this.#start(node);
  }

  /** Stops and starts the nodes of the current shard when an outage begins or ends. */
  followOutages(): void {
    const engine = this.#engine;
    const shard = engine.at(CONTEXT.SHARD);
    const outages = engine.at(CONTEXT.OUTAGES_NOW);
    if (outages === this.#lastOutageMasks[shard]) return;
    this.#lastOutageMasks[shard] = outages;
    const first = engine.at(CONTEXT.FIRST);
    const end = engine.at(CONTEXT.END);
    const returning = this.#states
      .subarray(first, end)
      .filter(
        (state, index) =>
          state === STATE.down && engine.kernels.isUp(engine.context, first + index) === 1,
      );
    // Delay the first of a group too, or the lowest id would always start first.
    if (returning.length > 1) this.#restartTicks[shard] = engine.tick;
    for (let node = first; node < end; node++) this.#followSchedule(node);
  }

  /** Stops or starts a node under churn, and sets an alarm for its next change. */
  followChurn(node: number): void {
    const { kernels, context, tick } = this.#engine;
    this.#followSchedule(node);
    const nextChange = this.#nextChurnTick(node);
    // The engine does not update that tick during an outage of the node. If it is in the past, check again next tick.
    const ticks = nextChange > tick ? nextChange - tick : 1;
    // A CHANGE alarm has no timer id and no generation, so both are 0.
    if (ticks < TICKS_MAX) kernels.setAlarm(context, node, CHANGE, 0, ticks, 0);
  }

  /** The tick at which churn next takes a node down or brings it back. */
  #nextChurnTick(node: number): number {
    // LIVES_AT is the address of the engine's churn table. A node's word there is (that tick << 1) | up-or-down bit.
    const churnWordsAt = this.#engine.at(CONTEXT.LIVES_AT) / Uint32Array.BYTES_PER_ELEMENT;
    return this.#engine.words[churnWordsAt + node]! >>> 1;
  }

  /**
   * Resumes the nodes whose pause has ended. A node that missed its start is started before it receives its queued
   * messages. `hold` then buffers the backlog of messages and timers until `wakeHeld`.
   */
  endPauses(): void {
    const engine = this.#engine;
    const shard = engine.at(CONTEXT.SHARD);
    const pauses = engine.at(CONTEXT.PAUSES_NOW);
    const endedPauses = this.#lastPauseMasks[shard]! & ~pauses;
    this.#lastPauseMasks[shard] = pauses;
    if (endedPauses === 0) return;
    // This field holds, for each node, a bitmask of the outages that target it. A pause is a kind of outage.
    const outageMasksAt = engine.fieldAt("outageHits")!;
    for (let node = engine.at(CONTEXT.FIRST); node < engine.at(CONTEXT.END); node++) {
      const wasPaused = (engine.words[outageMasksAt + node]! & endedPauses) !== 0;
      if (!wasPaused || engine.kernels.isUp(engine.context, node) === 0) continue;
      this.startIfWaiting(node);
      if (this.isRunning(node) && !this.isPaused(node)) this.#runner.backlog?.hold(node);
    }
  }

  /** Lets each node for which `hold` has buffered a backlog handle all of it in one call. */
  wakeHeld(): void {
    const { backlog } = this.#runner;
    if (!backlog?.held.size) return;
    for (const node of backlog.held.keys()) this.call(node, CALL.wake, () => backlog.wake(node));
  }

  /**
   * Handles an ALARM: a node's timer, a supervisor restart, a staggered start or an upgrade.
   * @param at the word index of the alarm's message
   */
  fireTimer(node: number, at: number): void {
    const { kernels, context, words } = this.#engine;
    const id = words[at + MESSAGE_PAYLOAD]!;
    const ticksLeft = words[at + ALARM_LEFT]!;
    const tag = words[at + ALARM_LIFE]!;
    const isUpgrade = tag === UPGRADE_TAG;
    const isFromEarlierGeneration = !isUpgrade && tag !== this.#generations[node];
    if (isFromEarlierGeneration) return;
    // A delay that is too long for one alarm takes several in a row.
    if (ticksLeft > 0) kernels.setAlarm(context, node, ALARM, id, ticksLeft, tag);
    else if (isUpgrade) this.#upgrade(node);
    else if (this.isRunning(node)) this.call(node, CALL.timer, () => this.#runner.timer(node, id));
    else if (this.#states[node] === STATE.restarting) this.#restart(node);
    else this.startIfWaiting(node);
  }

  /**
   * Passes a packet to a node whose machine is up. This is the hot path, so it does what `call` does without a closure.
   * @param place the offset at which the packet's bytes are stored
   */
  deliver(node: number, from: number, place: number, length: number, mode: number): void {
    const state = this.#states[node];
    if (state === STATE.running) {
      this.#openCall(node, CALL.message, from);
      try {
        this.#runner.message(node, from, place, length, mode);
      } catch (error) {
        this.#handleDeath(node, CALL.message, error);
      }
      this.#closeCall(node);
    } else if (mode === STREAM) {
      // Without a process, a datagram is lost. A stream packet is refused if the process has exited. If the process has
      // yet to start, the packet has come early, and the runner keeps it for that process.
      const hasExited = state === STATE.dead || state === STATE.restarting;
      if (hasExited) this.#runner.refuse?.(node, from, place);
      else this.#runner.early?.(node, from, place, length);
    }
  }

  /**
   * Returns an undeliverable stream packet to its sender, `node`.
   * @param isBeforeTimeout true if it bounced because the peer is down, and false if its connection timed out
   */
  returnPacket(node: number, place: number, length: number, isBeforeTimeout: boolean): void {
    const runner = this.#runner;
    if (runner.returned === undefined || !this.isRunning(node)) return;
    this.call(node, CALL.returned, () => runner.returned!(node, place, length, isBeforeTimeout));
  }

  /**
   * Runs code of a node. An error of the program ends its process.
   * @param kind one of CALL
   */
  call(node: number, kind: number, run: () => void): void {
    this.#openCall(node, kind, node);
    try {
      run();
    } catch (error) {
      this.#handleDeath(node, kind, error);
    }
    this.#closeCall(node);
  }

  /** Records the call for the watchdog that detects hangs, and makes the host functions act for this node. */
  #openCall(node: number, kind: number, from: number): void {
    this.#engine.openCall(node, kind);
    this.#calls.open(node, from);
  }

  #closeCall(node: number): void {
    this.#calls.endLine();
    this.#engine.closeCall();
    this.#runner.afterCall?.(node);
  }

  /** Sets an alarm for each of the node's restarts in a rolling upgrade; see mix.ts. */
  #planUpgrades(node: number): void {
    const { kernels, context, program, seed } = this.#engine;
    for (const ms of restartsMs(program, seed, node)) {
      // The first tick at which the new program runs.
      const ticks = Math.ceil(ms / this.#engine.plan.clock.tickMs);
      kernels.setAlarm(context, node, ALARM, 0, Math.max(1, ticks), UPGRADE_TAG);
    }
  }

  /** Restarts a running node with the new version. A node that is down picks it up when it returns. */
  #upgrade(node: number): void {
    if (!this.isRunning(node)) return;
    this.#end(node, STATE.down, "process");
    this.#restart(node);
  }

  /** Clears the state that the engine keeps for a node, and starts the node again. */
  #restart(node: number): void {
    this.#engine.kernels.forgetNode(this.#engine.context, node);
    this.#startAgain(node);
  }

  /** Starts a node at once or, if another restarts in this tick, a little later: real processes never start as one. */
  #startAgain(node: number): void {
    const engine = this.#engine;
    const { seed, tick, plan } = engine;
    const shard = engine.at(CONTEXT.SHARD);
    const isAlone = this.#restartTicks[shard] !== tick;
    this.#restartTicks[shard] = tick;
    if (isAlone || plan.environment.restartsTogether === true) return this.#start(node);
    this.#states[node] = STATE.waiting;
    const ticks = engine.ticksOf(staggerMs(seed, tick, node) * US_PER_MS);
    engine.kernels.setAlarm(engine.context, node, ALARM, 0, ticks, this.#generations[node]!);
  }

  /** Stops or starts a node's process, to match whether the engine now has the node down or up. */
  #followSchedule(node: number): void {
    const { kernels, context } = this.#engine;
    const state = this.#states[node];
    if (kernels.isUp(context, node) === 1) {
      if (state === STATE.down) this.#startAgain(node);
      return;
    }
    const ending = this.#faults?.isKilled(node) === true ? "process" : "machine";
    // A dead node stays dead, but the runner must still learn if its machine loses power.
    if (state === STATE.dead) return this.#runner.end(node, ending);
    this.#end(node, STATE.down, ending);
    if (this.#faults?.losesDisk(node) && this.#runner.wipe?.(node)) this.hasLostDisk = true;
  }

  #start(node: number): void {
    if (this.isPaused(node)) {
      this.#states[node] = STATE.waiting;
      return;
    }
    this.#states[node] = STATE.running;
    this.#generations[node]!++;
    this.crashLoops.noteStart(node, this.#engine.tick * this.#engine.plan.clock.tickMs);
    this.call(node, CALL.start, () => this.#runner.start(node));
  }

  #end(node: number, state: number, ending: Ending): void {
    this.#states[node] = state;
    this.#generations[node]!++;
    this.#runner.end(node, ending);
    this.#calls.setInformed(node, false);
    this.#calls.laws.forget(node);
    this.#beliefs?.forget(node);
  }

  /** Records a node's crash, or schedules its restart. Rethrows errors that did not come from the program. */
  #handleDeath(node: number, kind: number, error: unknown): void {
    const engine = this.#engine;
    const death = this.#runner.deathOf(error, CALL_NAMES[kind]!);
    if (death === undefined) throw error;
    const crash = { node, ms: engine.tick * engine.plan.clock.tickMs, ...death };
    if (death.restartMs !== undefined) {
      this.crashLoops.noteExit(crash, death.restartMs);
      this.#end(node, STATE.restarting, "process");
      // `fireTimer` restarts the node on any timer in this state, so the id is arbitrary.
      this.#calls.setTimer(0, engine.ticksOf(death.restartMs * US_PER_MS));
      return;
    }
    this.crashes.push(crash);
    this.#end(node, STATE.dead, "process");
    if (this.#beliefs !== undefined) this.#markDownInEngine(node);
  }

  /**
   * Tells the engine that a node has died by itself, so that peers which believe it down are not counted as wrong. The
   * plan's last outage exists for this purpose: it never ends, and at first it targets no node.
   */
  #markDownInEngine(node: number): void {
    const engine = this.#engine;
    const outageMasksAt = engine.fieldAt("outageHits");
    if (outageMasksAt === undefined) return;
    const lastOutageBit = 1 << (engine.plan.environment.outages.length - 1);
    engine.words[outageMasksAt + node]! |= lastOutageBit;
  }
}
