/**
 * Runs the published cases in a thread of its own. A trial never yields, so the main thread would handle Ctrl-C only after
 * the case.
 */
import { parentPort, workerData } from "node:worker_threads";
import type { Effort } from "./source.js";
import { validate } from "./suite.js";

/** Written to the thread by src/cli/validate/validation.ts. */
interface Task {
  readonly ids: readonly string[];
  readonly effort: Effort;
  /** Shared by all threads: how many of the sources they have taken. */
  readonly taken: Int32Array;
}

const { ids, effort, taken } = workerData as Task;
const next = (): string | undefined => ids[Atomics.add(taken, 0, 1)];
for (let id = next(); id !== undefined; id = next()) {
  await validate(id, effort, {
    onStart: (...start) => parentPort!.postMessage({ start }),
    onCase: (result) => parentPort!.postMessage({ result }),
    now: () => performance.now(),
  });
}
