/** Where the trials of a sweep or a search run. */
import type { Submission } from "../../../optional/queue/jobs/submit.js";
import type { RunTrials } from "../../../runs/side-by-side.js";

/** @param url the URL of a queue. Without one, `work` gets no executor and uses the cores of this machine. */
export async function withRunners<T>(
  url: string | undefined,
  submission: Submission & { readonly signal: AbortSignal },
  work: (runTrials?: RunTrials) => Promise<T>,
): Promise<T> {
  if (url === undefined) return work();
  const { asSender } = await import("../../../optional/queue/cli/queue/queue.js");
  const { submitTo } = await import("../../../optional/queue/jobs/submit.js");
  return asSender(url, submission, (database) => work(submitTo(database, submission)));
}
