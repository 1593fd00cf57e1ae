/**
 * Throttles inspections of a model's state. Reading a value by name is slower than simulating a
 * message, so an inspection that read many values is followed by some steps without one. It counts
 * values rather than time, to stay deterministic.
 */

/** The budget of values per simulation step. After an inspection that read 40 values, the next is due in 10 steps. */
const READS_PER_STEP = 4;

export class Pace {
  readonly #stepsMax: number;
  /** The number of values that the last inspection has read. */
  #reads = 0;
  #stepsWaited = 0;

  /** @param stepsMax the maximum number of steps from one inspection to the next */
  constructor(stepsMax: number) {
    this.#stepsMax = stepsMax;
  }

  /** Whether an inspection may run in this step. Call it once per step. */
  isDue(): boolean {
    this.#stepsWaited++;
    const stepsToWait = Math.min(this.#stepsMax, this.#reads / READS_PER_STEP);
    if (this.#stepsWaited < stepsToWait) return false;
    this.#reads = 0;
    this.#stepsWaited = 0;
    return true;
  }

  /** Adds to the number of values that the current inspection has read, which delays the next one. */
  count(reads: number): void {
    this.#reads += reads;
  }
}
