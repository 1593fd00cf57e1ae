/**
 * Throttles inspections of a model's state. Reading a value by name is slower than simulating a
 * message, so an inspection that read many values is followed by some steps without one. It counts
 * values rather than time, to stay deterministic.
 */

/** The mean number of values that a step may read. */
const READS_PER_STEP = 4;

export class Pace {
  readonly #stepsMax: number;
  #reads = 0;
  #waited = 0;

  /** @param stepsMax the maximum number of steps from one inspection to the next */
  constructor(stepsMax: number) {
    this.#stepsMax = stepsMax;
  }

  /** Whether an inspection may run in this step. Call it once per step. */
  isDue(): boolean {
    if (++this.#waited < Math.min(this.#stepsMax, this.#reads / READS_PER_STEP)) return false;
    this.#reads = 0;
    this.#waited = 0;
    return true;
  }

  count(reads: number): void {
    this.#reads += reads;
  }
}
