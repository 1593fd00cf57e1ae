/** The one loop that distributes trials over cores. A slot runs one job at a time, and takes the next when it is free. */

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
