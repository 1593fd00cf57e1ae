/**
 * Implements `hearsay hunt`, which runs random cases (settings, faults and a seed) and shrinks each failing case to a
 * small one. This file turns flags into hunt options, and the result into text and an exit code.
 */
import type { Protocol } from "../../../protocols/protocol.js";
import type { HuntResult } from "../records/record.js";
import { readKept } from "../records/kept.js";
import { huntText } from "../report/terminal.js";
import { failureTitle } from "../report/words.js";
import { commandText } from "../../../report/command-text.js";
import { printable } from "../../../report/escape.js";
import { plural } from "../../../report/format.js";
import { wrapped } from "../../../report/formats/text-table.js";
import { formatCount } from "../../../shared/units.js";
import { huntIn } from "../search/hunt.js";
import { withKeptFirst } from "../search/kept-first.js";
import type { HuntOptions } from "../search/options.js";
import { openProtocol } from "../../../runs/suite.js";
import type { Context, Watched } from "../../../cli/frame/context.js";
import { jsonText, type Result } from "../../../cli/frame/result.js";
import { flagOf } from "../../../cli/run/options.js";
import { workloadChoice } from "../../../cli/run/workload-flags.js";
import { EXIT } from "../../../cli/terminal/exit.js";
import { checkFolderWritable, checkRecordWritable } from "../../../cli/terminal/files.js";
import { casesOf, refuseScheduledFaults, seedOf, type CheckFlags } from "./flags.js";
import { huntPages } from "./pages.js";
import { givenSettings } from "./settings.js";

const EXITS = { passed: EXIT.fine, undecided: EXIT.undecided, failed: EXIT.wrong } as const;
/** The minimum wall-clock time between progress updates. */
const PROGRESS_INTERVAL_MS = 200;

/** @param name the code under test: a built-in protocol, or the path of a protocol folder or a program */
export async function runHunt(name: string, flags: CheckFlags, context: Context): Promise<Result> {
  refuseScheduledFaults(flags);
  const options: HuntOptions = {
    seed: seedOf(flags, context),
    cases: casesOf(flags, 0),
    budgetMs: flags.budget,
    faults: flags.faults,
    nodes: flags.nodes === undefined ? undefined : [flags.nodes].flat(),
    settings: givenSettings(flags),
    label: flagOf,
    failFast: flags.failFast,
    workers: flags.workers,
  };
  const protocol = await openProtocol(name, undefined, workloadChoice(flags));
  checkWritable(name, flags);
  // `watch` runs the callback at once, and gives it a progress display and a signal for interrupts.
  const result = await context.watch(async (watched) => {
    const { signal } = watched;
    // "Kept" cases are failures that --keep has saved in a file. `withKeptFirst` reads them, then calls `search` with
    // `keptOptions`, which make it run them before any random case.
    const search = (keptOptions: Partial<HuntOptions>): Promise<HuntResult> => {
      const searchOptions = { ...options, ...keptOptions, signal };
      return flags.queue === undefined
        ? huntIn(name, protocol, searchOptions)
        : huntOnRunners(flags.queue, name, protocol, searchOptions, context);
    };
    const keepsNewFailures = flags.keep === true;
    return withKeptFirst(name, keepsNewFailures, search, progressPrinter(watched, context));
  });
  return { ...(await huntPages(result, protocol.id, flags, context)), ...verdictOf(result) };
}

/** The text, the JSON and the exit code of a hunt or a replay. */
export function verdictOf(result: HuntResult): Result {
  const isCutShort = result.ended === "interrupt" && result.verdict !== "failed";
  return {
    summary: () => huntText(result),
    json: () => jsonText(result),
    exit: isCutShort ? EXIT.interrupted : EXITS[result.verdict],
  };
}

/** @throws InputError if an output file is not writable, so that no trial is wasted */
export function checkWritable(name: string, flags: CheckFlags): void {
  if (flags.report !== false || flags.microscope === true) checkFolderWritable("--out", flags.out);
  if (flags.keep === true) checkRecordWritable("--keep", readKept(name).file);
}

/** Runs the hunt's cases on remote runners, which take them from the job queue at `url` (--queue). */
async function huntOnRunners(
  url: string,
  name: string,
  protocol: Protocol,
  options: HuntOptions & Pick<Watched, "signal">,
  { environment, note }: Context,
): Promise<HuntResult> {
  const { asSender } = await import("../../queue/cli/queue/queue.js");
  const { QueuedCases } = await import("../../queue/jobs/cases.js");
  const { engineName } = await import("../../queue/jobs/jobs.js");
  const { Sender } = await import("../../queue/jobs/sender.js");
  const { wasmHash } = await environment();
  // `asSender` stays connected to the queue's database while the callback runs. The `Sender` submits jobs to it.
  return asSender(url, { wasmHash, note, signal: options.signal }, async (database) => {
    const sender = new Sender(database, engineName(wasmHash), note);
    const runners = new QueuedCases(sender, `a case of ${protocol.id}`);
    try {
      return await huntIn(name, protocol, options, runners);
    } finally {
      await runners.close();
    }
  });
}

/** Creates a listener that prints the events of a hunt, and keeps a status line with the counts so far. */
function progressPrinter({ progress }: Watched, { clock }: Context): HuntOptions["onEvent"] {
  let shownAt = clock();
  let failures = 0;
  return (event) => {
    if (event.kind === "found") {
      failures++;
      // The kind "stuck" means that a liveness property (`law`) has missed its deadline. Its usual title claims that it
      // never becomes true, but a longer trial has yet to confirm that, so this title only says that it is late.
      const { kind, law } = event.finding;
      const title =
        kind === "stuck" ? `${JSON.stringify(law)} is late` : failureTitle(event.finding);
      progress.note(wrapped(`shrinking case ${formatCount(event.number)}: ${title}`));
    } else if (event.kind === "shrunk") {
      // Print the failure now, because a hunt that is killed later prints no result.
      progress.note(wrapped(`shrunk: ${failureTitle(event.failure)}`));
      progress.note(`  ${printable(commandText(event.failure.repeat))}`);
    } else if (event.kind === "warning") {
      progress.note(wrapped(printable(event.message)));
    } else if (clock() - shownAt > PROGRESS_INTERVAL_MS) {
      shownAt = clock();
      progress.status(`${plural(event.cases, "case")}, ${plural(failures, "failure")}`);
    }
  };
}
