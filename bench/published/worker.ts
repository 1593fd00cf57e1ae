/**
 * Runs the published cases in a thread of its own. A trial never yields, so the main thread would hear Ctrl-C only after
 * the case.
 */
import { parentPort, workerData } from "node:worker_threads";
import type { Effort } from "./source.js";
import { validate } from "./suite.js";

/** Written to the thread by src/cli/validate/validation.ts. */
interface Task {
  readonly ids: readonly string[];
  readonly effort: Effort;
}

const { ids, effort } = workerData as Task;
await validate(ids, effort, {
  onStart: (...start) => parentPort!.postMessage({ start }),
  onCase: (result) => parentPort!.postMessage({ result }),
  now: () => performance.now(),
});
