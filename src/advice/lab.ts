/** Runs the trials of many small questions on all cores, with one pool of threads, in the order in which they are asked. */
import type { TrialRecord } from "../records/run/record.js";
import { compileWasm } from "../shared/kernels/wasm.js";
import { runOneTrial, slotsFor } from "../simulator/run/side-by-side.js";
import { TrialExecutor } from "../simulator/run/trials.js";
import type { Scenario } from "../simulator/scenario/scenario.js";
import { WorkerPool } from "../simulator/workers/pool.js";

/** A core, and the memory of the scenario that it ran last. */
interface Slot {
  last?: { readonly scenario: Scenario; readonly executor: TrialExecutor };
}

export class Lab {
  /** The number of finished trials. */
  done = 0;
  /** Aborts the trials that are requested from now on. */
  signal: AbortSignal | undefined;
  readonly #free: Slot[] = Array.from({ length: slotsFor(1, 1) }, () => ({}));
  readonly #waiting: ((slot: Slot) => void)[] = [];
  readonly #pool = new WorkerPool(this.#free.length);
  readonly #module = compileWasm();
  readonly #onTrial: () => void;
  #isClosed = false;

  constructor(onTrial: () => void = () => undefined) {
    this.#onTrial = onTrial;
  }

  /** @param trial counts from 0, and is added to the scenario's seed */
  async run(scenario: Scenario, trial: number): Promise<TrialRecord> {
    const { signal } = this;
    const slot = this.#free.pop() ?? (await new Promise<Slot>((take) => this.#waiting.push(take)));
    try {
      signal?.throwIfAborted();
      if (this.#isClosed) throw new Error("the trials are closed");
      if (slot.last?.scenario !== scenario) {
        const options = { workers: 1, observe: false };
        slot.last = {
          scenario,
          executor: new TrialExecutor(scenario, this.#pool, this.#module, options),
        };
      }
      const record = await runOneTrial(slot.last.executor, scenario, trial, signal);
      this.done++;
      this.#onTrial();
      return record;
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#free.push(slot);
      else next(slot);
    }
  }

  close(): Promise<void> {
    this.#isClosed = true;
    return this.#pool.close();
  }
}
