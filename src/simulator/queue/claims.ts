/**
 * Tracks the trials that a runner has claimed: fetches them from the queue, sends heartbeats, and
 * completes them.
 */
import type { Job } from "pg-boss";
import type { QueueDatabase } from "./database.js";
import { queueName, SIZES_MIB, TRIAL_QUEUE, type TrialJob, type TrialOutcome } from "./jobs.js";

export type Claim = Job<TrialJob>;

/** A claim expires after `heartbeatSeconds` without a heartbeat, so six are sent in that time. */
const BEAT_MS = (TRIAL_QUEUE.heartbeatSeconds * 1000) / 6;

export class Claims {
  readonly #database: QueueDatabase;
  readonly #engine: string;
  readonly #claims = new Set<Claim>();
  readonly #timer: NodeJS.Timeout;
  #freeMib: number;
  /** The queue of the previous trial. It is tried first, as it probably holds more trials with the same settings. */
  #lastQueue = "";
  /** The latest call of `take`, for which the next one waits. */
  #taking: Promise<unknown> = Promise.resolve();

  constructor(database: QueueDatabase, engine: string, memoryMib: number) {
    this.#database = database;
    this.#engine = engine;
    this.#freeMib = memoryMib;
    this.#timer = setInterval(() => void this.#beat(), BEAT_MS);
  }

  /** @returns undefined when no waiting trial fits into the free memory */
  take(): Promise<Claim | undefined> {
    // Concurrent calls run one after another. Otherwise each would count on the same free memory.
    const taken = this.#taking.then(() => this.#takeFitting());
    this.#taking = taken.catch(() => undefined);
    return taken;
  }

  async #takeFitting(): Promise<Claim | undefined> {
    const names = SIZES_MIB.filter((size) => size <= this.#freeMib)
      .map((size) => queueName(this.#engine, size))
      .sort((a, b) => Number(b === this.#lastQueue) - Number(a === this.#lastQueue));
    for (const name of names) {
      const [claim] = await this.#database.use((boss) => boss.fetch<TrialJob>(name));
      if (claim === undefined) continue;
      this.#lastQueue = name;
      this.#claims.add(claim);
      this.#freeMib -= sizeOfClaim(claim);
      return claim;
    }
    return undefined;
  }

  /** Completes a trial. Results are deterministic, so it does not matter which runner completes it first. */
  async end(claim: Claim, outcome: TrialOutcome): Promise<void> {
    await this.#database.use((boss) =>
      boss.complete(claim.name, claim.id, outcome, { includeQueued: true }),
    );
    this.#drop(claim);
  }

  /** Returns a trial to the queue, so that another runner can take it immediately. */
  async giveBack(claim: Claim): Promise<void> {
    await this.#database.use((boss) =>
      boss.fail(claim.name, claim, { message: "the runner stopped" }),
    );
    this.#drop(claim);
  }

  close(): void {
    clearInterval(this.#timer);
  }

  #drop(claim: Claim): void {
    this.#claims.delete(claim);
    this.#freeMib += sizeOfClaim(claim);
  }

  async #beat(): Promise<void> {
    for (const [name, claims] of Map.groupBy(this.#claims, (claim) => claim.name)) {
      // Failures are harmless: while the database is down, no other runner can claim these trials.
      await this.#database.use((boss) => boss.touch(name, claims)).catch(() => undefined);
    }
  }
}

/** The memory of a claim in MiB, which is the second part of its queue's name; see `queueName`. */
function sizeOfClaim({ name }: Claim): number {
  return Number(name.split("/")[1]);
}
