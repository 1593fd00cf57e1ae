/**
 * The event loop of one node process. A turn handles one event and everything that follows from it, in zero simulated
 * time. After the event itself, the turn runs rounds until nothing is queued. A round has three phases, in Node's
 * order: input, immediates, close callbacks.
 *
 * After each callback, `drain()` runs the pending `process.nextTick` callbacks and promise jobs.
 */
import { AsyncResource } from "node:async_hooks";
import type { EventEmitter } from "node:events";
import { format } from "node:util";
import { drain } from "./queues.js";
import { Schedule } from "./schedule.js";
import type { Packet, World } from "./world.js";

/** After this many rounds in one turn, the loop waits `WAIT_MS`, so that polling code lets time advance. */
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

/**
 * Throws if the running node has ended. The simulated `process.exit` stops a node's code by throwing, but that code
 * may catch the error. This check keeps it from going on to modify the disk.
 */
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

/** The number of `perNode` calls so far. Each call reserves one index in every loop's `slots`. */
let slotCount = 0;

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

export class Loop {
  /** The id of the node. */
  readonly id: number;
  /** The node's interface to the simulator: time, randomness and network. `observe` replaces it temporarily. */
  world: World;
  readonly startMs: number;
  readonly timers = new Schedule();
  /** The values of `perNode`. */
  readonly slots: unknown[] = [];
  /** Set once the process has ended, whether by an uncaught error or by exiting. */
  failure: { readonly error: unknown } | undefined;
  /** The node's `process`, once it has one. */
  events: (EventEmitter & { exitCode?: number }) | undefined;
  /** True once the node has an AsyncLocalStorage. */
  keepsContext = false;
  /** True for a user's kernel file, which may read the same time for each of millions of nodes. */
  servesAllNodes = false;
  /** The queues of the input, immediate and close phases, and of the end of the turn. */
  readonly #input: Callback[] = [];
  readonly #immediates: Callback[] = [];
  readonly #closing: Callback[] = [];
  readonly #endOfTurn: (() => void)[] = [];
  /** An alarm is a request that the engine call `fireTimers` at a given time. Only the latest, with this id, counts. */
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

  /** True during an `observe` with a substitute world. The node's code must then not affect the trial. */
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

  /** Runs a turn for the timers that are due. The engine calls this when an alarm fires. */
  fireTimers(alarmId: number): void {
    if (alarmId !== this.#alarmId) return;
    // Rounding may leave the engine's time just before the alarm's, which would skip the timer that is due.
    const nowMs = Math.max(this.world.nowMs(), this.#alarmMs);
    this.#alarmMs = Infinity;
    setRunningLoop(this);
    try {
      let timer = this.timers.first;
      while (timer && timer.dueMs <= nowMs && !this.failure) {
        this.timers.remove(timer);
        timer.run();
        drain();
        timer = this.timers.first;
      }
      this.#finish();
    } finally {
      setRunningLoop(undefined);
    }
  }

  /**
   * Calls `read` as this node, with `world` in place of its own, but does not run a turn. Any callbacks that `read`
   * queues on the loop wait for the next turn.
   */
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
  atEndOfTurn(callback: () => void): void {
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
    // A rejection goes to the "unhandledRejection" listeners first. `emit` returns true if there are any.
    try {
      if (promise !== undefined && this.events?.emit(origin, error, promise) === true) return;
    } catch (rethrown) {
      this.uncaught(rethrown);
      return;
    }
    // Exceptions, and rejections that had no listener, go to the "uncaughtException" listeners.
    try {
      const reported = promise === undefined ? error : rejectionError(error);
      this.events?.emit("uncaughtExceptionMonitor", reported, origin);
      const isHandled = this.events?.emit("uncaughtException", reported, origin) === true;
      if (!isHandled) this.exit(error, 1);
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

  /** Ends the process at once. Only the first error is kept. */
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

  /** Completes a turn by running the queued callbacks. */
  #finish(): void {
    let rounds = 0;
    // The end-of-turn callbacks may queue more work, hence the outer loop.
    do {
      for (; this.#needsRound(rounds); rounds++) this.#round();
      while (this.#endOfTurn.length > 0) this.#endOfTurn.shift()!();
    } while (this.#needsRound(rounds));
    if (this.failure === undefined) this.#setNextAlarm();
  }

  /** Sets an alarm for the next timer, or for work that `ROUNDS_MAX` left in the queues, whichever is due first. */
  #setNextAlarm(): void {
    const leftoverWorkDueMs = this.#hasWork() ? this.world.nowMs() + WAIT_MS : Infinity;
    const dueMs = Math.min(leftoverWorkDueMs, this.timers.first?.dueMs ?? Infinity);
    // Stop if nothing is due, or if the pending alarm fires soon enough.
    if (dueMs >= this.#alarmMs) return;
    this.#alarmMs = dueMs;
    // Alarm ids wrap around at 32 bits.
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

/** What "uncaughtException" listeners get for a rejection. Node wraps a reason without a stack in an error. */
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

/** Also for code that runs without turns; see ../filters/machine.ts. */
export function setRunningLoop(loop: Loop | undefined): void {
  runningLoop = loop;
}
