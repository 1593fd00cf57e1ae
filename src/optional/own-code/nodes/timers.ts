/** node:timers and node:timers/promises in simulated time. */
import { promisify } from "node:util";
import { abortError, checkFunction, checkInteger, coded } from "./errors.js";
import { guarded, inContext, perNode, running, type Callback, type Loop } from "./loop.js";
import { emitWarning } from "./process.js";
import type { Scheduled } from "./schedule.js";

/** Node treats longer delays as 1 ms. */
const DELAY_MS_MAX = 2 ** 31 - 1;

/** As in Node, converting a timer to a number gives it an id, which `clearTimeout` accepts in place of the timer. */
const timerIds = perNode(() => ({
  byId: new Map<number, Timeout>(),
  lastId: 0,
}));

/** The `ref` and `unref` methods that timeouts and immediates share. */
class Referenced {
  #hasRef = true;

  ref(): this {
    this.#hasRef = true;
    return this;
  }

  unref(): this {
    this.#hasRef = false;
    return this;
  }

  hasRef(): boolean {
    return this.#hasRef;
  }
}

export class Timeout extends Referenced implements Scheduled {
  /** The loop's timer heap maintains these three fields. `index` is -1 while the timer is not scheduled. */
  dueMs = 0;
  order = 0;
  index = -1;
  readonly #loop: Loop = running();
  readonly #delayMs: number;
  readonly #callbackArguments: unknown[];
  readonly #repeats: boolean;
  /** undefined once the timer is cleared. */
  #callback: Callback | undefined;
  /** undefined until the timer is first converted to a number. */
  #id: number | undefined;
  #isRunning = false;

  constructor(callback: Callback, delay: unknown, values: unknown[], repeats: boolean) {
    super();
    const ms = Number(delay);
    checkFunction(callback);
    // `inContext` binds the callback to the current AsyncLocalStorage context.
    this.#callback = inContext(callback);
    this.#delayMs = ms >= 1 && ms <= DELAY_MS_MAX ? Math.trunc(ms) : 1;
    if (ms > DELAY_MS_MAX)
      emitWarning(
        `${ms} does not fit into a 32-bit signed integer. Timeout duration was set to 1.`,
        "TimeoutOverflowWarning",
      );
    this.#callbackArguments = values;
    this.#repeats = repeats;
    this.refresh();
  }

  refresh(): this {
    const { timers, world } = this.#loop;
    if (this.#callback !== undefined) timers.add(this, world.nowMs() + this.#delayMs);
    return this;
  }

  /** The loop calls this when the timer is due, after taking it off the heap. */
  run(): void {
    this.#isRunning = true;
    // `guarded` calls the callback, and treats an error as an uncaught exception of the node.
    guarded(this.#callback!, this.#callbackArguments, this);
    this.#isRunning = false;
    const wasRescheduled = this.index >= 0;
    if (this.#repeats) this.refresh();
    else if (this.#id !== undefined && !wasRescheduled) timerIds().byId.delete(this.#id);
  }

  // The next three getters imitate internal fields of Node's timers, because packages read them.

  /** Whether the timer is over: it has been cleared, or it has finished its last run. */
  get _destroyed(): boolean {
    const isScheduled = this.index >= 0;
    if (isScheduled) return false;
    const isCleared = this.#callback === undefined;
    return isCleared || !this.#isRunning;
  }

  get _idleTimeout(): number {
    return this.#callback === undefined ? -1 : this.#delayMs;
  }

  get _onTimeout(): Callback | null {
    return this.#callback ?? null;
  }

  close(): this {
    this.#loop.timers.remove(this);
    this.#callback = undefined;
    if (this.#id !== undefined) timerIds().byId.delete(this.#id);
    return this;
  }

  [Symbol.dispose](): void {
    this.close();
  }

  [Symbol.toPrimitive](): number {
    this.#id ??= ++timerIds().lastId;
    if (!this._destroyed) timerIds().byId.set(this.#id, this);
    return this.#id;
  }
}

class Immediate extends Referenced {
  #isCleared = false;

  constructor(callback: Callback, values: unknown[]) {
    super();
    checkFunction(callback);
    running().onImmediate(() => {
      if (!this.#isCleared) callback.apply(this, values);
    });
  }

  [Symbol.dispose](): void {
    this.#isCleared = true;
  }
}

function clearTimer(timer: unknown): void {
  if (timer instanceof Timeout) timer.close();
  else if (typeof timer === "number" || typeof timer === "string")
    timerIds().byId.get(Number(timer))?.close();
}

interface Options {
  readonly signal?: AbortSignal | undefined;
}

/** Resolves with `value` when the timer fires. The signal cancels the timer. */
function timerPromise<T>(
  start: (done: () => void) => Timeout | Immediate,
  value: T,
  { signal }: Options = {},
): Promise<T> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted === true) throw abortError(signal);
    const abort = (): void => {
      timer[Symbol.dispose]();
      reject(abortError(signal!));
    };
    const timer = start(() => {
      signal?.removeEventListener("abort", abort);
      resolve(value);
    });
    signal?.addEventListener("abort", abort, { once: true });
  });
}

/** The promise form of `setTimeout`. */
const wait = <T>(delay?: number, value?: T, options?: Options): Promise<T | undefined> =>
  timerPromise(
    (done) => {
      if (typeof (delay ?? 0) !== "number")
        throw coded(
          "ERR_INVALID_ARG_TYPE",
          'The "delay" argument must be of type number',
          TypeError,
        );
      return new Timeout(done, delay, [], false);
    },
    value,
    options,
  );

/** The promise form of `setImmediate`. */
const waitImmediate = <T>(value?: T, options?: Options): Promise<T | undefined> =>
  timerPromise((done) => new Immediate(done, []), value, options);

/** The promise form of `setInterval`. As in Node, periods that pass while the consumer is busy are yielded later. */
async function* every<T>(delay?: number, value?: T, { signal }: Options = {}) {
  let unyieldedPeriods = 0;
  // Resumes the loop below if it is waiting for the next period.
  let wake = (): void => undefined;
  const endPeriod = (): void => {
    unyieldedPeriods++;
    wake();
  };
  const timer = new Timeout(endPeriod, delay, [], true);
  const abort = (): void => {
    timer.close();
    wake();
  };
  signal?.addEventListener("abort", abort, { once: true });
  try {
    while (signal?.aborted !== true) {
      if (unyieldedPeriods === 0) await new Promise<void>((resolve) => (wake = resolve));
      for (; unyieldedPeriods > 0; unyieldedPeriods--) yield value;
    }
    throw abortError(signal);
  } finally {
    timer.close();
    signal?.removeEventListener("abort", abort);
  }
}

export const timerPromises = {
  setTimeout: wait,
  setImmediate: waitImmediate,
  setInterval: every,
  scheduler: {
    wait: (delay: number, options?: Options) => wait(delay, undefined, options),
    yield: () => waitImmediate(),
  },
};

export const timers = {
  setTimeout: Object.assign(
    (callback: Callback, delay?: number, ...values: unknown[]) =>
      new Timeout(callback, delay, values, false),
    { [promisify.custom]: wait },
  ),
  setInterval: (callback: Callback, delay?: number, ...values: unknown[]) =>
    new Timeout(callback, delay, values, true),
  setImmediate: Object.assign(
    (callback: Callback, ...values: unknown[]) => new Immediate(callback, values),
    { [promisify.custom]: waitImmediate },
  ),
  clearTimeout: clearTimer,
  clearInterval: clearTimer,
  clearImmediate: (immediate: unknown): void => {
    if (immediate instanceof Immediate) immediate[Symbol.dispose]();
  },
};

/** Replaces `AbortSignal.timeout`. As in Node, its timer does not keep the process alive. */
export function timeoutSignal(delay: number): AbortSignal {
  checkInteger(delay, "delay", 0, 2 ** 32 - 1);
  const controller = new AbortController();
  const abort = (): void =>
    controller.abort(new DOMException("The operation was aborted due to timeout", "TimeoutError"));
  timers.setTimeout(abort, delay).unref();
  return controller.signal;
}
