/** Entry point of the measuring script (script.ts) in Node and Bun. Built into dist/measure/engine-process.js. */
import { readFileSync } from "node:fs";
import { setFlagsFromString } from "node:v8";
import { runningMs } from "../../timing/waiting.js";
import { MESSAGE_PREFIX, V8_FLAG, type Job, type Message } from "./messages.js";
import { runJob, type Bundled } from "./script.js";

function send(message: Message): Promise<unknown> {
  const line = `\n${MESSAGE_PREFIX}${JSON.stringify(message)}\n`;
  return new Promise((resolve) => process.stdout.write(line, resolve));
}

export function start(bundled: Bundled): Promise<void> {
  // Set the flag here: on the command line, it would be fatal for a version of Node that does not know it.
  if (process.versions["bun"] === undefined) setFlagsFromString(V8_FLAG);
  const job = JSON.parse(process.env["HEARSAY_ENGINE_JOB"]!) as Job;
  return runJob(bundled, job, { now: runningMs, send, read: readFileSync });
}
