/**
 * A runner takes trials from the queue, runs them on the cores of this machine, and returns the results. A claim is a
 * job that this runner has taken. A parcel is a job's input file or folder, stored in the queue.
 */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { InputError } from "../../../shared/errors.js";
import type { TrialRecord } from "../../../records/run/record.js";
import { readBuilt } from "../../../protocols/built.js";
import { addProtocol } from "../../../protocols/registry.js";
import { unlessAborted } from "../../../shared/aborted.js";
import { Lanes } from "../../hunt/search/lanes.js";
import { loadProgram } from "../../own-code/run/own-program.js";
import { runOneTrial } from "../../../runs/side-by-side.js";
import { TrialExecutor } from "../../../runs/trials.js";
import { scenarioOf } from "../../../simulator/scenario/resolve.js";
import type { PlainSettings } from "../../../simulator/scenario/schema.js";
import { WorkerPool } from "../../../workers/pool.js";
import { Claims, type Claim } from "./claims.js";
import type { QueueDatabase } from "./database.js";
import {
  failureOutcome,
  FILES_MISSING,
  PARCEL_QUEUE,
  uuidOf,
  type Parcels,
  type TrialJob,
  type TrialOutcome,
} from "./jobs.js";
import { unpack, type Parcel } from "./parcels.js";
import type { Scenario } from "../../../simulator/scenario/scenario.js";

/** How long a slot waits before it asks an empty queue again. */
const IDLE_MS = 250;

export interface RunnerOptions {
  /** The name of this build of hearsay. A runner takes only jobs that the same build has sent. */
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
  const { engine, slots, memoryMib, signal } = options;
  using claims = new Claims(database, engine, memoryMib);
  // An error in one slot stops all others.
  const stop = new AbortController();
  const slotOptions = { ...options, signal: AbortSignal.any([signal, stop.signal]) };
  const serveSlot = async (): Promise<void> => {
    await using jobExecutor = new JobExecutor(database);
    try {
      await runJobs(claims, jobExecutor, slotOptions);
    } catch (error) {
      stop.abort();
      if (!signal.aborted) throw error;
    }
  };
  await Promise.all(Array.from({ length: slots }, serveSlot));
}

/** The loop of one slot: claims a job, runs it, and stores its outcome. */
async function runJobs(
  claims: Claims,
  jobExecutor: JobExecutor,
  { untilEmpty, signal, onEnd }: RunnerOptions,
): Promise<void> {
  while (!signal.aborted) {
    const claim = await claims.take();
    const isQueueEmpty = claim === undefined;
    if (isQueueEmpty) {
      if (untilEmpty) return;
      await delay(IDLE_MS, undefined, { signal }).catch(() => undefined);
      continue;
    }
    const outcome = await jobExecutor.run(claim, signal);
    const wasAborted = outcome === undefined;
    if (wasAborted) await claims.giveBack(claim);
    else {
      const stored = await claims.end(claim, outcome).then(
        () => outcome,
        // The database may refuse an outcome, such as one that is too large.
        async (error: unknown) => {
          signal.throwIfAborted();
          const failure = failureOutcome(error);
          await claims.end(claim, failure);
          return failure;
        },
      );
      onEnd(claim.data.title, stored);
    }
  }
}

/** What consecutive trials share if their jobs have the same `key`, that is, the same settings. */
interface PreparedRun {
  readonly key: string;
  readonly scenario: Scenario;
  readonly executor: TrialExecutor;
}

/** Runs one slot's jobs in turn. A job is a trial of a run, or a case of a hunt (a randomised search for bugs). */
class JobExecutor {
  readonly #database: QueueDatabase;
  /** The thread for trials. */
  #pool = new WorkerPool(1);
  /** The thread for the cases of hunts, once there has been one. */
  #lanes: Lanes | undefined;
  /** The protocol ids of the programs that have been loaded, by the JSON text of their parcels. */
  readonly #programs = new Map<string, string>();
  #prepared: PreparedRun | undefined;

  constructor(database: QueueDatabase) {
    this.#database = database;
  }

  /** @returns undefined when the signal aborted */
  async run({ data }: Claim, signal: AbortSignal): Promise<TrialOutcome | undefined> {
    try {
      if (data.hunt !== undefined) return await this.#runHuntCase(data, data.hunt, signal);
      const trial = await this.#runTrial(data, signal);
      return { seed: trial.seed, trial: JSON.stringify(trial) };
    } catch (error) {
      if (signal.aborted) return undefined;
      // Replace the pool, because a thread of the failed trial may still be running.
      await this.#pool.close();
      this.#pool = new WorkerPool(1);
      this.#prepared = undefined;
      // Any error fails only its trial. If it ended the runner, the trial would go on to end the next one.
      return failureOutcome(error);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#pool.close();
    await this.#lanes?.close();
  }

  async #runHuntCase(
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
    if (this.#prepared?.key !== job.key) {
      const settings = await this.#localSettings(job);
      const scenario = { ...(await scenarioOf(settings)), ...job.decided, workers: 1 };
      this.#prepared = {
        key: job.key,
        scenario,
        executor: new TrialExecutor(scenario, this.#pool),
      };
    }
    const { executor, scenario } = this.#prepared;
    return runOneTrial(executor, scenario, job.trial, signal);
  }

  /** Downloads a job's files and protocol, and returns its settings with local paths. */
  async #localSettings({ settings, parcels }: TrialJob): Promise<PlainSettings> {
    const { network, churn, protocol } = parcels;
    let local: PlainSettings = { ...settings, ...(await this.#programSettings(parcels)) };
    if (network !== undefined) {
      local = { ...local, network: { ...settings.network, file: await this.#fileOf(network) } };
    }
    if (churn !== undefined) {
      const localChurn = { ...settings.environment?.churn, file: await this.#fileOf(churn) };
      local = { ...local, environment: { ...settings.environment, churn: localChurn } };
    }
    if (protocol !== undefined) {
      const userProtocol = await readBuilt(await this.#folderOf(protocol));
      // Register it for every job, because another sweep may use the same name for a different protocol.
      addProtocol(userProtocol);
    }
    return local;
  }

  /**
   * If the nodes run a user's program, loads it as a protocol, and returns the setting that selects that protocol. Each
   * program is loaded only once, because loading runs a small trial.
   */
  async #programSettings({ program, mixed = [] }: Parcels): Promise<PlainSettings> {
    if (program === undefined) return {};
    const key = JSON.stringify([program, mixed]);
    let protocol = this.#programs.get(key);
    if (protocol === undefined) {
      // Some nodes may run other programs. As in --mix, `when` follows the file: "old.wasm:30%" or "new.wasm@60s".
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

  /** Downloads a parcel, which is stored as a job of its own, and returns the folder with its files. */
  async #folderOf(id: string): Promise<string> {
    const [job] = await this.#database.use((boss) =>
      boss.findJobs<Parcel>(PARCEL_QUEUE, { id: uuidOf(id) }),
    );
    if (job === undefined) throw new InputError(FILES_MISSING);
    return unpack(job.data);
  }
}
