/** Answers the parent's requests in a process that runs a benchmark file, and ends that process when the parent lets go. */
import { setTimeout as sleep } from "node:timers/promises";
import { takeLoaderWarnings } from "../../../shared/loader/warnings.js";
import { exit } from "../suites/script.js";
import { isInTurns, send } from "./guard.js";

/** The time that a confined file gets to clean up. */
const CLOSE_MS_MAX = 10_000;

/** Waits for a file's clean-up. In turns it may restore the user's data, so it has no time limit. */
export async function untilCleanedUp(cleanUp: Promise<unknown>): Promise<void> {
  await (isInTurns ? cleanUp : Promise.race([cleanUp, sleep(CLOSE_MS_MAX, null, { ref: false })]));
}

/** @param close runs the file to its end */
export function answerRequests<Request>(
  answer: (request: Request) => Promise<object>,
  close: () => Promise<unknown>,
): void {
  let latest: Promise<void> = Promise.resolve();
  process.on("message", (request: Request) => {
    latest = answer(request).then(send, (error: unknown) =>
      // A warning, such as for a tsconfig.json that cannot be read, may explain the failure.
      send({
        failure: String((error as Error | null)?.message ?? error),
        warnings: takeLoaderWarnings(),
      }),
    );
  });
  process.on("disconnect", () => {
    // A request under way may be in the middle of the file.
    void untilCleanedUp(isInTurns ? latest.then(close) : close()).finally(() => exit(0));
  });
}
