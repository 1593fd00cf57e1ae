/**
 * Entry point in a browser's web worker, which receives its job as JSON in its name. Built into
 * dist/measure/engine-browser.js.
 */
import type { Job } from "./messages.js";
import { runJob, type Bundled } from "./script.js";

export function start(bundled: Bundled): Promise<void> {
  return runJob(bundled, JSON.parse(self.name) as Job, {
    now: () => performance.now(),
    send: (message) => fetch("message", { method: "POST", body: JSON.stringify(message) }),
    read(file) {
      throw new Error(`${String(file)} is not in the bundle`);
    },
  });
}
