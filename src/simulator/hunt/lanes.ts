/**
 * Runs hunt cases in parallel on this machine. Each lane runs one case at a time on its own threads, so an infinite
 * loop cannot block other cases.
 */
import { Slots } from "../run/slots.js";
import { WorkerPool } from "../workers/pool.js";
import { examine, type Examination, type Outcome, type Station } from "./examine.js";

/** Where cases run: here, or on the runners of a queue. */
export interface Examiner {
  /** How many cases run concurrently. */
  readonly width: number;
  /** @param order the priority among waiting cases; the lowest runs first */
  examine(examination: Examination, order?: number): Promise<Outcome>;
  /** Aborts the running cases. Their promises may never settle. */
  close(): Promise<void>;
}

interface Lane {
  /** Created for the lane's first case. */
  station?: Station | undefined;
}

export class Lanes implements Examiner {
  readonly width: number;
  readonly #threads: number;
  readonly #lanes: Slots<Lane>;
  #isClosed = false;

  /** @param threads the number of threads per lane, which all work on the same trial */
  constructor(width: number, threads = 1) {
    this.width = width;
    this.#threads = threads;
    this.#lanes = new Slots(Array.from({ length: width }, () => ({})));
  }

  examine(examination: Examination, order = -1): Promise<Outcome> {
    return this.#lanes.use(async (lane) => {
      // After `close`, a waiting case never runs and its promise never settles.
      if (this.#isClosed) return new Promise<never>(() => undefined);
      lane.station ??= { pool: new WorkerPool(this.#threads, true) };
      const outcome = await examine(examination, lane.station);
      const mayBeUnresponsive = outcome.findings.some(
        ({ kind }) => kind === "hangs" || kind === "error",
      );
      if (mayBeUnresponsive || outcome.limit !== undefined) await closeLane(lane);
      return outcome;
    }, order);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(this.#lanes.all.map(closeLane));
  }
}

async function closeLane(lane: Lane): Promise<void> {
  const { station } = lane;
  lane.station = undefined;
  await station?.pool.close();
}
