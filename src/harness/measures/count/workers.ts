/**
 * Counts steps in worker threads. Each worker starts a counter before its own code runs. It sends its counts to the
 * main thread, over a broadcast channel, when it exits or is polled. The main thread polls through the inspector, which
 * can reach a worker even in Atomics.wait.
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
/** What a poll runs in a worker. The "hearsay:" URL keeps this script itself from being counted. */
const POLL_SCRIPT = `globalThis[Symbol.for("${NAME}")]?.()\n//# sourceURL=hearsay:question`;
/** A worker may still be running after it has replied, so it is polled until it is idle, at most this many times. */
const POLLS_MAX = 20;
const ANSWER_MS_MAX = 20_000;

/**
 * A message to the main thread about one worker. There are four kinds:
 *
 *     counts   isLast   sender       meaning
 *     null     false    its parent   the worker has been started
 *     set      false    the worker   the answer to a poll
 *     set      true     the worker   the worker is exiting
 *     null     true     its parent   the worker is being terminated
 */
interface Report {
  readonly threadId: number;
  readonly counts: Counts | null;
  readonly isLast: boolean;
}

function openChannel(): threads.BroadcastChannel {
  return new threads.BroadcastChannel(NAME).unref();
}

/**
 * Patches `Worker`, so that every worker that this thread starts counts its steps.
 * @param entry the path of the module that each worker loads first, and that starts the counter there
 * @param beforeEnd awaited before `terminate()` stops a worker, while its counts can still be collected
 */
function patchWorkerClass(entry: string, beforeEnd: () => Promise<void>): void {
  const channel = openChannel();
  const announce = (threadId: number, { isLast }: { isLast: boolean }): void =>
    channel.postMessage({ threadId, counts: null, isLast } satisfies Report);
  threads.Worker = class Worker extends threads.Worker {
    constructor(file: string | URL, options: WorkerOptions = {}) {
      // The guard for real data wraps this class in a proxy, whose trap is not the caller.
      const [, ...callers] = getCallSites(3);
      const isTrap = callers[0]?.functionName === "construct" && isHarness(callers[0].scriptName);
      const callerScript = callers[isTrap ? 1 : 0]?.scriptName ?? "";
      // The workers of Node and of hearsay itself are not counted.
      const isCounted = !isHarness(callerScript);
      // This uses --require, because a worker with `eval` ignores --import.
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

/** Starts counting in this worker, and in the workers that it starts. The module `entry` calls this. */
export function countWorker(entry: string): void {
  const root = threads.getEnvironmentData(NAME) as string;
  const counter = new ThreadCounter(root);
  const channel = openChannel();
  const send = ({ isLast }: { isLast: boolean }): void =>
    channel.postMessage({
      threadId: threads.threadId,
      counts: counter.take(),
      isLast,
    } satisfies Report);
  Object.assign(globalThis, { [Symbol.for(NAME)]: () => send({ isLast: false }) });
  process.on("exit", () => send({ isLast: true }));
  patchWorkerClass(entry, () => Promise.resolve());
}

/** The main thread's view of all workers, also of those that workers started. */
export class WorkerCounts {
  readonly #counter: ThreadCounter;
  readonly #channel = openChannel();
  /** Thread id -> id of the inspector's session with that worker. */
  readonly #sessions = new Map<number, string>();
  /** Workers from which the inspector has detached. They can no longer be polled. */
  readonly #exited = new Set<number>();
  /** Workers whose last counts have not arrived. */
  readonly #running = new Set<number>();
  /** Workers that have not answered the current poll. */
  #waiting = new Set<number>();
  /** The sessions whose poll has not ended. A worker that is terminated during a poll ends only the poll, and runs on. */
  readonly #polled = new Set<string>();
  /** The counts that were reported since the last `take`. */
  #counts: Counts[] = [];
  /** Whether a polled worker has exited or timed out without an answer. */
  #hasLostWorker = false;
  /** The end of the queue of `#collect` calls, which run one at a time. */
  #lastCollection: Promise<void> = Promise.resolve();

  /**
   * @param counter the main thread's counter
   * @param root the folder of the side (base or head), which each worker's counter needs
   * @param entry the path of the module that each worker loads first
   */
  constructor(counter: ThreadCounter, root: string, entry: string) {
    this.#counter = counter;
    this.#channel.onmessage = ({ data }) => this.#handleReport(data as Report);
    const { session } = counter;
    session.on("NodeWorker.attachedToWorker", ({ params: { sessionId, workerInfo } }) => {
      this.#sessions.set(Number(workerInfo.workerId), sessionId);
    });
    session.on("NodeWorker.detachedFromWorker", ({ params: { sessionId } }) => {
      for (const [id, each] of this.#sessions) if (each === sessionId) this.#exited.add(id);
      this.#polled.delete(sessionId);
    });
    session.on("NodeWorker.receivedMessageFromWorker", ({ params: { sessionId } }) => {
      this.#polled.delete(sessionId);
    });
    post(session, "NodeWorker.enable", { waitForDebuggerOnStart: false });
    threads.setEnvironmentData(NAME, root);
    patchWorkerClass(entry, () => this.#collect());
  }

  /** The counts of all workers since the last call, and all their files. */
  async take(): Promise<Counts> {
    await this.#collect();
    // A worker that does not answer may run at any time, so every count is marked as missing some work.
    if (this.#hasLostWorker)
      this.#counter.files.markUncounted("has a worker thread that reported no counts");
    const counts = sumCounts(this.#counts);
    // Reset the steps, but carry the files over to the next call.
    this.#counts = [{ ...counts, functions: [], uncounted: null }];
    return counts;
  }

  /** Gathers the counts of the running workers, once all earlier collections have finished. */
  #collect(): Promise<void> {
    this.#lastCollection = this.#lastCollection.then(() => this.#pollUntilIdle());
    return this.#lastCollection;
  }

  async #pollUntilIdle(): Promise<void> {
    this.#receive();
    for (let polls = 0; polls < POLLS_MAX && this.#running.size > 0; polls++) {
      const reportsBeforePoll = this.#counts.length;
      await this.#pollAll();
      // Idle means no steps between two polls, so the first poll never ends the loop.
      if (polls === 0) continue;
      const answers = this.#counts.slice(reportsBeforePoll);
      const areAllIdle = answers.every((counts) => stepsOf(counts) === 0);
      if (areAllIdle) return;
    }
  }

  /** Gets one answer from each running worker, or gives that worker up. */
  async #pollAll(): Promise<void> {
    // `#handleReport` removes each worker from this set when it answers.
    const waiting = (this.#waiting = new Set(this.#running));
    const start = performance.now();
    // A worker that is still starting cannot answer yet, so the poll is repeated.
    for (let pause = 1; waiting.size + this.#polled.size > 0; pause = Math.min(2 * pause, 50)) {
      for (const id of waiting) this.#poll(id);
      await sleep(pause);
      const isLate = performance.now() - start > ANSWER_MS_MAX;
      if (isLate) this.#polled.clear();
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
    if (sessionId === undefined || this.#exited.has(threadId) || this.#polled.has(sessionId))
      return;
    this.#polled.add(sessionId);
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
    const hasStarted = counts === null && !isLast;
    if (hasStarted) this.#running.add(threadId);
    else this.#waiting.delete(threadId);
    if (counts !== null) this.#counts.push(counts);
    if (isLast) this.#running.delete(threadId);
  }
}
