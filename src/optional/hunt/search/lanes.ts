/**
 * Runs hunt cases in parallel on this machine. Each lane runs one case at a time on its own threads, so an infinite
 * loop cannot block other cases.
 */
import { Slots } from "../../../runs/slots.js";
import { WorkerPool } from "../../../workers/pool.js";
import { examine } from "./examine.js";
import type { Examination, Outcome } from "./examination.js";
import type { Station } from "./case-trials.js";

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
  /** The lane's worker threads and the memory that its cases reuse. A case that finds none creates them. */
  station?: Station | undefined;
}

/** A hunt numbers its cases from 0, so a case without an `order` runs before all that are waiting with one. */
const BEFORE_NUMBERED_CASES = -1;

export class Lanes implements Examiner {
  readonly width: number;
  readonly #threads: number;
  /** Lends each lane to one case at a time, and queues the other cases. */
  readonly #lanes: Slots<Lane>;
  #isClosed = false;

  /** @param threads the number of threads per lane, which all work on the same trial */
  constructor(width: number, threads = 1) {
    this.width = width;
    this.#threads = threads;
    this.#lanes = new Slots(Array.from({ length: width }, () => ({})));
  }

  examine(examination: Examination, order = BEFORE_NUMBERED_CASES): Promise<Outcome> {
    return this.#lanes.use(async (lane) => {
      // After `close`, a waiting case never runs and its promise never settles.
      if (this.#isClosed) return new Promise<never>(() => undefined);
      // Cases are not timed, so they may use threads that have already run a program.
      const mayBeWarm = true;
      lane.station ??= { pool: new WorkerPool(this.#threads, mayBeWarm) };
      const outcome = await examine(examination, lane.station);
      if (mayLeaveThreadsUnresponsive(outcome)) await closeStation(lane);
      return outcome;
    }, order);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(this.#lanes.all.map(closeStation));
  }
}

/** Whether the case was cut short: by an endless loop, an error, or one of hearsay's own limits. */
function mayLeaveThreadsUnresponsive({ findings, limit }: Outcome): boolean {
  return findings.some(({ kind }) => kind === "hangs" || kind === "error") || limit !== undefined;
}

async function closeStation(lane: Lane): Promise<void> {
  const { station } = lane;
  lane.station = undefined;
  await station?.pool.close();
}
