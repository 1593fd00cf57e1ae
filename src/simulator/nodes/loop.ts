/**
 * The event loop of one node process. A turn handles one event and everything that follows from it, in zero simulated
 * time. The phases are in Node's order: timers or input, immediates, close callbacks.
 */
import { AsyncResource } from "node:async_hooks";
import type { EventEmitter } from "node:events";
import { format } from "node:util";
import { drain } from "./queues.js";
import { Schedule } from "./schedule.js";
import type { Packet, World } from "./world.js";

/** After this many rounds of immediates in one turn, the loop waits `WAIT_MS`, so that polling code lets time advance. */
const ROUNDS_MAX = 100;
const WAIT_MS = 1;

export type Callback = (...values: unknown[]) => unknown;

/** Node code runs only inside a turn, so a single variable identifies the running node. */
let runningLoop: Loop | undefined;

/** The loop of the running node, or undefined between turns. */
export function runningOrNone(): Loop | undefined {
  return runningLoop;
}

/** The loop of the running node. Throws between turns. */
export function running(): Loop {
  if (runningLoop === undefined) throw new Error("a node's code ran outside its trial");
  return runningLoop;
}

/** Rethrows the error that simulates `process.exit`, so that code which caught it cannot go on to modify the disk. */
export function checkNotExited(): void {
  if (runningLoop?.failure !== undefined) throw runningLoop.failure.error;
}

/** Calls one of the running node's callbacks, and treats any error as an uncaught exception in that node. */
export function guarded(callback: Callback, values?: readonly unknown[], self?: unknown): void {
  const loop = running();
  if (loop.failure !== undefined) return;
  try {
    if (values === undefined) callback.call(self);
    else callback.apply(self, values as unknown[]);
  } catch (error) {
    loop.uncaught(error);
  }
}

/**
 * Wraps a synchronous function to imitate one of Node's thread pool APIs. It computes immediately and calls back in the
 * next input phase. Without a callback, it returns the result.
 */
export function withCallback(compute: (...values: never[]) => unknown): Callback {
  return (...values) => {
    if (typeof values.at(-1) !== "function") return compute(...(values as never[]));
    const done = values.pop() as Callback;
    try {
      const result = compute(...(values as never[]));
      running().onInput(() => done(null, result));
    } catch (error) {
      // Node checks the arguments before it hands the work to the thread pool.
      if (/^ERR_(INVALID_ARG|OUT_OF_RANGE)/.test(String((error as { code?: unknown }).code)))
        throw error;
      running().onInput(() => done(error));
    }
    return undefined;
  };
}

/** Binds a callback to the running node's current AsyncLocalStorage context. */
export function inContext<T extends (...values: never[]) => unknown>(callback: T): T {
  return runningLoop?.keepsContext === true ? AsyncResource.bind(callback as never) : callback;
}

/**
 * Declares state that is private to each node process.
 * @returns a getter for the running node's state
 */
export function perNode<T>(make: (loop: Loop) => T): () => T {
  const slot = slotCount++;
  return () => {
    const loop = running();
    return (loop.slots[slot] ??= make(loop)) as T;
  };
}
let slotCount = 0;

export class Loop {
  readonly id: number;
  /** Temporarily replaced while the host observes the node. */
  world: World;
  readonly startMs: number;
  readonly timers = new Schedule();
  /** The values of `perNode`. */
  readonly slots: unknown[] = [];
  /** What ended the node. */
  failure: { readonly error: unknown } | undefined;
  /** The node's `process`, once it has one. */
  events: (EventEmitter & { exitCode?: number }) | undefined;
  /** True once the node has an AsyncLocalStorage. */
  keepsContext = false;
  /** The queues of the input, immediate and close phases, and of the end of the turn. */
  readonly #input: Callback[] = [];
  readonly #immediates: Callback[] = [];
  readonly #closing: Callback[] = [];
  readonly #endOfTurn: (() => void)[] = [];
  /** The id of the latest alarm set in the engine. Older alarms are ignored. */
  #alarmId = 0;
  /** When that alarm is due, or Infinity if none is pending. */
  #alarmMs = Infinity;
  #isExiting = false;
  readonly #ownWorld: World;

  constructor(id: number, world: World) {
    this.id = id;
    this.world = world;
    this.#ownWorld = world;
    this.startMs = world.nowMs();
  }

  /** True while the host only reads the node's state, which must not affect the trial. */
  get isObserved(): boolean {
    return this.world !== this.#ownWorld;
  }

  /** True when no callback is queued, and no timer keeps the process alive. */
  get isIdle(): boolean {
    return !this.#hasWork() && !this.timers.hasRef();
  }

  /** Runs `event` as this node. If the node dies, `failure` is set. */
  turn(event: Callback): void {
    setRunningLoop(this);
    try {
      this.#run(event);
      this.#finish();
    } finally {
      setRunningLoop(undefined);
    }
  }

  /** Runs the timers that are due. Called when an alarm, a wake-up that this loop requested from the engine, fires. */
  fireTimers(alarm: number): void {
    if (alarm !== this.#alarmId) return;
    // Rounding may leave the engine's time just before the alarm's, which would skip the timer that is due.
    const nowMs = Math.max(this.world.nowMs(), this.#alarmMs);
    this.#alarmMs = Infinity;
    setRunningLoop(this);
    try {
      let timer = this.timers.first;
      for (; timer && timer.dueMs <= nowMs && !this.failure; timer = this.timers.first) {
        this.timers.remove(timer);
        timer.run();
        drain();
      }
      this.#finish();
    } finally {
      setRunningLoop(undefined);
    }
  }

  /** Calls a function that only reads the node's state. Any work that it schedules waits for the next turn. */
  observe<T>(world: World, read: () => T): T {
    const previousWorld = this.world;
    this.world = world;
    setRunningLoop(this);
    try {
      return read();
    } finally {
      drain();
      setRunningLoop(undefined);
      this.world = previousWorld;
    }
  }

  /** Queues a callback for the input phase, which runs before the next immediates. */
  onInput(callback: Callback): void {
    this.#input.push(inContext(callback));
  }

  onImmediate(callback: Callback): void {
    this.#immediates.push(inContext(callback));
  }

  onClosing(callback: Callback): void {
    this.#closing.push(inContext(callback));
  }

  /** Queues a callback for the end of the turn, even after a failure. The callback must not run the node's code. */
  atLast(callback: () => void): void {
    this.#endOfTurn.push(callback);
  }

  /** A node that has failed sends nothing new. */
  send(packet: Packet): void {
    if (this.failure === undefined) this.world.send(packet);
  }

  /**
   * Handles an uncaught error, which ends the node unless its `process` has a listener for it.
   * @param promise is given if the error is an unhandled rejection
   */
  uncaught(error: unknown, promise?: Promise<unknown>): void {
    if (this.failure !== undefined) return;
    const origin = promise === undefined ? "uncaughtException" : "unhandledRejection";
    try {
      if (promise !== undefined && this.events?.emit(origin, error, promise) === true) return;
    } catch (rethrown) {
      this.uncaught(rethrown);
      return;
    }
    try {
      const reported = promise === undefined ? error : rejectionError(error);
      this.events?.emit("uncaughtExceptionMonitor", reported, origin);
      if (this.events?.emit("uncaughtException", reported, origin) !== true) this.exit(error, 1);
    } catch (listenerError) {
      this.fail(listenerError);
    }
  }

  /** Ends the process after its "exit" listeners, which can still write to files and sockets. */
  exit(error: unknown, code: number): void {
    try {
      if (!this.#isExiting && this.failure === undefined) {
        this.#isExiting = true;
        if (this.events !== undefined) this.events.exitCode = code;
        this.events?.emit("exit", code);
      }
    } catch (listenerError) {
      this.fail(listenerError);
    }
    this.fail(error);
  }

  fail(error: unknown): void {
    this.failure ??= { error };
  }

  #run(callback: Callback): void {
    guarded(callback);
    drain();
  }

  #hasWork(): boolean {
    return this.#input.length + this.#immediates.length + this.#closing.length > 0;
  }

  /** Ends a turn: runs the queued callbacks, then sets an alarm for the next timer or for any work that is left. */
  #finish(): void {
    let rounds = 0;
    // The end-of-turn callbacks may queue more work, hence the outer loop.
    do {
      for (; this.#needsRound(rounds); rounds++) this.#round();
      while (this.#endOfTurn.length > 0) this.#endOfTurn.shift()!();
    } while (this.#needsRound(rounds));
    if (this.failure !== undefined) return;
    const leftoverWorkDueMs = this.#hasWork() ? this.world.nowMs() + WAIT_MS : Infinity;
    const dueMs = Math.min(leftoverWorkDueMs, this.timers.first?.dueMs ?? Infinity);
    if (dueMs >= this.#alarmMs) return;
    this.#alarmMs = dueMs;
    this.#alarmId = (this.#alarmId + 1) >>> 0;
    this.world.setAlarm(this.#alarmId, dueMs);
  }

  #needsRound(roundsSoFar: number): boolean {
    return this.#hasWork() && roundsSoFar < ROUNDS_MAX && !this.failure;
  }

  /** Runs the input, immediate and close phases once each. */
  #round(): void {
    for (const callback of this.#input.splice(0)) this.#run(callback);
    for (const callback of this.#immediates.splice(0)) this.#run(callback);
    // libuv runs the close callbacks of one round from the last to the first.
    for (const callback of this.#closing.splice(0).reverse()) this.#run(callback);
  }
}

/** What Node passes to "uncaughtException" listeners for a rejection: a reason without a stack is wrapped in an error. */
function rejectionError(reason: unknown): unknown {
  const isObject = typeof reason === "object" && reason !== null;
  if (isObject && Object.hasOwn(reason, "stack")) return reason;
  const message =
    "This error originated either by throwing inside of an async function without a catch block, " +
    "or by rejecting a promise which was not handled with .catch(). " +
    `The promise rejected with the reason "${isObject ? "#<Object>" : format("%s", reason)}".`;
  const fields = { code: "ERR_UNHANDLED_REJECTION", name: "UnhandledPromiseRejection" };
  return Object.assign(new Error(message), fields);
}

function setRunningLoop(loop: Loop | undefined): void {
  runningLoop = loop;
}
