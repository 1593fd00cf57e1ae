/** With --no-isolate, lets only one process at a time run a benchmark file. It holds the others up from its first request to its exit. */
import type { ChildProcess } from "node:child_process";
import { protection } from "../../project/protection.js";
import { isProgram, type VariantSource } from "./messages.js";

let latestExit: Promise<unknown> = Promise.resolve();

/** Whether the processes that load this source run one at a time. */
export function runsOneAtATime({ suite }: Pick<VariantSource, "suite">): boolean {
  return protection.wanted === "one at a time" && typeof suite === "string" && !isProgram(suite);
}

/** Resolves when all processes that came earlier have exited. */
export function enqueue(child: ChildProcess): Promise<unknown> {
  const earlier = latestExit;
  const ended = new Promise((done) => child.once("exit", done).once("error", done));
  latestExit = earlier.then(() => ended);
  return earlier;
}

/** Resolves when no file is running any more. Its copy must stay until then. */
export const allFilesEnded = (): Promise<unknown> => latestExit;
