/**
 * Lets a tool run a batch in its own order, with its own hooks and events, and pauses it at the task that hearsay times.
 * The adapter calls `pause` from within the tool's run. The task's `start` and cleanup call `advanceTo` and `advance`.
 */
import type { Collector } from "./collector.js";
import { costlyTaskNotes, expectTimedTask, forgetUntimedCalls } from "./untimed-calls.js";

export class Replay<Task, Result = unknown> {
  /** The task that hearsay is about to time. Undefined if the file only goes on. */
  target: Task | undefined;
  readonly #run: () => Promise<Result>;
  readonly #collector: Pick<Collector, "note">;
  #running: Promise<Result> | undefined;
  #resume = (): void => undefined;
  #onPause = (): void => undefined;

  /** @param run starts the tool's run of the batch */
  constructor(run: () => Promise<Result>, collector: Pick<Collector, "note">) {
    this.#run = run;
    this.#collector = collector;
  }

  advanceTo(target: Task): Promise<boolean> {
    this.target = target;
    expectTimedTask();
    return this.advance();
  }

  /** Called when the target's turn begins. V8 forgets the calls of other tasks. */
  arrive(): void {
    for (const line of [...costlyTaskNotes(), ...forgetUntimedCalls()]) this.#collector.note(line);
  }

  pause(): Promise<void> {
    this.#onPause();
    return new Promise((resume) => (this.#resume = resume));
  }

  /** @returns true if the tool has paused again, and false if it has ended */
  advance(): Promise<boolean> {
    return new Promise((resolve, reject) => {
      this.#onPause = () => resolve(true);
      this.#resume();
      (this.#running ??= this.#run()).then(() => resolve(false), reject);
    });
  }

  async finish(): Promise<Result> {
    this.target = undefined;
    while (await this.advance());
    return this.#running!;
  }
}

/** A task that runs beside others, or beside itself, is in another state than one that hearsay calls alone. */
export function refuseConcurrency(): never {
  throw new Error("the option concurrency is not supported: hearsay makes one call at a time");
}
