/**
 * Runs the trials of a sweep or a search on runners, which are other processes that take jobs from a queue in a
 * database. Adds one job per trial to the queue, and polls for the results.
 */
import { setTimeout as delay } from "node:timers/promises";
import { peakBytesOf, planTrial } from "../../../simulator/engine/plan/plan.js";
import { InputError, Interrupted, LimitReached, TrialFailure } from "../../../shared/errors.js";
import { trialSchema, type TrialRecord } from "../../../records/run/record.js";
import { memoryOfNodes } from "../../own-code/programs/instances.js";
import type { RunTrials } from "../../../runs/side-by-side.js";
import type { SweepTask } from "../../../runs/sweeps/sweep.js";
import { mappingIn } from "../../../shared/json.js";
import { formatBytes } from "../../../shared/units.js";
import type { QueueDatabase } from "./database.js";
import {
  engineName,
  FILES_MISSING,
  jobId,
  queueName,
  RUNNERS_LOST_MAX,
  sizeOf,
  type Parcels,
} from "./jobs.js";
import { Sender, type Finished, type Queued } from "./sender.js";

/** The default limit on pending trials, which are queued but not yet collected. It keeps any number of runners busy. */
const AHEAD_MAX = 10_000;
export const POLL_MS = 200;
/** After this number of polls without a result, print the reason and check that the trials still exist. */
export const SILENT_POLLS = 25;

export interface Submission {
  /** One task for each combination of settings. */
  readonly tasks: readonly SweepTask[];
  /** The hash of hearsay's WebAssembly module. It is part of the version that a runner must have. */
  readonly wasmHash: string;
  /** Returns a human-readable title for a task. */
  readonly titleOf: (task: SweepTask) => string;
  readonly note: (line: string) => void;
}

/**
 * Returns a function that runs trials through the queue. Its caller supplies:
 * - `next`, which is given the trial that it returned last, and returns the next trial to run, if there is one for now;
 * - `keep`, which receives the result of each trial;
 * - `ahead`, the limit on pending trials.
 * @throws InputError when a run needs files or memory that no runner can have
 */
export function submitTo(database: QueueDatabase, submission: Submission): RunTrials {
  const engine = engineName(submission.wasmHash);
  const sender = new Sender(database, engine, submission.note);
  const jobMakers = jobMakersOf(submission, sender);
  return async (_workers, { next, keep, ahead = AHEAD_MAX, signal }) => {
    type Wanted = NonNullable<ReturnType<typeof next>>;
    /** The pending trials, by job id. */
    const pending = new Map<string, { readonly wanted: Wanted; readonly job: Queued }>();
    const pendingJobs = (): Queued[] => [...pending.values()].map(({ job }) => job);
    let previousWanted: Wanted | undefined;
    /** Queues further trials until `ahead` are pending, or the sweep wants no more for now. */
    const fill = async (): Promise<void> => {
      const fresh: Queued[] = [];
      while (pending.size < ahead) {
        const wanted = next(previousWanted);
        if (wanted === undefined) break;
        previousWanted = wanted;
        const makeJob = jobMakers.get(wanted.scenario)!;
        const job = makeJob(wanted.trial);
        pending.set(job.id, { wanted, job });
        fresh.push(job);
      }
      await sender.put(fresh);
    };
    let pollsWithoutResult = 0;
    try {
      await fill();
      while (pending.size > 0) {
        signal?.throwIfAborted();
        const finished = await sender.finished([...pending.keys()]);
        for (const each of finished) {
          const { wanted, job } = pending.get(each.id)!;
          if (each.output?.failure === FILES_MISSING) {
            // The database has lost the job's input files. Sending the job again also restores them.
            await sender.put([job]);
          } else {
            pending.delete(each.id);
            keep(wanted, trialOf(each, wanted.scenario.name));
          }
        }
        if (finished.length > 0) {
          pollsWithoutResult = 0;
          await fill();
        } else if (++pollsWithoutResult === SILENT_POLLS) {
          pollsWithoutResult = 0;
          await sender.checkStalled(pendingJobs());
        } else await delay(POLL_MS);
      }
    } finally {
      // Withdraw the trials that are still pending. Collected results stay in the queue.
      await sender.withdraw(pendingJobs());
    }
  };
}

/** A function for each scenario that makes the job of a trial. */
function jobMakersOf(
  { tasks, titleOf }: Submission,
  sender: Sender,
): Map<SweepTask["scenario"], (trial: number) => Queued> {
  const jobMakers = new Map<SweepTask["scenario"], (trial: number) => Queued>();
  for (const task of tasks) {
    const { key, scenario, settings } = task;
    const { queue, parcels } = queueAndParcelsOf(scenario, settings, sender);
    const title = titleOf(task);
    const { hasShippedTimes = false, countsLoad } = scenario;
    const decided = { hasShippedTimes, ...(countsLoad && { countsLoad }) };
    jobMakers.set(scenario, (trial) => ({
      id: jobId(key, trial),
      queue,
      data: { key, title, settings, decided, trial, parcels },
    }));
  }
  return jobMakers;
}

/**
 * Chooses the queue for a scenario's trials, and packs their input files into "parcels" that runners can download.
 * There is one queue for each of a few memory sizes, and the smallest size that fits is chosen.
 */
export function queueAndParcelsOf(
  scenario: SweepTask["scenario"],
  settings: SweepTask["settings"],
  sender: Sender,
): { readonly queue: string; readonly parcels: Parcels } {
  const { program, built: compiledFolder } = scenario.protocol;
  const plan = planTrial({ ...scenario, workers: 1, observe: false });
  const memoryBytes = peakBytesOf(plan) + memoryOfNodes(program, scenario.nodes);
  const queueSizeMib = sizeOf(memoryBytes);
  if (queueSizeMib === undefined) {
    throw new InputError(
      `${scenario.name} needs ${formatBytes(memoryBytes)} of memory, more than any runner can provide`,
    );
  }
  const queue = queueName(sender.engine, queueSizeMib);
  const parcels: Parcels = {
    ...sender.parcel("network", settings.network?.file),
    ...sender.parcel("churn", settings.environment?.churn?.file),
    ...sender.parcel("protocol", compiledFolder),
    ...sender.program(program),
  };
  return { queue, parcels };
}

/** @throws for a job that ended without a result */
export function checkFinished({ state, output }: Finished, name: string): void {
  if (state === "cancelled")
    throw new Interrupted(`the trials of ${name} were cancelled in the queue`);
  if (state === "failed") {
    throw new TrialFailure(
      `${name}: ${RUNNERS_LOST_MAX} runners were lost while running the same job`,
    );
  }
  if (output?.failure === undefined) return;
  // A runner sets `isLimit` if the error that it caught was a `LimitReached`.
  throw "isLimit" in output ? new LimitReached(output.failure) : new TrialFailure(output.failure);
}

function trialOf(finished: Finished, name: string): TrialRecord {
  checkFinished(finished, name);
  const trial = mappingIn(finished.output?.trial ?? "");
  if (!trialSchema.safeParse(trial).success)
    throw new TrialFailure(`${name}: the queue contains a result that is not a valid trial result`);
  // The schema's own result would have its keys in another order than a local trial.
  return trial as TrialRecord;
}
