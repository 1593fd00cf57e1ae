/**
 * Keeps the threads of closed pools for the next pool, because starting a thread takes 0.2 s. Two kinds are kept:
 * - A spare is a whole pool whose trials all succeeded, and that never ran a user's program.
 * - The warm thread is a pool of one thread that has loaded a user's program. hearsay inspects a program by running one
 *   small trial of it, and a hunt (a search for failing trials) that starts right afterwards can reuse that thread.
 */
import type { Piscina } from "piscina";

/** A thread pool, and the total size of the WebAssembly memories sent to it, which it may retain until it exits. */
export interface Threads {
  readonly piscina: Piscina;
  bytes: number;
}

/** A pool with more threads or bytes than this is not kept as a spare. */
const SPARE_THREADS_MAX = 4;
const SPARE_BYTES_MAX = 2 ** 28;
/** How long the warm thread is kept. */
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
   * @param mayBeWarm true if the caller does not time its trials, so the warm thread will do
   */
  take(count: number, mayBeWarm: boolean): Threads | undefined {
    if (mayBeWarm && count === 1 && this.#warm !== undefined) return this.#takeWarm();
    const spare = this.#spares.get(count);
    this.#spares.delete(count);
    return spare;
  }

  /** @returns false if the threads are not kept, and the caller must end them */
  offerSpare(count: number, threads: Threads): boolean {
    const isSmall = count <= SPARE_THREADS_MAX && threads.bytes <= SPARE_BYTES_MAX;
    if (!this.keepsSpares || !isSmall || this.#spares.has(count)) return false;
    this.#spares.set(count, threads);
    return true;
  }

  /** Keeps a warm thread for WARM_MS, destroying the previous one. */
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
