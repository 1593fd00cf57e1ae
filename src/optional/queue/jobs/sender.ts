/**
 * The sender's side of the queue: add trials, poll for results, remove trials. Each trial is a job of pg-boss, a job
 * queue in PostgreSQL, from which other processes ("runners") take it. The input files of the trials are stored in the
 * same database, packed into "parcels", and a job names the parcels that it needs by their ids.
 */
import type { PgBoss } from "pg-boss";
import type { MixedProgram, Program } from "../../../protocols/program.js";
import { PACKED_NODE_ENDING } from "../../../shared/node-files.js";
import { isBundle } from "../../own-code/programs/interface.js";
import { formatCount } from "../../../shared/units.js";
import type { QueueDatabase } from "./database.js";
import { PARCEL_QUEUE, uuidOf, type Parcels, type TrialJob } from "./jobs.js";
import { packFiles, packFolder, type Parcel } from "./parcels.js";
import { SCHEMA } from "./schema.js";
import { connectedRunners } from "./state.js";

const JOBS_PER_INSERT_MAX = 1000;

/** A trial in the queue. */
export interface Queued {
  readonly id: string;
  readonly queue: string;
  readonly data: TrialJob;
}

/** A job that has ended. */
export interface Finished {
  readonly id: string;
  readonly state: "completed" | "cancelled" | "failed";
  readonly output: {
    /** The record of the trial as JSON text, not yet validated. */
    readonly trial?: string;
    /** For a trial of `hearsay hunt`, its outcome as JSON text. */
    readonly examined?: string;
    /** Why the trial cannot succeed. Its job is still "completed", so that pg-boss does not retry it. */
    readonly failure?: string;
  } | null;
}

export class Sender {
  /** The version of this build of hearsay. Only runners of the same version take its jobs. */
  readonly engine: string;
  readonly #database: QueueDatabase;
  readonly #note: (line: string) => void;
  /** The packed files, by path. They are cached because the database may lose them, and the originals may change. */
  readonly #parcels = new Map<string, Parcel>();

  constructor(database: QueueDatabase, engine: string, note: (line: string) => void) {
    this.engine = engine;
    this.#database = database;
    // Do not print the same note twice in a row.
    let printed = "";
    this.#note = (line) => {
      if (line !== printed) note(line);
      printed = line;
    };
  }

  /**
   * Packs a network file, a churn trace or the folder of a compiled protocol. The next `put` uploads the parcel.
   * @returns the parcel's id under the key `kind`, such as `{ network: id }`
   */
  parcel(kind: Exclude<keyof Parcels, "program" | "mixed">, path: string | undefined): Parcels {
    if (path === undefined) return {};
    const pack = (): Parcel => (kind === "protocol" ? packFolder(path) : packFiles([path]));
    return { [kind]: this.#packOnce(path, pack) };
  }

  /**
   * Like `parcel`, for the program that the nodes run. With `--mix old.wasm:30%`, some nodes run another program, which
   * is listed under `mixed` as `{ id, when: ":30%" }`.
   */
  program(program: Program | undefined): Parcels {
    if (program === undefined) return {};
    const idOf = (each: Program | MixedProgram): string =>
      this.#packOnce(each.file, () => packProgram(each));
    const mixed = (program.mixed ?? []).map((each) => ({ id: idOf(each), when: each.when }));
    return { program: idOf(program), ...(mixed.length > 0 && { mixed }) };
  }

  /** Calls `pack` unless the path has been packed before, and returns the parcel's id. */
  #packOnce(path: string, pack: () => Parcel): string {
    const parcel = this.#parcels.getOrInsertComputed(path, () => pack());
    return parcel.id;
  }

  /** Adds the parcels that the queue lacks. */
  async #putParcels(boss: PgBoss): Promise<void> {
    for (const data of this.#parcels.values()) {
      const id = uuidOf(data.id);
      const sql = `SELECT 1 FROM ${SCHEMA}.job WHERE name = $1 AND id = $2`;
      const { rows } = await boss.getDb().executeSql(sql, [PARCEL_QUEUE, id]);
      if (rows.length === 0) await boss.insert(PARCEL_QUEUE, [{ id, data }]);
    }
  }

  /** Enqueues trials. Completed trials keep their results; cancelled and failed ones are rerun. */
  async put(jobs: readonly Queued[]): Promise<void> {
    for (const [queue, queueJobs] of byQueue(jobs)) {
      for (let from = 0; from < queueJobs.length; from += JOBS_PER_INSERT_MAX) {
        await this.#putBatch(queue, queueJobs.slice(from, from + JOBS_PER_INSERT_MAX));
      }
    }
  }

  async #putBatch(queue: string, batch: readonly Queued[]): Promise<void> {
    const finished = await this.finished(batch.map(({ id }) => id));
    const unsuccessfulIds = finished
      .filter(({ state, output }) => state !== "completed" || output?.failure !== undefined)
      .map(({ id }) => id);
    await this.#database.use(async (boss) => {
      await this.#putParcels(boss);
      // An insert skips the ids that the queue already has, so a job must be deleted to run again.
      if (unsuccessfulIds.length > 0) await boss.deleteJob(queue, unsuccessfulIds);
      await boss.insert(
        queue,
        batch.map(({ id, data }) => ({ id, data })),
      );
    });
  }

  async finished(ids: readonly string[]): Promise<readonly Finished[]> {
    const { rows } = await this.#database.use((boss) =>
      boss.getDb().executeSql(
        `SELECT id, state::text, output FROM ${SCHEMA}.job
         WHERE id = ANY($1::uuid[]) AND state IN ('completed', 'cancelled', 'failed')`,
        [ids],
      ),
    );
    return rows as Finished[];
  }

  /** Deletes jobs from the queue, and ignores any failure to do so. */
  async withdraw(jobs: readonly Queued[]): Promise<void> {
    for (const [queue, queueJobs] of byQueue(jobs)) {
      await this.#database
        .use((boss) =>
          boss.deleteJob(
            queue,
            queueJobs.map(({ id }) => id),
          ),
        )
        .catch(() => undefined);
    }
  }

  /**
   * Called when there has been no result for some time. Requeues missing trials, and tells the user
   * if no suitable runner is connected.
   */
  async checkStalled(jobs: readonly Queued[]): Promise<void> {
    // A database that was restored from an older copy may lack some trials.
    await this.put(jobs);
    const neededMib = Math.max(...[...byQueue(jobs).keys()].map(memoryMibOfQueue));
    const runners = await connectedRunners(this.#database);
    const sameVersion = runners.filter(({ engine }) => engine === this.engine);
    const largestMib = Math.max(0, ...sameVersion.map(({ memoryMib }) => memoryMib));
    if (sameVersion.length === 0) {
      const otherVersions = new Set(runners.map(({ engine }) => engine));
      const otherVersionsText =
        otherVersions.size === 0
          ? ""
          : `; runners of other versions are connected: ${[...otherVersions].join(", ")}`;
      this.#note(`waiting for a runner of this version (${this.engine})${otherVersionsText}`);
    } else if (largestMib < neededMib) {
      this.#note(
        `waiting for a runner with ${formatCount(neededMib)} MiB of memory: the largest runner has ${formatCount(largestMib)} MiB`,
      );
    }
  }
}

/** Packs a WebAssembly module as its file, and a TypeScript node as its bundle in JSON. */
function packProgram({ file, module }: Program | MixedProgram): Parcel {
  if (!isBundle(module)) return packFiles([file]);
  return packFiles([`${file}${PACKED_NODE_ENDING}`], () => JSON.stringify(module));
}

/** The memory that a runner needs for the jobs of a queue, which is named "VERSION/MIB". */
function memoryMibOfQueue(queue: string): number {
  return Number(queue.split("/")[1]);
}

function byQueue(jobs: readonly Queued[]): Map<string, Queued[]> {
  return Map.groupBy(jobs, ({ queue }) => queue);
}
