/**
 * Connects to the trial queue, which pg-boss keeps in its own PostgreSQL schema. If the database becomes unreachable,
 * operations wait and retry. If the database comes back without the queue, the queue is recreated.
 */
import { setTimeout as delay } from "node:timers/promises";
import type { ClientConfig } from "pg";
import type { ConstructorOptions, PgBoss } from "pg-boss";
import { InputError } from "../../../shared/errors.js";
import { connect } from "../../../shared/postgres/connect.js";
import { isAway, statementFailure } from "../../../shared/postgres/failure.js";
import { PARCEL_QUEUE, PARCEL_QUEUE_OPTIONS, queueName, SIZES_MIB, TRIAL_QUEUE } from "./jobs.js";
import { hasQueue, SCHEMA } from "./schema.js";

/** The interval, in seconds, at which pg-boss checks for runners that have stopped sending heartbeats. */
const WATCH_S = 5;
const RETRY_MS = 1000;
/** The size of this process's connection pool, shared by our statements and pg-boss's own. */
const CONNECTIONS = 3;

export interface QueueUser {
  /** The name under which other processes see this one; see `connectedRunners`. */
  readonly name: string;
  /** The version of this program; see engineName. */
  readonly engine: string;
  /** Prints a line for the user. */
  readonly note: (line: string) => void;
  /** Aborting ends any waiting for the database. */
  readonly signal: AbortSignal;
}

/** Runs statements on the queue. */
export interface QueueAccess {
  use<T>(work: (boss: PgBoss) => Promise<T>): Promise<T>;
}

/**
 * Reads a queue without writing to the database, so it works with read-only access.
 * @returns undefined when the database has no queue
 */
export async function readQueue<T>(
  address: string,
  read: (queue: QueueAccess) => Promise<T>,
): Promise<T | undefined> {
  const { client } = await connect("--queue", address);
  try {
    if (!(await hasQueue(client))) return undefined;
    // pg-boss is not started: that would migrate its tables and register this program.
    const boss = await newBoss({ db: { executeSql: (sql, values) => client.query(sql, values) } });
    return await read({ use: (work) => work(boss) });
  } catch (error) {
    throw failureOf(error);
  } finally {
    await client.end();
  }
}

export class QueueDatabase implements QueueAccess {
  readonly #config: ClientConfig;
  readonly #user: QueueUser;
  #boss: PgBoss;
  /** Set from when the database reports that the queue is missing until it has been recreated. */
  #isMissing = false;
  /** The creation of the queue, while it is in progress. Several statements may notice at once that it is missing. */
  #recreating: Promise<boolean> | undefined;

  private constructor(config: ClientConfig, user: QueueUser, boss: PgBoss) {
    this.#config = config;
    this.#user = user;
    this.#boss = boss;
  }

  /**
   * Creates the queue when the database has none.
   * @throws InputError, one line without the address
   */
  static async open(address: string, user: QueueUser): Promise<QueueDatabase> {
    const { client, config } = await connect("--queue", address);
    try {
      // Called only because it throws if the schema is not hearsay's.
      await hasQueue(client);
      return new QueueDatabase(config, user, await startBoss(config, user));
    } catch (error) {
      throw failureOf(error);
    } finally {
      await client.end();
    }
  }

  /**
   * Runs statements. After a lost connection they run again.
   * @throws InputError for errors that waiting does not solve; the signal's reason when it aborts
   */
  async use<T>(work: (boss: PgBoss) => Promise<T>): Promise<T> {
    const { note, signal } = this.#user;
    let hasReportedLoss = false;
    for (;;) {
      const boss = this.#boss;
      try {
        const result = await work(boss);
        if (hasReportedLoss) note("the queue is available again");
        return result;
      } catch (error) {
        // Another statement has recreated the queue meanwhile, and closed these connections.
        if (boss !== this.#boss) continue;
        const kind = kindOf(error);
        if (kind === "other") throw failureOf(error);
        signal.throwIfAborted();
        if (!hasReportedLoss) note(lostText(kind, statementFailure(error)));
        hasReportedLoss = true;
        if (kind === "empty") this.#isMissing = true;
        // Retry at once if the queue has just been recreated. Otherwise give the database time.
        const isRecreated = await this.#recreateIfMissing();
        if (!isRecreated) await delay(RETRY_MS, undefined, { signal });
      }
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await stopBoss(this.#boss);
  }

  /** Joins the recreation that is in progress, or starts one if the queue is missing. True if it succeeds. */
  #recreateIfMissing(): Promise<boolean> {
    if (this.#isMissing) {
      this.#recreating ??= this.#recreate().finally(() => (this.#recreating = undefined));
    }
    return this.#recreating ?? Promise.resolve(false);
  }

  /** @returns false if the database is not ready yet */
  async #recreate(): Promise<boolean> {
    // It stays open until it has a successor, because statements retry with it.
    const former = this.#boss;
    try {
      this.#boss = await startBoss(this.#config, this.#user);
      this.#isMissing = false;
      await stopBoss(former);
      return true;
    } catch (error) {
      if (kindOf(error) === "other") throw failureOf(error);
      return false;
    }
  }
}

function lostText(kind: "away" | "empty", reason: string): string {
  return kind === "away"
    ? `waiting for the queue's database: ${reason}`
    : "the queue's database came back empty: recreating the queue";
}

async function newBoss(options: ConstructorOptions): Promise<PgBoss> {
  // It imports pg, whose absence `connect` has ruled out.
  const { PgBoss: Boss } = await import("pg-boss");
  return new Boss({ ...options, schema: SCHEMA });
}

async function startBoss(config: ClientConfig, { name, engine }: QueueUser): Promise<PgBoss> {
  const boss = await newBoss({
    ...(config as ConstructorOptions),
    application_name: "hearsay",
    max: CONNECTIONS,
    schedule: false,
    superviseIntervalSeconds: WATCH_S,
    monitorIntervalSeconds: WATCH_S,
    instanceName: name,
    instanceHeartbeatSeconds: WATCH_S,
  });
  // Ignore background errors, because pg-boss recovers by itself when the database is back.
  boss.on("error", () => undefined);
  try {
    await boss.start();
    await boss.createQueue(PARCEL_QUEUE, PARCEL_QUEUE_OPTIONS);
    for (const size of SIZES_MIB) await boss.createQueue(queueName(engine, size), TRIAL_QUEUE);
    return boss;
  } catch (error) {
    // Stop pg-boss, or its timers and connections would keep the process alive.
    await stopBoss(boss);
    throw error;
  }
}

async function stopBoss(boss: PgBoss): Promise<void> {
  await boss.stop({ graceful: false }).catch(() => undefined);
}

/**
 * Classifies an error: "away" if the database does not answer but may come back, "empty" if it answers but has no
 * queue.
 */
function kindOf(error: unknown): "away" | "empty" | "other" {
  const { code = "", message = "" } = error as { code?: string; message?: string };
  if (isAway(error)) return "away";
  // No such table, schema, function or database.
  if (["42P01", "3F000", "42883", "3D000"].includes(code)) return "empty";
  return /queue .* (does not exist|not found)/i.test(message) ? "empty" : "other";
}

function failureOf(error: unknown): InputError {
  return error instanceof InputError
    ? error
    : new InputError(`--queue: ${statementFailure(error)}`);
}
