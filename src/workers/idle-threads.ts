/**
 * Keeps the threads of closed pools for the next pool, because starting a thread takes 0.2 s. Two kinds are kept:
 * - A spare is a whole pool whose trials all succeeded, and that never ran a user's program.
 * - The warm pool stays for a moment, and serves only untimed trials. It comes from an untimed run, which a program
 *   often follows with the next, or from the small trial that inspects a user's program, which a hunt may follow.
 */
import type { Piscina } from "piscina";

/** A thread pool, and the total size of the WebAssembly memories sent to it, which it may retain until it exits. */
export interface Threads {
  readonly piscina: Piscina;
  readonly count: number;
  bytes: number;
}

/** A pool with more threads or bytes than this is not kept after a run. */
const SPARE_THREADS_MAX = 4;
const SPARE_BYTES_MAX = 2 ** 28;
/** How long the warm pool is kept. */
const WARM_MS = 2000;

export class IdleThreads {
  /**
   * Off by default: reusing threads changes no result, but makes a trial's time depend on earlier
   * runs.
   */
  keepsSpares = false;
  /** At most one spare for each thread count. */
  readonly #spares = new Map<number, Threads>();
  #warm: { readonly threads: Threads; readonly timer: NodeJS.Timeout } | undefined;

  /**
   * Hands over an idle pool of `count` threads, if there is one.
   * @param mayBeWarm true if the caller does not time its trials, so the warm pool will do
   */
  take(count: number, mayBeWarm: boolean): Threads | undefined {
    if (mayBeWarm && this.#warm?.threads.count === count) return this.#takeWarm();
    const spare = this.#spares.get(count);
    this.#spares.delete(count);
    return spare;
  }

  /**
   * @param mayStayWarm true if the threads ran only untimed trials, and none of a user's code
   * @returns false if the threads are not kept, and the caller must end them
   */
  offer(threads: Threads, mayStayWarm: boolean): boolean {
    const { count, bytes } = threads;
    if (count > SPARE_THREADS_MAX || bytes > SPARE_BYTES_MAX) return false;
    if (this.keepsSpares && !this.#spares.has(count)) this.#spares.set(count, threads);
    else if (mayStayWarm) this.keepWarm(threads);
    else return false;
    return true;
  }

  /** Keeps a warm pool for WARM_MS, destroying the previous one. */
  keepWarm(threads: Threads): void {
    this.#destroyWarm();
    this.#warm = { threads, timer: setTimeout(() => this.#destroyWarm(), WARM_MS).unref() };
  }

  #destroyWarm(): void {
    void this.#takeWarm()?.piscina.destroy();
  }

  #takeWarm(): Threads | undefined {
    const { threads, timer } = this.#warm ?? {};
    clearTimeout(timer);
    this.#warm = undefined;
    return threads;
  }
}
