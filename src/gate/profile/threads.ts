/**
 * Samples the worker threads of this process from outside, through the inspector. The threads need no code for it, so
 * this also works for the build of an older commit.
 */
import type { Profiler } from "node:inspector";
import { Session } from "node:inspector/promises";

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
  #isSampling = false;

  /** Attaches to all threads, including those that start later. */
  async open(): Promise<void> {
    const session = this.#session;
    session.connect();
    session.on("NodeWorker.attachedToWorker", ({ params: { sessionId: thread } }) => {
      this.#threads.add(thread);
      this.#send(thread, "Profiler.enable");
      this.#send(thread, "Profiler.setSamplingInterval", { interval: INTERVAL_US });
      if (this.#isSampling) this.#send(thread, "Profiler.start");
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

  /** @returns the profile of each thread during `work`, by an id that the thread keeps */
  async sample(work: () => Promise<void>): Promise<Map<string, Profiler.Profile>> {
    this.#isSampling = true;
    await Promise.all([...this.#threads].map((thread) => this.#ask(thread, "Profiler.start")));
    await work();
    this.#isSampling = false;
    const profiles = new Map<string, Profiler.Profile>();
    const stop = async (thread: string): Promise<void> => {
      const profile = (await this.#ask(thread, "Profiler.stop"))?.result?.profile;
      if (profile !== undefined) profiles.set(thread, profile);
    };
    await Promise.all([...this.#threads].map(stop));
    return profiles;
  }

  close(): void {
    this.#session.disconnect();
  }

  #send(sessionId: string, method: string, params: object = {}): number {
    const message = JSON.stringify({ id: ++this.#lastId, method, params });
    // This fails only if the session is closed, when no answer is wanted any more.
    this.#session.post("NodeWorker.sendMessageToWorker", { sessionId, message }).catch(() => {});
    return this.#lastId;
  }

  /** @returns undefined if the thread has exited */
  #ask(thread: string, method: string): Promise<Answer | undefined> {
    const { promise, resolve, reject } = Promise.withResolvers<Answer | undefined>();
    const id = this.#send(thread, method);
    this.#pending.set(id, { thread, resolve });
    const timer = setTimeout(reject, ANSWER_MS_MAX, new Error(`${method} got no answer`));
    return promise.finally(() => {
      clearTimeout(timer);
      this.#pending.delete(id);
    });
  }
}
