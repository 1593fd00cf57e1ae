/** Distributes the cases of a hunt (a randomised search for bugs) to remote runners through the queue. */
import { randomUUID } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import type { Examination, Outcome } from "../hunt/examine.js";
import { scenarioOf } from "../scenario/resolve.js";
import type { Examiner } from "../hunt/lanes.js";
import type { PlainSettings } from "../scenario/schema.js";
import { FILES_MISSING } from "./jobs.js";
import type { Queued, Sender } from "./sender.js";
import { checkFinished, placeOf, POLL_MS, SILENT_POLLS } from "./submit.js";

/** The nominal parallelism. A hunt keeps three times this many cases in the queue. */
const WIDTH = 64;

interface Pending {
  readonly job: Queued;
  readonly resolve: (outcome: Outcome) => void;
  readonly reject: (error: unknown) => void;
}

export class QueuedCases implements Examiner {
  readonly width = WIDTH;
  readonly #sender: Sender;
  readonly #title: string;
  /** The queue and files to use, cached by node count. No other relevant setting varies within a hunt. */
  readonly #queueAndFilesByNodes = new Map<number, Promise<ReturnType<typeof placeOf>>>();
  readonly #pending = new Map<string, Pending>();
  /** Jobs whose results have been read. They are deleted, because no later hunt can reuse them. */
  readonly #done: Queued[] = [];
  /** Jobs that the next poll adds to the queue. */
  readonly #unsent: Queued[] = [];
  #polling: Promise<void> | undefined;
  #isClosed = false;

  constructor(sender: Sender, title: string) {
    this.#sender = sender;
    this.#title = title;
  }

  async examine({ protocol, ...hunt }: Examination): Promise<Outcome> {
    const { nodes } = hunt.case;
    const settings: PlainSettings = { ...hunt.case.settings, protocol, nodes };
    const { queue, parcels } = await this.#queueAndFiles(nodes, settings);
    const id = randomUUID();
    const job = {
      id,
      queue,
      data: { key: id, title: this.#title, settings, trial: 0, parcels, hunt },
    };
    return new Promise((resolve, reject) => {
      this.#pending.set(id, { job, resolve, reject });
      this.#unsent.push(job);
      this.#polling ??= this.#poll().catch((error: unknown) => {
        for (const each of this.#pending.values()) each.reject(error);
      });
    });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#polling;
    await this.#sender.withdraw([...this.#done, ...this.#pendingJobs]);
  }

  #queueAndFiles(nodes: number, settings: PlainSettings): Promise<ReturnType<typeof placeOf>> {
    const cached = this.#queueAndFilesByNodes.get(nodes);
    if (cached !== undefined) return cached;
    const created = scenarioOf(settings).then((scenario) =>
      placeOf(scenario, settings, this.#sender),
    );
    this.#queueAndFilesByNodes.set(nodes, created);
    return created;
  }

  get #pendingJobs(): Queued[] {
    return [...this.#pending.values()].map(({ job }) => job);
  }

  /** Until `close`: sends new jobs, deletes done ones, resolves those that have finished, and checks for a stall. */
  async #poll(): Promise<void> {
    for (let pollsWithoutResult = 0; !this.#isClosed;) {
      await this.#sender.put(this.#unsent.splice(0));
      await this.#sender.withdraw(this.#done.splice(0));
      const finished = await this.#sender.finished([...this.#pending.keys()]);
      for (const each of finished) {
        const { job, resolve } = this.#pending.get(each.id)!;
        if (each.output?.failure === FILES_MISSING) {
          // Sending the job again also restores its files.
          this.#unsent.push(job);
          continue;
        }
        checkFinished(each, this.#title);
        resolve(JSON.parse(each.output!.examined!) as Outcome);
        this.#pending.delete(each.id);
        this.#done.push(job);
      }
      const isStillWaiting = finished.length === 0 && this.#pending.size > 0;
      pollsWithoutResult = isStillWaiting ? pollsWithoutResult + 1 : 0;
      if (isStillWaiting && pollsWithoutResult % SILENT_POLLS === 0)
        await this.#sender.checkStalled(this.#pendingJobs);
      await delay(POLL_MS);
    }
  }
}
