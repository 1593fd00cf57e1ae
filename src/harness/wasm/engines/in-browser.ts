/**
 * Entry point of the measuring script (script.ts) in a browser's web worker, which receives its work as JSON in its
 * name. Built into dist/measure/engine-browser.js.
 */
import type { Work } from "./messages.js";
import { runWork } from "./script.js";

void runWork(JSON.parse(self.name) as Work, import.meta.url, {
  now: () => performance.now(),
  send: (message) => fetch("message", { method: "POST", body: JSON.stringify(message) }),
});
