/** Detects the end of a benchmark script: an idle event loop, an uncaught error, or `process.exit`. */
import { format } from "node:util";

/** Thrown into the user's benchmark file to stop it. It is not a failure. */
export class Stop extends Error {}

/** The real process.exit. A suite gets a replacement. */
export const exit = process.exit.bind(process);

/** A file that keeps Node running counts as finished when it has declared nothing for this time. */
export const QUIET_MS = 5000;

export class Script {
  /** Rejects for an error that nobody catches, or for an exit code other than 0. */
  readonly failed: Promise<never>;
  /** Number of declarations so far. */
  touches = 0;
  readonly #exited: Promise<void>;
  /** Ends `idle` after QUIET_MS without a declaration. */
  #quietTimer: NodeJS.Timeout | undefined;

  /** Replaces `process.exit` and `console.error`, and handles all uncaught errors, for the rest of the process. */
  constructor() {
    const failure = Promise.withResolvers<never>();
    const ending = Promise.withResolvers<void>();
    this.failed = failure.promise;
    this.#exited = ending.promise;
    // Set once the file was stopped or has exited. A later exit code is then no failure.
    let hasEnded = false;
    const caught = (error: unknown): void => {
      if (error instanceof Stop) hasEnded = true;
      else failure.reject(error);
    };
    process.on("uncaughtException", caught).on("unhandledRejection", caught);
    // Capture the error from the common pattern `console.error(error); process.exit(1)`.
    let printed = "";
    console.error = (...parts: unknown[]): void => {
      hasEnded ||= parts.some((part) => part instanceof Stop);
      printed = `: ${format(...parts.map((part) => (part instanceof Error ? part.message : part)))}`;
    };
    process.exit = (code = process.exitCode ?? 0): never => {
      const reason = `it called process.exit(${code})`;
      if (Number(code) !== 0 && !hasEnded) failure.reject(new Error(reason + printed));
      hasEnded = true;
      ending.resolve();
      throw new Stop(reason);
    };
  }

  /** Records that the file has declared something. */
  touch(): void {
    this.touches++;
    this.#quietTimer?.refresh();
  }

  /** Waits for the last line of the file. */
  async load(loading: Promise<unknown>): Promise<void> {
    try {
      await Promise.race([this.failed, loading, this.#exited]);
    } catch (error) {
      if (!(error instanceof Stop)) throw error;
    }
  }

  /**
   * Waits until Node would end.
   * @returns false when the file keeps it running, as an open server does
   */
  async idle(): Promise<boolean> {
    const { promise, resolve } = Promise.withResolvers<boolean>();
    const end = (isIdle: boolean): void => {
      process.channel?.ref();
      resolve(isIdle);
    };
    // Go through setImmediate: Node emits "beforeExit" again only after another turn of its event loop.
    const onIdle = (): void => void setImmediate(end, true);
    process.once("beforeExit", onIdle);
    this.#quietTimer = setTimeout(end, QUIET_MS, false).unref();
    // The IPC channel to the parent would keep the event loop alive.
    process.channel?.unref();
    try {
      return await Promise.race([this.failed, promise, this.#exited.then(() => true)]);
    } finally {
      process.channel?.ref();
      process.off("beforeExit", onIdle);
      clearTimeout(this.#quietTimer);
    }
  }
}
