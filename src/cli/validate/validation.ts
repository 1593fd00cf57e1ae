/**
 * The work of `hearsay validate`: choose sources, run their cases in threads, write the record and its page. A source
 * is a publication, and a case compares simulation results with its figures. The cases are in
 * dist/bench/published.js, built from bench/, so that nothing in src/ imports them.
 */
import { availableParallelism } from "node:os";
import { pathToFileURL } from "node:url";
import { artifact } from "../../shared/artifacts.js";
import { firstNames, meantName, shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import type { ValidatedCase, ValidateRecord } from "../../records/validate/record.js";
import { EXIT } from "../terminal/exit.js";
import { recordHead, recordTargets, recordResult } from "../frame/record.js";
import type { RecordFlags } from "../frame/command.js";
import { runThread } from "../terminal/thread.js";
import type { Context, Watched } from "../frame/context.js";
import type { Result } from "../frame/result.js";
import { effortOf } from "../frame/flags.js";
import { validateContent } from "../../report/documents/validate/document.js";

/** The parsed flags. */
export interface ValidateFlags extends RecordFlags {
  readonly quick?: true;
  readonly full?: true;
}

type Effort = ValidateRecord["effort"];

/** What dist/bench/published.js exports; see bench/published/suite.ts. */
interface Suite {
  readonly publishedSources: readonly { readonly id: string }[];
  citations(ids: readonly string[]): Record<string, string>;
  caseCount(ids: readonly string[]): number;
}

/** Messages from dist/bench/published-worker.js: a case begins, or has its result. */
type Message =
  | { readonly start: readonly [source: string, label: string] }
  | { readonly result: ValidatedCase };

/** More threads gain little: the slowest source takes a seventh of all time. */
const THREADS_MAX = 4;
/** The default of the SOURCE argument. Every id contains it, so it chooses all sources. */
const NO_FILTER = "";

/** @param filter the SOURCE argument: part of a source's id, or NO_FILTER */
export async function runValidation(
  filter: string,
  flags: ValidateFlags,
  context: Context,
): Promise<Result> {
  const effort = effortOf(flags);
  const suite = (await import(pathToFileURL(artifact("bench", "published.js")).href)) as Suite;
  const ids = chosenSources(
    filter,
    suite.publishedSources.map(({ id }) => id),
  );
  const targets = recordTargets("validate", filter === NO_FILTER ? "all" : filter, flags);
  const { cases, isComplete } = await context.watch(async (watched) => ({
    cases: await runCases(ids, suite.caseCount(ids), effort, watched),
    isComplete: !watched.signal.aborted,
  }));
  const record: ValidateRecord = {
    ...(await recordHead("validate", isComplete, context)),
    effort,
    sources: suite.citations(ids),
    cases,
  };
  const result = recordResult(record, targets, () => validateContent([record]), context.stdout);
  return cases.some(({ verdict }) => verdict === "fail")
    ? { ...result, exit: EXIT.failed }
    : result;
}

/**
 * Runs the cases of the sources `ids` in threads. A thread takes one whole source at a time, because the cases of a
 * source share trials.
 * @returns the results in the order of `ids`; only the finished ones if the signal ends the threads early
 */
async function runCases(
  ids: readonly string[],
  totalCases: number,
  effort: Effort,
  { signal, progress }: Watched,
): Promise<ValidatedCase[]> {
  const cases: ValidatedCase[] = [];
  const onMessage = (message: Message): void => {
    if ("result" in message) cases.push(message.result);
    else progress.step(message.start.join(": "), cases.length, totalCases);
  };
  // With --full a case may have 1e8 nodes, and two such cases at once need too much memory.
  const threads = effort === "full" ? 1 : Math.min(THREADS_MAX, availableParallelism(), ids.length);
  // The last sources are the slowest. When they start first, the threads end together.
  const order = threads === 1 ? ids : ids.toReversed();
  // `taken` is a shared counter: the number of sources that threads have taken so far.
  const data = { ids: order, effort, taken: new Int32Array(new SharedArrayBuffer(4)) };
  const file = artifact("bench", "published-worker.js");
  const stop = new AbortController();
  const work = { data, signal: AbortSignal.any([signal, stop.signal]), onMessage };
  try {
    await Promise.all(Array.from({ length: threads }, () => runThread(file, work)));
  } finally {
    // If one thread has failed, this ends the others.
    stop.abort();
  }
  return cases.sort((a, b) => ids.indexOf(a.source) - ids.indexOf(b.source) || a.index - b.index);
}

function chosenSources(filter: string, ids: readonly string[]): readonly string[] {
  const found = ids.filter((id) => id.includes(filter));
  if (found.length > 0) return found;
  throw new InputError(
    `SOURCE must be one of ${firstNames(ids)}, or part of one, got ${shown(filter)}${meantName(filter, ids)}`,
  );
}
