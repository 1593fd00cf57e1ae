/**
 * Steps through the tasks of a benchmark file in one process. The file pauses at each batch (the tasks that it would
 * time together) until a later task is requested.
 */
import type { SuiteLoader } from "../../tasks/processes/messages.js";
import type { Batch } from "../../tasks/suites/collector.js";
import { walkSuite, type SuiteFile } from "../../tasks/suites/file.js";
import type { SuiteTask } from "../../tasks/suites/task.js";

interface PausedBatch {
  readonly bench: string;
  readonly batch: Batch;
  /** Lets the file continue. */
  readonly release: () => void;
}

export class Walk {
  /** Where the file stops next: at a batch, at an error, or at its end (null). */
  #nextStop = Promise.withResolvers<PausedBatch | Error | null>();
  /** The batch of the task that was found last. */
  batch: Batch | undefined;

  constructor(file: SuiteFile, loader: SuiteLoader) {
    const wait = (bench: string, batch: Batch): Promise<void> =>
      new Promise((release) => this.#nextStop.resolve({ bench, batch, release }));
    walkSuite(file, loader, wait).then(
      () => this.#nextStop.resolve(null),
      (error: unknown) =>
        this.#nextStop.resolve(error instanceof Error ? error : new Error(String(error))),
    );
  }

  /**
   * Advances to a task. Null arguments match no task, so they run the file to its end.
   * @returns null if the file ends without declaring it
   */
  async find(bench: string | null, name: string | null): Promise<SuiteTask | null> {
    for await (const next of this.tasks()) {
      if (next.bench === bench && next.task.name === name) return next.task;
    }
    return null;
  }

  /** The tasks from the current batch on. The file stays paused at the batch of the latest one. */
  async *tasks(): AsyncGenerator<{ bench: string; task: SuiteTask }> {
    for (;;) {
      const stop = await this.#nextStop.promise;
      if (stop === null) return;
      if (stop instanceof Error) throw stop;
      this.batch = stop.batch;
      for (const task of stop.batch.tasks) yield { bench: stop.bench, task };
      this.#nextStop = Promise.withResolvers();
      stop.release();
    }
  }
}
