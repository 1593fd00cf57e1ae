/**
 * Samples the worker threads of this process from outside, through the inspector. The threads need no code for it, so
 * this also works for the build of an older commit. The inspector's events interrupt running code, so an answer can
 * arrive before the call that sent its question has returned.
 */
import type { Profiler } from "node:inspector";
import { Session } from "node:inspector/promises";
import { US_PER_MS } from "../../../shared/units.js";

const INTERVAL_US = 500;
/** A thread answers even while it is busy. The timer also keeps this process alive while all threads are idle. */
const ANSWER_MS_MAX = 60_000;

interface Answer {
  readonly id: number;
  readonly result?: { readonly profile?: Profiler.Profile };
}

export class ThreadSampler {
  readonly #session = new Session();
  /** The inspector's ids of the running threads. */
  readonly #threads = new Set<string>();
  readonly #pending = new Map<number, { thread: string; resolve: (answer?: Answer) => void }>();
  #lastId = 0;
  /** V8's clock minus `performance.now`, in microseconds. On macOS they drift apart while the machine sleeps. */
  #clockOffsetUs = 0;

  /**
   * Starts to sample all threads, including those that start later.
   * @param script runs in each thread first
   */
  async start(intervalUs = INTERVAL_US, script?: string): Promise<void> {
    const session = this.#session;
    session.connect();
    // Only a profile shows V8's clock, so take an empty one of this thread.
    await session.post("Profiler.enable");
    const beforeUs = this.nowUs();
    await session.post("Profiler.start");
    this.#clockOffsetUs = (await session.post("Profiler.stop")).profile.startTime - beforeUs;
    session.on("NodeWorker.attachedToWorker", ({ params: { sessionId: thread } }) => {
      this.#threads.add(thread);
      if (script !== undefined) this.#send(thread, "Runtime.evaluate", { expression: script });
      this.#send(thread, "Profiler.enable");
      this.#send(thread, "Profiler.setSamplingInterval", { interval: intervalUs });
      this.#send(thread, "Profiler.start");
    });
    session.on("NodeWorker.detachedFromWorker", ({ params: { sessionId } }) => {
      this.#threads.delete(sessionId);
      for (const { thread, resolve } of this.#pending.values()) if (thread === sessionId) resolve();
    });
    session.on("NodeWorker.receivedMessageFromWorker", ({ params }) => {
      const answer = JSON.parse(params.message) as Answer;
      this.#pending.get(answer.id)?.resolve(answer);
    });
    await session.post("NodeWorker.enable", { waitForDebuggerOnStart: false });
  }

  /** The time on the clock of the samples. */
  nowUs(): number {
    return US_PER_MS * performance.now() + this.#clockOffsetUs;
  }

  /** @returns the profile of each thread that is still running */
  async stop(): Promise<Profiler.Profile[]> {
    const threads = [...this.#threads];
    const answers = await Promise.all(threads.map((thread) => this.#ask(thread, "Profiler.stop")));
    return answers.flatMap((answer) => answer?.result?.profile ?? []);
  }

  close(): void {
    this.#session.disconnect();
  }

  #send(sessionId: string, method: string, params: object = {}, id = ++this.#lastId): void {
    const message = JSON.stringify({ id, method, params });
    // This fails only if the session is closed, when no answer is wanted any more.
    this.#session.post("NodeWorker.sendMessageToWorker", { sessionId, message }).catch(() => {});
  }

  /** @returns undefined if the thread has exited */
  #ask(thread: string, method: string): Promise<Answer | undefined> {
    const { promise, resolve, reject } = Promise.withResolvers<Answer | undefined>();
    const id = ++this.#lastId;
    this.#pending.set(id, { thread, resolve });
    if (this.#threads.has(thread)) this.#send(thread, method, {}, id);
    else resolve(undefined);
    const timer = setTimeout(reject, ANSWER_MS_MAX, new Error(`${method} got no answer`));
    return promise.finally(() => {
      clearTimeout(timer);
      this.#pending.delete(id);
    });
  }
}
