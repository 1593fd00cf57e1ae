/** Spreads jobs over cores. A slot runs one job at a time, and keeps what its next job can use again, such as memory. */

/** Jobs that are chosen when a slot is free, because they depend on earlier results. */
interface Work<Job, Slot> {
  /**
   * Returns the next job of a free slot; undefined ends that slot.
   * @param last the slot's previous job
   */
  readonly next: (last: Job | undefined) => Job | undefined;
  readonly run: (job: Job, slot: Slot) => Promise<void>;
}

export class Slots<Slot> {
  readonly all: readonly Slot[];
  /** The slot that was freed last is taken first. */
  readonly #free: Slot[];
  readonly #waiting: { readonly order: number; readonly start: (slot: Slot) => void }[] = [];

  constructor(all: readonly Slot[]) {
    this.all = all;
    this.#free = all.toReversed();
  }

  /**
   * Waits for a free slot, and runs the job in it.
   * @param order the priority: waiting jobs start in ascending order, and ties in order of arrival
   */
  async use<T>(job: (slot: Slot) => Promise<T>, order = 0): Promise<T> {
    const slot = await new Promise<Slot>((start) => {
      const before = this.#waiting.findLastIndex((other) => other.order <= order);
      this.#waiting.splice(before + 1, 0, { order, start });
      this.#startNext();
    });
    try {
      return await job(slot);
    } finally {
      this.#free.push(slot);
      // Wait one event loop turn before reusing the slot. The caller may react to this result by queueing another job,
      // which must be able to go ahead of waiting jobs with a higher `order`.
      setImmediate(() => this.#startNext());
    }
  }

  /**
   * Keeps all slots busy until `next` has no job. After a failure no job starts, and running jobs complete.
   * @throws the failure of the job that started first, which is the one that a single slot would report
   */
  async drain<Job>({ next, run }: Work<Job, Slot>): Promise<void> {
    const failures: { readonly jobNumber: number; readonly error: unknown }[] = [];
    let started = 0;
    const keepSlotBusy = async (slot: Slot): Promise<void> => {
      let job: Job | undefined;
      while (failures.length === 0) {
        const jobNumber = started++;
        try {
          job = next(job);
          if (job === undefined) return;
          await run(job, slot);
        } catch (error) {
          failures.push({ jobNumber, error });
        }
      }
    };
    await Promise.all(this.all.map(() => this.use(keepSlotBusy)));
    const [first] = failures.sort((a, b) => a.jobNumber - b.jobNumber);
    if (first !== undefined) throw first.error;
  }

  #startNext(): void {
    while (this.#free.length > 0 && this.#waiting.length > 0)
      this.#waiting.shift()!.start(this.#free.pop()!);
  }
}
