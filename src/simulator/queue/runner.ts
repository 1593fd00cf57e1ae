/**
 * A runner takes trials from the queue, runs them on the cores of this machine, and returns the results. A claim is a
 * job that this runner has taken. A parcel is a job's input file or folder, stored in the queue.
 */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { InputError, LimitReached, TrialFailure } from "../../shared/errors.js";
import type { TrialRecord } from "../../records/run/record.js";
import { readBuilt } from "../../protocols/built.js";
import { addProtocol } from "../../protocols/registry.js";
import { unlessAborted } from "../../shared/aborted.js";
import { Lanes } from "../hunt/lanes.js";
import { loadProgram } from "../run/own-program.js";
import { runOneTrial, withoutSeries } from "../run/side-by-side.js";
import { TrialExecutor } from "../run/trials.js";
import { scenarioOf } from "../scenario/resolve.js";
import type { PlainSettings } from "../scenario/schema.js";
import { WorkerPool } from "../workers/pool.js";
import { Claims, type Claim } from "./claims.js";
import type { QueueDatabase } from "./database.js";
import {
  FILES_MISSING,
  PARCEL_QUEUE,
  uuidOf,
  type Parcels,
  type TrialJob,
  type TrialOutcome,
} from "./jobs.js";
import { unpack, type Parcel } from "./parcels.js";
import type { Scenario } from "../scenario/scenario.js";

const IDLE_MS = 250;

export interface RunnerOptions {
  readonly engine: string;
  /** The number of trials that run at the same time, each on its own thread. */
  readonly slots: number;
  readonly memoryMib: number;
  /** Whether to stop when no trial is waiting. */
  readonly untilEmpty: boolean;
  readonly signal: AbortSignal;
  readonly onEnd: (title: string, outcome: TrialOutcome) => void;
}

/** Returns when the signal aborts or, with `untilEmpty`, when the queue is empty. */
export async function serveQueue(database: QueueDatabase, options: RunnerOptions): Promise<void> {
  const { engine, slots, memoryMib, untilEmpty, signal, onEnd } = options;
  const claims = new Claims(database, engine, memoryMib);
  // An error in one slot stops all others.
  const stop = new AbortController();
  const stopSignal = AbortSignal.any([signal, stop.signal]);
  const serveSlot = async (): Promise<void> => {
    const jobs = new JobExecutor(database);
    try {
      while (!stopSignal.aborted) {
        const claim = await claims.take();
        const isQueueEmpty = claim === undefined;
        if (isQueueEmpty) {
          if (untilEmpty) return;
          await delay(IDLE_MS, undefined, { signal: stopSignal }).catch(() => undefined);
          continue;
        }
        const outcome = await jobs.runTrial(claim, stopSignal);
        const wasAborted = outcome === undefined;
        if (wasAborted) await claims.giveBack(claim);
        else {
          await claims.end(claim, outcome);
          onEnd(claim.data.title, outcome);
        }
      }
    } catch (error) {
      stop.abort();
      if (!signal.aborted) throw error;
    } finally {
      await jobs.close();
    }
  };
  try {
    await Promise.all(Array.from({ length: slots }, serveSlot));
  } finally {
    claims.close();
  }
}

/** Runs one slot's jobs in turn. Consecutive trials with the same settings share a network and a `TrialExecutor`. */
class JobExecutor {
  readonly #database: QueueDatabase;
  #pool = new WorkerPool(1);
  /** The protocol ids of loaded programs, keyed by their parcel ids. */
  readonly #programs = new Map<string, string>();
  /** Runs the cases of hunts. */
  #lanes: Lanes | undefined;
  /** The key of the settings for which `#scenario` and `#executor` were made, or "" if they must be made anew. */
  #key = "";
  #scenario: Scenario | undefined;
  #executor: TrialExecutor | undefined;

  constructor(database: QueueDatabase) {
    this.#database = database;
  }

  /**
   * Runs a job of either kind: a hunt's case in `#examine`, or an ordinary trial in `#runTrial`.
   * @returns undefined when the signal aborted
   */
  async runTrial({ data }: Claim, signal: AbortSignal): Promise<TrialOutcome | undefined> {
    try {
      if (data.hunt !== undefined) return await this.#examine(data, data.hunt, signal);
      return { trial: withoutSeries(await this.#runTrial(data, signal)) };
    } catch (error) {
      if (signal.aborted) return undefined;
      // Replace the pool, because a thread of the failed trial may still be running.
      await this.#pool.close();
      this.#pool = new WorkerPool(1);
      this.#key = "";
      if (!(error instanceof InputError || error instanceof TrialFailure)) throw error;
      return { failure: error.message, ...(error instanceof LimitReached && { isLimit: true }) };
    }
  }

  async close(): Promise<void> {
    await this.#pool.close();
    await this.#lanes?.close();
  }

  async #examine(
    job: TrialJob,
    { case: huntCase, depth }: NonNullable<TrialJob["hunt"]>,
    signal: AbortSignal,
  ): Promise<TrialOutcome | undefined> {
    const settings = await this.#localSettings(job);
    this.#lanes ??= new Lanes(1);
    const examination = {
      protocol: settings.protocol!,
      case: { ...huntCase, settings: { ...settings } },
      depth,
    };
    const outcome = await unlessAborted(this.#lanes.examine(examination), signal);
    if (outcome === undefined) return undefined; // Aborted.
    return { seed: huntCase.seed, examined: JSON.stringify(outcome) };
  }

  async #runTrial(job: TrialJob, signal: AbortSignal): Promise<TrialRecord> {
    if (job.key !== this.#key) {
      const scenario = { ...(await scenarioOf(await this.#localSettings(job))), workers: 1 };
      this.#executor = new TrialExecutor(scenario, this.#pool);
      this.#scenario = scenario;
      this.#key = job.key;
    }
    return runOneTrial(this.#executor!, this.#scenario!, job.trial, signal);
  }

  /** Downloads a job's files and protocol, and returns its settings with local paths. */
  async #localSettings({ settings, parcels }: TrialJob): Promise<PlainSettings> {
    const { network, churn, protocol } = parcels;
    let local: PlainSettings = { ...settings, ...(await this.#programOf(parcels)) };
    if (network !== undefined) {
      local = { ...local, network: { ...settings.network, file: await this.#fileOf(network) } };
    }
    if (churn !== undefined) {
      const localChurn = { ...settings.environment?.churn, file: await this.#fileOf(churn) };
      local = { ...local, environment: { ...settings.environment, churn: localChurn } };
    }
    const custom =
      protocol === undefined ? undefined : await readBuilt(await this.#folderOf(protocol));
    // Register the protocol again, because another sweep may use the same name for a different one.
    if (custom !== undefined) addProtocol(custom);
    return local;
  }

  /** A program is loaded once for all jobs, because loading runs a small trial. */
  async #programOf({ program, mixed = [] }: Parcels): Promise<PlainSettings> {
    if (program === undefined) return {};
    const key = JSON.stringify([program, mixed]);
    let protocol = this.#programs.get(key);
    if (protocol === undefined) {
      // The values of --mix: a file, followed by the text that selects its nodes and the time.
      const mix: string[] = [];
      for (const { id, when } of mixed) mix.push(`${await this.#fileOf(id)}${when}`);
      protocol = (await loadProgram(await this.#fileOf(program), mix)).id;
      this.#programs.set(key, protocol);
    }
    return { protocol };
  }

  /** Downloads a parcel that holds a single file, and returns that file's path. */
  async #fileOf(id: string): Promise<string> {
    const folder = await this.#folderOf(id);
    return join(folder, readdirSync(folder)[0]!);
  }

  async #folderOf(id: string): Promise<string> {
    const [job] = await this.#database.use((boss) =>
      boss.findJobs<Parcel>(PARCEL_QUEUE, { id: uuidOf(id) }),
    );
    if (job === undefined) throw new InputError(FILES_MISSING);
    return unpack(job.data);
  }
}
