/** Lets all pairs of one round use the same process for a benchmark's first task. */
import type { Reply, Request } from "../tasks/processes/messages.js";
import type { Child, Machine } from "../tasks/processes/pair.js";
import type { VariantProcessOptions } from "../tasks/processes/variant-process.js";

interface Kept {
  readonly child: Child;
  readonly seed: number | undefined;
  prepared?: Reply;
  isWarm?: true;
  hasFailed?: true;
}

/**
 * @param seed for Math.random in all processes of the round
 * @param work runs the pairs one after another, on the machine that it gets
 */
export async function withSharedFirst(
  machine: Machine,
  { name, seed }: { readonly name: string; readonly seed: number },
  work: (machine: Machine) => Promise<void>,
): Promise<void> {
  const started: Kept[] = [];
  const start = (given: VariantProcessOptions): Child => {
    const options = given.seed === undefined ? given : { ...given, seed };
    if (options.source?.variant !== name) return machine.start(options);
    const latest = started.at(-1);
    if (latest !== undefined && !latest.hasFailed && latest.seed === options.seed)
      return lend(latest);
    started.push({ child: machine.start(options), seed: options.seed });
    return lend(started.at(-1)!, latest?.child.close());
  };
  // The core is chosen among those of the first process in the list, and the kept one is already pinned.
  const shareCore: Machine["shareCore"] = (pids, choice) =>
    machine.shareCore(pids.toReversed(), choice);
  try {
    await work({ ...machine, start, shareCore });
  } finally {
    await started.at(-1)?.child.close();
  }
}

/** @param cleanUp that of the process which this one replaces in its folder */
function lend(kept: Kept, cleanUp?: Promise<void>): Child {
  const { child } = kept;
  const ask = async (request: Request): Promise<Reply> => {
    if (request.ask === "prepare") {
      await cleanUp;
      return (kept.prepared ??= await child.ask(request));
    }
    if (request.ask !== "warm-up") return child.ask(request);
    const reply = await child.ask(kept.isWarm ? { ...request, msMin: 0 } : request);
    kept.isWarm = true;
    return reply;
  };
  return {
    pid: child.pid,
    ask: (request) =>
      ask(request).catch((error: unknown) => {
        kept.hasFailed = true;
        throw error;
      }),
    stop: () => child.stop(),
    close: () => Promise.resolve(),
  };
}
