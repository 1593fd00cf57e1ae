/** Answers the parent's requests in a process that runs a benchmark file, and ends that process when the parent lets go. */
import { setTimeout as sleep } from "node:timers/promises";
import { takeLoaderWarnings } from "../../../shared/loader/warnings.js";
import { missedData } from "../../sides/copies/reads.js";
import { exit } from "../suites/script.js";
import { hasReported, isOneAtATime, send } from "./guard.js";
import { classAndPlace } from "./thrown.js";

/** The fields of a request that loads a file. */
interface Loading {
  readonly root?: string | null;
  readonly vite?: string | null;
  readonly source?: Loading;
  readonly loader?: Loading;
}

/** The time that a confined file gets to clean up. */
const CLOSE_MS_MAX = 10_000;

let restOfFile: (() => Promise<unknown>) | undefined;
let missingReply: object;

const briefly = (work: Promise<unknown>): Promise<unknown> =>
  Promise.race([work, sleep(CLOSE_MS_MAX, null, { ref: false })]);

/**
 * Runs the rest of a file. With --no-isolate it may restore the user's data, so it has no time limit. It may also end the process,
 * so it waits until the parent has all replies.
 */
export async function finishFile(rest: () => Promise<unknown>): Promise<void> {
  if (isOneAtATime) restOfFile = rest;
  else await briefly(rest());
}

/** Ends the process at once, as the file has asked. @param reply by default, that the file lacks the requested task */
export function replyAndExit(reply = missingReply): never {
  send(reply);
  return exit(0);
}

/**
 * @param close lets go of the open task
 * @param missing the reply if the file ends before the requested task
 */
export function answerRequests<Request extends { readonly ask: string }>(
  answer: (request: Request) => Promise<object>,
  close: () => Promise<unknown>,
  missing: object,
): void {
  missingReply = missing;
  const finish = (): Promise<unknown> | undefined => restOfFile?.();
  let latest: Promise<void> = Promise.resolve();
  let root: string | undefined;
  let usesVite = false;
  const failureOf = (error: unknown) => ({
    failure: String((error as Error | null)?.message ?? error),
    thrown: classAndPlace(error, root, usesVite),
    missed: missedData(),
  });
  process.on("message", (request: Request & Loading) => {
    root = (request.source ?? request).root ?? root;
    usesVite ||= Boolean((request.loader ?? request).vite);
    const reply = request.ask === "close" ? answer(request).finally(finish) : answer(request);
    latest = reply
      .catch(failureOf)
      // A warning, such as for a tsconfig.json that cannot be read, may explain a failure.
      .then((fields) => send({ ...fields, warnings: takeLoaderWarnings() }));
  });
  process.on("disconnect", () => {
    // A request under way may be in the middle of the file.
    const closed = isOneAtATime ? latest.then(close).finally(finish) : briefly(close());
    // Without the channel, only the exit code can tell that the file has failed.
    void closed.finally(() => exit(Number(hasReported)));
  });
}
