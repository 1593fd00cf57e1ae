/** Spreads jobs over cores. A slot runs one job at a time, and keeps what its next job can use again, such as memory. */

/** Slots for jobs that are known in advance. They wait in order. */
export class Slots<Slot> {
  readonly all: readonly Slot[];
  /** The slot that was freed last is taken first. */
  readonly #free: Slot[];
  readonly #waiting: { readonly order: number; readonly start: (slot: Slot) => void }[] = [];

  constructor(count: number, make: () => Slot) {
    this.all = Array.from({ length: count }, make);
    this.#free = [...this.all];
  }

  /** @param order of the jobs that wait, the one with the lowest starts first, and of equal ones the earliest */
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
      // A job that follows from this one asks within this turn, and may have the lowest order.
      setImmediate(() => this.#startNext());
    }
  }

  #startNext(): void {
    while (this.#free.length > 0 && this.#waiting.length > 0)
      this.#waiting.shift()!.start(this.#free.pop()!);
  }
}

/** Jobs that are chosen when a slot is free, because they depend on earlier results. */
export interface SlotWork<Job> {
  /** Returns the next job of a free slot; undefined ends that slot. @param last the slot's previous job */
  readonly next: (last: Job | undefined) => Job | undefined;
  /** @param slot the slot's index, for state that it keeps between jobs, such as memory */
  readonly run: (job: Job, slot: number) => Promise<void>;
}

/**
 * Returns when all slots have finished. After a failure no job starts, and running jobs complete.
 * @throws the failure of the job that started first, which is the one that a single slot would report
 */
export async function runInSlots<Job>(slots: number, { next, run }: SlotWork<Job>): Promise<void> {
  const failures: { readonly order: number; readonly error: unknown }[] = [];
  let started = 0;
  const work = async (slot: number): Promise<void> => {
    let job: Job | undefined;
    while (failures.length === 0) {
      const order = started++;
      try {
        job = next(job);
        if (job === undefined) return;
        await run(job, slot);
      } catch (error) {
        failures.push({ order, error });
      }
    }
  };
  await Promise.all(Array.from({ length: slots }, (_, slot) => work(slot)));
  const [first] = failures.sort((a, b) => a.order - b.order);
  if (first !== undefined) throw first.error;
}
