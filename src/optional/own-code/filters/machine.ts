/**
 * The machine that a user's kernel file sees: the simulated clocks, timers and random numbers of TypeScript nodes
 * (../nodes), as one process for all nodes. Its time stands still within a round.
 */
import { clearTimeout, setTimeout } from "node:timers";
import { promiseHooks } from "node:v8";
import { seededStream, type SeededStream } from "../../../shared/seeded.js";
import { EPOCH_MS } from "../nodes/clock.js";
import { Loop, runningOrNone, setRunningLoop } from "../nodes/loop.js";
import { PatchSet } from "../nodes/patch-set.js";
import type { Timeout } from "../nodes/timers.js";
import { idleWorld } from "../nodes/idle-world.js";
import { guarded, refusal } from "./exports.js";
import { redirectGlobals } from "./globals.js";

/** The wall clock in round 0. It is not a round number, because a file may multiply by it as a salt. */
const START_MS = 1_767_323_045_679;
/** An import that has a timer, and takes longer than this, is taken to be waiting for that timer. */
const IMPORT_MS_MAX = 20_000;

/** A thread has one for each kernel. It runs one file at a time. */
export class Machine {
  /** The length of a round. */
  roundMs = 0;
  /** What `importing` gave for the file that runs next; undefined for WebAssembly. */
  script: object | undefined;
  /** The longest delay that `endTrial` has found too long for the trial, or 0. */
  unfiredDelayMs = 0;
  readonly #purpose: number;
  readonly #loop: Loop;
  /** A thread imports a module only once, so its timers start again with each trial. */
  readonly #importTimers = new WeakMap<object, Timeout[]>();
  #stream: SeededStream;
  #nowMs = 0;
  #firedDelayMsMax = 0;

  /** @param purpose of its random numbers, as for `seededStream` */
  constructor(purpose: number) {
    this.#purpose = purpose;
    this.#stream = seededStream(0, purpose);
    const clocks = { nowMs: () => this.#nowMs, skewMs: () => START_MS - EPOCH_MS };
    const world = idleWorld({ nodes: 1, patches: new PatchSet(), ...clocks });
    this.#loop = new Loop(0, { ...world, random: () => this.#stream.nextU32() });
    this.#loop.servesAllNodes = true;
  }

  get isRunning(): boolean {
    return runningOrNone() === this.#loop;
  }

  get timerCount(): number {
    return this.#loop.timers.size;
  }

  /** Imports a file in round 0 of seed 0, so that a salt is the same in every thread and run. */
  async importing<T extends object>(file: string, load: () => Promise<T>): Promise<T> {
    this.restart(0);
    this.#takeTimers();
    const stuck = Promise.withResolvers<never>();
    const deadline = setTimeout(() => {
      const cause = "its import waits for a timer, but no time passes before a trial";
      if (this.timerCount > 0) stuck.reject(refusal(file, cause));
    }, IMPORT_MS_MAX);
    setRunningLoop(this.#loop);
    try {
      const loaded = await Promise.race([load(), stuck.promise]);
      this.#importTimers.set(loaded, this.#takeTimers());
      return loaded;
    } finally {
      setRunningLoop(undefined);
      clearTimeout(deadline);
    }
  }

  /** Goes back to round 0, and drops the timers of the last trial. Call it before `create`. */
  restart(seed: number): void {
    redirectGlobals();
    // A cache that outlives `create` may keep the time until a timer of 1 ms fires, as lru-cache does.
    setRunningLoop(this.#loop);
    this.#fireTimers(this.#nowMs + 1);
    setRunningLoop(undefined);
    this.#takeTimers();
    this.#nowMs = 0;
    this.#firedDelayMsMax = 0;
    this.#stream = seededStream(seed, this.#purpose);
    this.#loop.failure = undefined;
    this.#loop.slots.length = 0;
    const imported = this.script && this.#importTimers.get(this.script);
    for (const timer of imported ?? []) timer.refresh();
  }

  /**
   * Fires the timers that are due by the start of the round, and then calls the file's code.
   * @throws what that code or a timer throws
   */
  inRound<T>(round: number, call: () => T): T {
    setRunningLoop(this.#loop);
    try {
      this.#fireTimers(round * this.roundMs);
      if (this.#loop.failure) throw this.#loop.failure.error;
      this.#nowMs = round * this.roundMs;
      return call();
    } finally {
      setRunningLoop(undefined);
    }
  }

  /** Like `inRound`, but an error becomes one line that names the file and its function. */
  call<T>(round: number, file: string, name: string, call: () => T): T {
    return guarded(file, name, () => this.inRound(round, call));
  }

  /** Looks for timers that never fired. A cache's last ids always wait, so one like those that did fire does not count. */
  endTrial(): void {
    if (this.#nowMs === 0) return;
    const coveredMs = Math.min(this.#nowMs, 2 * this.#firedDelayMsMax);
    for (const { _idleTimeout: delayMs } of this.#loop.timers.all as Timeout[])
      if (delayMs > coveredMs) this.unfiredDelayMs = Math.max(this.unfiredDelayMs, delayMs);
  }

  #fireTimers(untilMs: number): void {
    const { timers } = this.#loop;
    if (timers.first === undefined || timers.first.dueMs > untilMs) return;
    const stopWatching = promiseHooks.onSettled(() =>
      this.#loop.fail(new Error("a timer settles a promise, but a trial runs no async code")),
    ) as () => void;
    while (timers.size > 0 && timers.first.dueMs <= untilMs) {
      const timer = timers.first as Timeout;
      this.#firedDelayMsMax = Math.max(this.#firedDelayMsMax, timer._idleTimeout);
      timers.remove(timer);
      this.#nowMs = timer.dueMs;
      timer.run();
    }
    stopWatching();
  }

  #takeTimers(): Timeout[] {
    return this.#loop.timers.removeAll() as Timeout[];
  }
}

export const filterMachine = new Machine(0xf6000000);
