/**
 * Distributes the cases of a hunt (a randomised search for bugs) to runners on other machines. Each case becomes a job
 * in a PostgreSQL queue, which this process polls for results.
 */
import { randomUUID } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import type { Examination, Outcome } from "../../hunt/search/examination.js";
import { scenarioOf } from "../../../simulator/scenario/resolve.js";
import type { Examiner } from "../../hunt/search/lanes.js";
import type { PlainSettings } from "../../../simulator/scenario/schema.js";
import { FILES_MISSING } from "./jobs.js";
import type { Finished, Queued, Sender } from "./sender.js";
import { checkFinished, queueAndParcelsOf, POLL_MS, SILENT_POLLS } from "./submit.js";

/** How many cases the hunt should assume to run at once. It keeps three times this many in the queue. */
const WIDTH = 64;

/** The name of the queue that suits a case's memory, and the ids of its input files ("parcels") for runners. */
type Placement = ReturnType<typeof queueAndParcelsOf>;

/** A job whose outcome a caller of `examine` is waiting for. */
interface Pending {
  readonly job: Queued;
  readonly resolve: (outcome: Outcome) => void;
  readonly reject: (error: unknown) => void;
}

export class QueuedCases implements Examiner {
  readonly width = WIDTH;
  /** Adds, reads and deletes jobs in the database. */
  readonly #sender: Sender;
  readonly #title: string;
  /** Cached by the number of nodes, because no other setting that affects the placement varies within a hunt. */
  readonly #placements = new Map<number, Promise<Placement>>();
  /** By job id. */
  readonly #pending = new Map<string, Pending>();
  /** Jobs whose results have been read. They are deleted, because no later hunt can reuse them. */
  readonly #toDelete: Queued[] = [];
  /** Jobs that the next poll adds to the queue. */
  readonly #toSend: Queued[] = [];
  #polling: Promise<void> | undefined;
  #isClosed = false;

  constructor(sender: Sender, title: string) {
    this.#sender = sender;
    this.#title = title;
  }

  /** Has a runner run one case, and resolves with the outcome. */
  async examine({ protocol, ...hunt }: Examination): Promise<Outcome> {
    const { nodes } = hunt.case;
    const settings: PlainSettings = { ...hunt.case.settings, protocol, nodes };
    const { queue, parcels } = await this.#placementOf(nodes, settings);
    // Jobs with the same `key` share their settings, so each case gets a key of its own, with a single trial.
    const id = randomUUID();
    const job = {
      id,
      queue,
      data: { key: id, title: this.#title, settings, trial: 0, parcels, hunt },
    };
    return new Promise((resolve, reject) => {
      this.#pending.set(id, { job, resolve, reject });
      this.#toSend.push(job);
      // The first case starts the polling loop. An error in that loop fails all pending cases.
      this.#polling ??= this.#poll().catch((error: unknown) => {
        for (const each of this.#pending.values()) each.reject(error);
      });
    });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#polling;
    await this.#sender.withdraw([...this.#toDelete, ...this.#pendingJobs]);
  }

  #placementOf(nodes: number, settings: PlainSettings): Promise<Placement> {
    return this.#placements.getOrInsertComputed(nodes, () =>
      scenarioOf(settings).then((scenario) => queueAndParcelsOf(scenario, settings, this.#sender)),
    );
  }

  get #pendingJobs(): Queued[] {
    return [...this.#pending.values()].map(({ job }) => job);
  }

  /** Until `close`: sends new jobs, deletes old ones, collects results, and checks for a stall. */
  async #poll(): Promise<void> {
    let pollsWithoutResult = 0;
    while (!this.#isClosed) {
      await this.#sender.put(this.#toSend.splice(0));
      await this.#sender.withdraw(this.#toDelete.splice(0));
      const results = await this.#sender.finished([...this.#pending.keys()]);
      for (const result of results) this.#handleResult(result);
      const isStillWaiting = results.length === 0 && this.#pending.size > 0;
      pollsWithoutResult = isStillWaiting ? pollsWithoutResult + 1 : 0;
      // After each long silence, requeue the jobs that are missing, and tell the user if no runner is connected.
      if (isStillWaiting && pollsWithoutResult % SILENT_POLLS === 0)
        await this.#sender.checkStalled(this.#pendingJobs);
      await delay(POLL_MS);
    }
  }

  /** @throws if the job was cancelled or has failed, unless only its input files were missing */
  #handleResult(result: Finished): void {
    const { job, resolve } = this.#pending.get(result.id)!;
    if (result.output?.failure === FILES_MISSING) {
      // Sending the job again also restores its files.
      this.#toSend.push(job);
      return;
    }
    checkFinished(result, this.#title);
    const outcomeJson = result.output!.examined!;
    resolve(JSON.parse(outcomeJson) as Outcome);
    this.#pending.delete(result.id);
    this.#toDelete.push(job);
  }
}
