/**
 * Runs a command's work in a separate thread, so that the main thread can show progress and handle
 * Ctrl-C.
 */
import { Worker } from "node:worker_threads";

export interface ThreadWork<Message> {
  /** Copied into the thread as its `workerData`. */
  readonly data: unknown;
  /** Ends the thread, also in the middle of its work. */
  readonly signal: AbortSignal;
  onMessage(message: Message): void;
}

/** Runs a built file and resolves when its thread has finished, by itself or by the signal. */
export function runThread<Message>(file: string, work: ThreadWork<Message>): Promise<void> {
  const worker = new Worker(file, { workerData: work.data });
  work.signal.addEventListener("abort", () => void worker.terminate());
  worker.on("message", (message: Message) => work.onMessage(message));
  return new Promise((resolve, reject) => {
    worker.on("error", reject);
    worker.on("exit", () => resolve());
  });
}
