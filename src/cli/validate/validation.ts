/**
 * The work of `hearsay validate`: choose sources, run their cases in a thread, write the record and its page. The
 * cases are in dist/bench/published.js, built from bench/, so that nothing in src/ imports them.
 */
import { pathToFileURL } from "node:url";
import { artifact } from "../../shared/artifacts.js";
import { firstNames, meantName, shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import type { ValidatedCase, ValidateRecord } from "../../records/validate/record.js";
import { EXIT } from "../terminal/exit.js";
import { noteInterrupt } from "../terminal/interrupt.js";
import { recordHead } from "../records/record-head.js";
import { keepRecord, recordTargets, type RecordFlags } from "../terminal/record-output.js";
import { createStepProgress, type StepProgress } from "../terminal/step-progress.js";
import { runThread } from "../terminal/thread.js";
import { renderValidation } from "./summary.js";

/** What commander hands over. */
export interface ValidateFlags extends RecordFlags {
  readonly quick?: true;
  readonly full?: true;
}

type Effort = ValidateRecord["effort"];

/** What dist/bench/published.js exports; see bench/published/suite.ts. */
interface Suite {
  readonly publishedSources: readonly { readonly id: string }[];
  citations(ids: readonly string[]): Record<string, string>;
}

/** What dist/bench/published-worker.js says: a case begins, or has its result. */
type Message =
  | { readonly start: readonly [source: string, label: string, index: number, count: number] }
  | { readonly result: ValidatedCase };

interface Playing {
  readonly signal: AbortSignal;
  readonly progress: StepProgress;
}

/** @returns results so far, when the signal ends the thread in the middle of a case */
async function playCases(
  ids: readonly string[],
  effort: Effort,
  { signal, progress }: Playing,
): Promise<ValidatedCase[]> {
  const cases: ValidatedCase[] = [];
  const onMessage = (message: Message): void => {
    if ("result" in message) cases.push(message.result);
    else {
      const [source, label, index, count] = message.start;
      progress.step(`${source}: ${label}`, index, count);
    }
  };
  const file = artifact("bench", "published-worker.js");
  await runThread(file, { data: { ids, effort }, signal, onMessage });
  return cases;
}

export async function runValidation(
  source: string,
  flags: ValidateFlags,
  args: readonly string[],
): Promise<number> {
  if (flags.quick === true && flags.full === true) {
    throw new InputError("--quick and --full cannot be used together");
  }
  const effort: Effort = flags.quick === true ? "quick" : flags.full === true ? "full" : "normal";
  const suite = (await import(pathToFileURL(artifact("bench", "published.js")).href)) as Suite;
  const ids = chosenSources(
    source,
    suite.publishedSources.map(({ id }) => id),
  );
  const targets = recordTargets("validate", source === "" ? "all" : source, flags);
  const progress = createStepProgress(process.stderr, flags.quiet === true);
  const interrupt = noteInterrupt(progress);
  let cases: ValidatedCase[] = [];
  try {
    cases = await playCases(ids, effort, { signal: interrupt.signal, progress });
  } finally {
    progress.end();
    interrupt.release();
  }
  const record: ValidateRecord = {
    ...recordHead("validate", !interrupt.signal.aborted, args, new Date()),
    effort,
    sources: suite.citations(ids),
    cases,
  };
  await keepRecord(record, targets, flags, {
    content: async () =>
      (await import("../../report/documents/validate/document.js")).validateContent([record]),
    summary: () => renderValidation(record, process.stdout),
  });
  if (cases.some(({ verdict }) => verdict === "fail")) return EXIT.failed;
  return record.status === "partial" ? EXIT.interrupted : EXIT.fine;
}

function chosenSources(source: string, ids: readonly string[]): readonly string[] {
  const found = ids.filter((id) => id.includes(source));
  if (found.length > 0) return found;
  throw new InputError(
    `SOURCE must be one of ${firstNames(ids)}, or part of one, got ${shown(source)}${meantName(source, ids)}`,
  );
}
