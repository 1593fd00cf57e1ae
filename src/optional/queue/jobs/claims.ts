/**
 * Tracks the trials that a runner (a process that works for the queue) has claimed: fetches them, sends heartbeats, and
 * completes them. The trials are jobs of pg-boss, a job queue on PostgreSQL. There is one queue for each build of
 * hearsay and each memory size in `SIZES_MIB`, so a runner can ask for a trial that fits into its free memory.
 */
import type { Job } from "pg-boss";
import type { QueueDatabase } from "./database.js";
import { queueName, SIZES_MIB, TRIAL_QUEUE, type TrialJob, type TrialOutcome } from "./jobs.js";

export type Claim = Job<TrialJob>;

/** A claim expires after `heartbeatSeconds` without a heartbeat, so six are sent in that time. */
const BEAT_MS = (TRIAL_QUEUE.heartbeatSeconds * 1000) / 6;

export class Claims {
  readonly #database: QueueDatabase;
  /** The name of this build of hearsay. */
  readonly #engine: string;
  readonly #claims = new Set<Claim>();
  readonly #timer: NodeJS.Timeout;
  #freeMib: number;
  /** The queue of the previous trial. It is tried first, as it probably holds more trials with the same settings. */
  #lastQueue: string | undefined;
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
    for (const name of this.#queuesToTry()) {
      const [claim] = await this.#database.use((boss) => boss.fetch<TrialJob>(name));
      if (claim === undefined) continue;
      this.#lastQueue = name;
      this.#claims.add(claim);
      this.#freeMib -= sizeOfClaim(claim);
      return claim;
    }
    return undefined;
  }

  /** The queues whose trials fit into the free memory: first `#lastQueue`, then the others by ascending size. */
  #queuesToTry(): string[] {
    const fittingSizes = SIZES_MIB.filter((size) => size <= this.#freeMib);
    const names = fittingSizes.map((size) => queueName(this.#engine, size));
    const last = this.#lastQueue;
    if (last === undefined || !names.includes(last)) return names;
    return [last, ...names.filter((name) => name !== last)];
  }

  /**
   * Completes a trial, even if the claim has expired and the trial is queued again (`includeQueued`). Results are
   * deterministic, so it does not matter which runner completes it first.
   */
  async end(claim: Claim, outcome: TrialOutcome): Promise<void> {
    await this.#database.use((boss) =>
      boss.complete(claim.name, claim.id, outcome, { includeQueued: true }),
    );
    this.#drop(claim);
  }

  /** Returns a trial to the queue, by failing its job. pg-boss then offers it to other runners at once, as a retry. */
  async giveBack(claim: Claim): Promise<void> {
    await this.#database.use((boss) =>
      boss.fail(claim.name, claim, { message: "the runner stopped" }),
    );
    this.#drop(claim);
  }

  [Symbol.dispose](): void {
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

/** The memory of a claim in MiB. A job's `name` is that of its queue, which has the form "ENGINE/MIB". */
function sizeOfClaim({ name }: Claim): number {
  return Number(name.split("/")[1]);
}
