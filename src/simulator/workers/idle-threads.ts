/**
 * Keeps the threads of closed pools for the next pool, because starting a thread takes 0.2 s. There are two stores:
 * "spares" are whole pools that never ran a program, and the "warm" thread is a single one that has loaded a program.
 */
import type { Piscina } from "piscina";

/** A thread pool, and the total size of the memories sent to it, which its threads may retain until they exit. */
export interface Threads {
  readonly piscina: Piscina;
  bytes: number;
}

/** Larger sets of spare threads are not kept. */
const SPARE_THREADS_MAX = 4;
const SPARE_BYTES_MAX = 2 ** 28;
/** How long the thread that ran a program's test trial is kept for reuse by a hunt. */
const WARM_MS = 2000;

export class IdleThreads {
  /**
   * Off by default: reusing threads changes no result, but makes a trial's time depend on earlier
   * runs.
   */
  keepsSpares = false;
  /** Reusable pools by thread count. All their trials succeeded, and none ran a program. */
  readonly #spares = new Map<number, Threads>();
  /** A thread that has loaded a program. */
  #warm: { readonly threads: Threads; readonly timer: NodeJS.Timeout } | undefined;

  /** @param mayBeWarm true if the caller does not time its trials, so a thread that has run a program will do */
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
    const end = (): void => void this.#takeWarm()?.piscina.destroy();
    end();
    this.#warm = { threads, timer: setTimeout(end, WARM_MS).unref() };
  }

  #takeWarm(): Threads | undefined {
    const { threads, timer } = this.#warm ?? {};
    clearTimeout(timer);
    this.#warm = undefined;
    return threads;
  }
}
