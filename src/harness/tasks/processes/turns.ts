/** With --no-isolate, lets only one process at a time run a benchmark file. A turn lasts from its first request to its exit. */
import type { ChildProcess } from "node:child_process";
import { protection } from "../../project/protection.js";
import { isProgram, type VariantSource } from "./messages.js";

let latestTurn: Promise<unknown> = Promise.resolve();

/** Whether the processes that load this source take turns. */
export function takesTurns({ suite }: Pick<VariantSource, "suite">): boolean {
  return protection.wanted === "in turns" && typeof suite === "string" && !isProgram(suite);
}

/** Resolves when all earlier turns have ended. */
export function turnOf(child: ChildProcess): Promise<unknown> {
  const earlier = latestTurn;
  const ended = new Promise((done) => child.once("exit", done).once("error", done));
  latestTurn = earlier.then(() => ended);
  return earlier;
}

/** Resolves when no file is running any more. Its copy must stay until then. */
export const allTurnsEnded = (): Promise<unknown> => latestTurn;
