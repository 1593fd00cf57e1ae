/**
 * Counts steps in worker threads. Each worker loads a counter before its own code, and reports to the main thread when it
 * exits or is polled. Polling uses the inspector, which can reach a worker even in Atomics.wait.
 */
import { syncBuiltinESMExports } from "node:module";
import { setTimeout as sleep } from "node:timers/promises";
import { getCallSites } from "node:util";
import threads, { type MessagePort, type WorkerOptions } from "node:worker_threads";
import { sumCounts, stepsOf, type Counts } from "./messages.js";
import { isHarness, post } from "./scripts.js";
import { ThreadCounter } from "./thread.js";

/** Names the broadcast channel, the environment data for workers, and the global function that a poll calls. */
const NAME = "hearsay.count";
const POLL_SCRIPT = `globalThis[Symbol.for("${NAME}")]?.()\n//# sourceURL=hearsay:question`;
/** A worker may still be running after it has replied, so it is polled until it is idle, at most this many times. */
const POLLS_MAX = 20;
const ANSWER_MS_MAX = 20_000;

interface Report {
  readonly threadId: number;
  /** Null in the messages with which the parent thread announces a worker or its end. */
  readonly counts: Counts | null;
  /** Whether the worker is ending, so that no more reports will follow. */
  readonly isLast: boolean;
}

function openChannel(): threads.BroadcastChannel {
  return new threads.BroadcastChannel(NAME).unref();
}

/**
 * Patches `Worker`, so that every worker that this thread starts counts its steps.
 * @param entry path of a module that calls `countWorker`
 * @param beforeEnd awaited before `terminate()` stops a worker, while its counts can still be collected
 */
function countInWorkers(entry: string, beforeEnd: () => Promise<void>): void {
  const channel = openChannel();
  const announce = (threadId: number, { isLast }: { isLast: boolean }): void =>
    channel.postMessage({ threadId, counts: null, isLast } satisfies Report);
  threads.Worker = class Worker extends threads.Worker {
    constructor(file: string | URL, options: WorkerOptions = {}) {
      const callerScript = getCallSites(2)[1]?.scriptName ?? "";
      const isCounted = !isHarness(callerScript);
      // A worker with `eval` ignores --import.
      const execArgv = [...(options.execArgv ?? []), "--require", entry];
      super(file, isCounted ? { ...options, execArgv } : options);
      if (isCounted) announce(this.threadId, { isLast: false });
    }

    override async terminate(): Promise<number> {
      const { threadId } = this;
      await beforeEnd();
      if (threads.isMainThread) announce(threadId, { isLast: true });
      return super.terminate();
    }
  };
  syncBuiltinESMExports();
}

/** The first thing that a worker runs. */
export function countWorker(entry: string): void {
  const counter = new ThreadCounter(threads.getEnvironmentData(NAME) as string);
  const channel = openChannel();
  const send = (isLast: boolean): void =>
    channel.postMessage({
      threadId: threads.threadId,
      counts: counter.take(),
      isLast,
    } satisfies Report);
  Object.assign(globalThis, { [Symbol.for(NAME)]: () => send(false) });
  process.on("exit", () => send(true));
  countInWorkers(entry, () => Promise.resolve());
}

/** The main thread's view of all workers, also of those that workers started. */
export class WorkerCounts {
  readonly #counter: ThreadCounter;
  readonly #channel = openChannel();
  /** Sessions of the inspector, by thread. */
  readonly #sessions = new Map<number, string>();
  readonly #exited = new Set<number>();
  /** Workers whose last counts have not arrived. */
  readonly #running = new Set<number>();
  /** Workers that have not answered the current poll. */
  #waiting = new Set<number>();
  /** The counts that were reported since the last `take`. */
  #counts: Counts[] = [];
  /** Whether a polled worker has exited or timed out without an answer. */
  #hasLostWorker = false;
  /** The end of the queue of `#collect` calls, which run one at a time. */
  #lastCollection: Promise<void> = Promise.resolve();

  constructor(counter: ThreadCounter, root: string, entry: string) {
    this.#counter = counter;
    this.#channel.onmessage = ({ data }) => this.#handleReport(data as Report);
    const { session } = counter;
    session.on("NodeWorker.attachedToWorker", ({ params: { sessionId, workerInfo } }) => {
      this.#sessions.set(Number(workerInfo.workerId), sessionId);
    });
    session.on("NodeWorker.detachedFromWorker", ({ params: { sessionId } }) => {
      for (const [id, each] of this.#sessions) if (each === sessionId) this.#exited.add(id);
    });
    post(session, "NodeWorker.enable", { waitForDebuggerOnStart: false });
    threads.setEnvironmentData(NAME, root);
    countInWorkers(entry, () => this.#collect());
  }

  /** The counts of all workers since the last call, and all their files. */
  async take(): Promise<Counts> {
    await this.#collect();
    // A worker that does not answer may run at any time, so every count is marked as missing some work.
    if (this.#hasLostWorker)
      this.#counter.files.miss("has a worker thread that reported no counts");
    const counts = sumCounts(this.#counts);
    // Reset the steps, but carry the files over to the next call.
    this.#counts = [{ ...counts, functions: [], uncounted: null }];
    return counts;
  }

  /** Polls the running workers until they report no new steps. */
  #collect(): Promise<void> {
    return (this.#lastCollection = this.#lastCollection.then(async () => {
      this.#receive();
      for (let polls = 0; polls < POLLS_MAX && this.#running.size > 0; polls++) {
        const countsBeforePoll = this.#counts.length;
        await this.#pollAll();
        // Idle means no steps between two polls, so the first poll never ends the loop.
        if (polls === 0) continue;
        const answers = this.#counts.slice(countsBeforePoll);
        const areAllIdle = answers.every((counts) => stepsOf(counts) === 0);
        if (areAllIdle) return;
      }
    }));
  }

  async #pollAll(): Promise<void> {
    const waiting = (this.#waiting = new Set(this.#running));
    const start = performance.now();
    // A worker that is still starting cannot answer yet, so the poll is repeated.
    for (let pause = 1; waiting.size > 0; pause = Math.min(2 * pause, 50)) {
      for (const id of waiting) this.#poll(id);
      await sleep(pause);
      const isLate = performance.now() - start > ANSWER_MS_MAX;
      this.#receive();
      for (const id of waiting) {
        const mayStillAnswer = !isLate && !this.#exited.has(id);
        if (mayStillAnswer) continue;
        this.#hasLostWorker = true;
        waiting.delete(id);
        this.#running.delete(id);
      }
    }
  }

  #poll(threadId: number): void {
    const sessionId = this.#sessions.get(threadId);
    if (sessionId === undefined || this.#exited.has(threadId)) return;
    const message = JSON.stringify({
      id: 1,
      method: "Runtime.evaluate",
      params: { expression: POLL_SCRIPT },
    });
    post(this.#counter.session, "NodeWorker.sendMessageToWorker", { sessionId, message });
  }

  /** Takes the reports that the event loop has not delivered yet. */
  #receive(): void {
    const port = this.#channel as unknown as MessagePort;
    for (let next; (next = threads.receiveMessageOnPort(port)) !== undefined;) {
      this.#handleReport(next.message as Report);
    }
  }

  #handleReport({ threadId, counts, isLast }: Report): void {
    const announcesWorker = counts === null && !isLast;
    if (announcesWorker) this.#running.add(threadId);
    else this.#waiting.delete(threadId);
    if (counts !== null) this.#counts.push(counts);
    if (isLast) this.#running.delete(threadId);
  }
}
