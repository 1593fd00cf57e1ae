/**
 * Detects the end of a user's benchmark script, which runs inside this process and declares its benchmarks as it goes.
 * The script ends with an idle event loop, an uncaught error, or a call to `process.exit`.
 */
import { format } from "node:util";
import { synchronousToolOf } from "../../project/tools.js";
import { halt, isOneAtATime, report } from "../processes/guard.js";

/** Thrown into the user's script to stop it. It is not a failure. */
class Stop extends Error {}

const CANNOT_WAIT = {
  tinybench: "runSync() cannot wait while its tasks are timed. Use await bench.run()",
  benchmark: "run() cannot wait while its tasks are timed. Use run({ async: true })",
};

/** With --no-isolate, refuses a file whose text shows such a run, before its first line. */
export function refuseSynchronousRun(file: string): void {
  const tool = synchronousToolOf(file);
  if (tool !== undefined) halt("end", CANNOT_WAIT[tool]);
}

/**
 * For a tool's synchronous run, which cannot wait for the timing. It stops the file, as its next lines may change what the
 * tasks use. With --no-isolate the file is refused instead, already while its tasks are listed, and so runs to its end.
 * @param timing what the collector has returned for the batch
 */
export function stopIfTimed(
  timing: Promise<void> | undefined,
  tool: keyof typeof CANNOT_WAIT,
): void {
  if (isOneAtATime) report("end", CANNOT_WAIT[tool]);
  if (timing !== undefined) throw new Stop("its tasks are timed");
}

/** The real `process.exit`, saved before `Script` replaces it. */
export const exit = process.exit.bind(process);

/** A script that keeps Node running counts as finished when it has declared nothing for this time. */
export const QUIET_MS = 5000;

export class Script {
  /** Rejects for an error that nobody catches, or for an exit code other than 0. */
  readonly failed: Promise<never>;
  /** How often the script has declared a benchmark or a task so far. */
  touches = 0;
  /** The latest answer of `idle`. */
  isIdle = false;
  /** The latest error that the script has passed to `console.error`. */
  printedError: Error | undefined;
  readonly #quietMs: number;
  /** Resolves when the script calls `process.exit`. */
  readonly #exited: Promise<void>;
  /** Ends `idle` after `quietMs` without a declaration. */
  #quietTimer: NodeJS.Timeout | undefined;
  #onEmptyLoop: (() => void) | undefined;
  /** Set once the script was stopped or has exited. A later exit code is then no failure. */
  #hasEnded = false;
  readonly #emit = process.emit.bind(process) as (event: string, ...args: unknown[]) => boolean;

  /**
   * Replaces `process.exit` and `console.error`, and handles all uncaught errors, for the rest of the process.
   * @param reallyExit ends the process for `process.exit`. Without it, that throws, and so runs `catch` and `finally` blocks.
   */
  constructor(quietMs: number, reallyExit?: (failure: string | undefined) => never) {
    this.#quietMs = quietMs;
    const failure = Promise.withResolvers<never>();
    const exited = Promise.withResolvers<void>();
    this.failed = failure.promise;
    this.#exited = exited.promise;
    const caught = (error: unknown): void => {
      if (error instanceof Stop) this.#hasEnded = true;
      else failure.reject(error);
    };
    process.on("uncaughtException", caught).on("unhandledRejection", caught);
    // Scripts often end with `catch (error) { console.error(error); process.exit(1); }`. The last printed error then
    // explains the failure. If that error is our own `Stop`, nothing has failed.
    let lastErrorSuffix = "";
    console.error = (...parts: unknown[]): void => {
      this.#hasEnded ||= parts.some((part) => part instanceof Stop);
      const error = parts.find((part) => part instanceof Error);
      if (error !== undefined && !this.#hasEnded) this.printedError = error;
      const messages = parts.map((part) => (part instanceof Error ? part.message : part));
      lastErrorSuffix = `: ${format(...messages)}`;
    };
    process.exit = (code = process.exitCode ?? 0): never => {
      const reason = `it called process.exit(${code})`;
      const hasFailed = Number(code) !== 0 && !this.#hasEnded;
      reallyExit?.(hasFailed ? reason + lastErrorSuffix : undefined);
      if (hasFailed) failure.reject(new Error(reason + lastErrorSuffix));
      this.#hasEnded = true;
      exited.resolve();
      throw new Stop(reason);
    };
    // The event loop is also empty while the script is paused at a batch. Its own listeners must not take that for its end.
    const emit = (event: string, ...args: unknown[]): unknown =>
      event === "beforeExit" ? this.#onEmptyLoop?.() : this.#emit(event, ...args);
    Object.assign(process, { emit });
  }

  /** Records that the script has declared a benchmark or a task. */
  touch(): void {
    this.touches++;
    this.#quietTimer?.refresh();
  }

  /** Waits until `loading`, the import of the script, has finished, or until the script exits or is stopped. */
  async load(loading: Promise<unknown>): Promise<void> {
    try {
      await Promise.race([this.failed, loading, this.#exited]);
    } catch (error) {
      if (!(error instanceof Stop)) throw error;
    }
  }

  /**
   * Waits until Node would end.
   * @returns false when the script keeps it running, as an open server does
   */
  async idle(): Promise<boolean> {
    const { promise, resolve } = Promise.withResolvers<boolean>();
    const end = (isIdle: boolean): void => {
      process.channel?.ref();
      resolve(isIdle);
    };
    // Node emits "beforeExit" when its event loop is empty. It emits the event again only after another turn of the
    // loop, so `setImmediate` forces that turn for the sake of the next call to `idle`.
    this.#onEmptyLoop = () => void setImmediate(end, true);
    this.#quietTimer = setTimeout(end, this.#quietMs, false).unref();
    // The IPC channel to the parent would keep the event loop alive.
    process.channel?.unref();
    try {
      this.isIdle = await Promise.race([this.failed, promise, this.#exited.then(() => true)]);
      return this.isIdle;
    } finally {
      process.channel?.ref();
      this.#onEmptyLoop = undefined;
      clearTimeout(this.#quietTimer);
    }
  }

  /** Calls the script's listeners of "beforeExit", if Node would. @returns whether it has any, which may start more work */
  beforeExit(): boolean {
    return this.isIdle && !this.#hasEnded && this.#emit("beforeExit", 0);
  }

  /**
   * Calls the script's listeners of "exit", which may restore data or stop a server. Node never calls them, because the
   * process is later killed.
   * @param note gets the error of a listener
   */
  end(hasFailed: boolean, note: (error: unknown) => void): void {
    // A listener may call `process.exit`, which must not call them again.
    process.prependListener("exit", () => process.removeAllListeners("exit"));
    try {
      process.emit("exit", Number(hasFailed));
    } catch (error) {
      if (!(error instanceof Stop)) note(error);
    }
  }
}
