/**
 * The barrier between the workers of one trial, and the word by which the host ends it early.
 * Spins briefly, then sleeps.
 */

/**
 * Words of the control block, an Int32Array over the start of the layout. `trials` counts those that this memory was
 * prepared for.
 */
export const CONTROL_WORDS = { arrived: 0, generation: 1, abort: 2, trials: 3 } as const;
/** Progress for a person to watch: f64 indices into the control block. */
export const PROGRESS_ROUND = 2;
export const PROGRESS_INFORMED = 3;
/** Bytes of the control block: 4 words, 2 progress cells, then what follows here. */
export const CONTROL_BYTES = 1280;
/** u32[4] each: the digest that is made now, and that of the counts of all steps so far. */
export const DIGEST_STATE_OFFSET = 32;
export const COURSE_STATE_OFFSET = 48;
/** f64[16]: counts on their way into the digest. */
export const COUNTS_OFFSET = 64;
export const COUNTS_LENGTH = 16;
/** i32 for each part of shared work: the number of the last work in which a worker took it. */
const TAKEN_OFFSET = 256;
export const PARTS_MAX = 256;

/**
 * How often a worker reads the barrier before it sleeps. All readings together take about half a millisecond, as long
 * as the time between two barriers of a trial with a million nodes. Waking a thread takes a large part of this time.
 * When other programs use the cores, waits are longer and spinning does not help, so the number becomes smaller.
 */
const SPINS_MAX = 100_000;
const SPINS_MIN = 12_500;

/** Thrown in a worker when the host aborts the trial. */
export class TrialAborted extends Error {
  override readonly name = "TrialAborted";
}

export class Barrier {
  readonly #control: Int32Array;
  readonly #workers: number;
  readonly #taken: Int32Array;
  #spins = SPINS_MAX;
  #works = 0;

  constructor(buffer: ArrayBufferLike, controlAt: number, workers: number) {
    this.#control = new Int32Array(buffer, controlAt, CONTROL_BYTES / 4);
    this.#taken = new Int32Array(buffer, controlAt + TAKEN_OFFSET, PARTS_MAX);
    this.#workers = workers;
  }

  /**
   * Shares work between workers: each part is run once. Cores differ in speed from moment to moment, so a worker
   * that is done takes the last parts of the others. It runs at most twice its share, so that its memory is enough.
   * All workers call this, and then wait.
   * @param first the first of this worker's own parts, whose data may still be in its cache
   */
  share(parts: number, first: number, runTrial: (part: number) => void): void {
    const work = ++this.#works;
    let left = 2 * Math.ceil(parts / this.#workers);
    const plays = (part: number): boolean => {
      if (left === 0 || Atomics.load(this.#taken, part) === work) return false;
      if (Atomics.exchange(this.#taken, part, work) === work) return false;
      left--;
      runTrial(part);
      return true;
    };
    let next = first;
    while (next < parts && plays(next)) next++;
    for (let back = 1; back <= parts; back++) plays((first - back + parts) % parts);
  }

  /** Returns when all workers have called it; throws TrialAborted once the host aborts. */
  wait(): void {
    const control = this.#control;
    const generation = Atomics.load(control, CONTROL_WORDS.generation);
    this.#checkAbort();
    if (this.#workers === 1) return;
    if (Atomics.add(control, CONTROL_WORDS.arrived, 1) === this.#workers - 1) {
      Atomics.store(control, CONTROL_WORDS.arrived, 0);
      Atomics.add(control, CONTROL_WORDS.generation, 1);
      Atomics.notify(control, CONTROL_WORDS.generation);
      return;
    }
    this.#spin(generation);
    while (Atomics.load(control, CONTROL_WORDS.generation) === generation) {
      Atomics.wait(control, CONTROL_WORDS.generation, generation);
    }
    this.#checkAbort();
  }

  /** Only helps while every worker has a core of its own. */
  #spin(generation: number): void {
    if (this.#workers > navigator.hardwareConcurrency) return;
    const control = this.#control;
    for (let spin = 0; spin < this.#spins; spin++) {
      if (Atomics.load(control, CONTROL_WORDS.generation) === generation) continue;
      this.#spins = Math.min(SPINS_MAX, 2 * this.#spins);
      return;
    }
    this.#spins = Math.max(SPINS_MIN, this.#spins / 2);
  }

  #checkAbort(): void {
    if (Atomics.load(this.#control, CONTROL_WORDS.abort) !== 0) throw new TrialAborted();
  }
}

/** Ends a running trial: every worker throws TrialAborted at its next barrier. */
export function abortTrial(buffer: ArrayBufferLike, controlAt: number): void {
  const control = new Int32Array(buffer, controlAt, CONTROL_BYTES / 4);
  Atomics.store(control, CONTROL_WORDS.abort, 1);
  Atomics.add(control, CONTROL_WORDS.generation, 1);
  Atomics.notify(control, CONTROL_WORDS.generation);
}

/** Prepares the control block for a new trial. */
export function resetControl(buffer: ArrayBufferLike, controlAt: number): void {
  const control = new Int32Array(buffer, controlAt, CONTROL_BYTES / 4);
  const trials = control[CONTROL_WORDS.trials]! + 1;
  control.fill(0);
  control[CONTROL_WORDS.trials] = trials;
}
