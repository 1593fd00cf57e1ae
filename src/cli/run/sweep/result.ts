/** The result of a sweep or a search: its record, and the page beside it. */
import type { SweepRecord } from "../../../records/sweep/record.js";
import { storeSweep } from "../../../records/sweep/store.js";
import { EXIT } from "../../terminal/exit.js";
import type { Context } from "../../frame/context.js";
import { type Result, jsonText } from "../../frame/result.js";
import { renderTerminal } from "../../../report/formats/terminal.js";
import type { Fact } from "../../../report/facts.js";
import type { ReportContent } from "../../../report/content.js";

/**
 * Stores the record. If that fails, the result is still printed, and the command then exits with the error.
 * @param preferredFile the file for the record. If it holds other or more results, a numbered name is used instead.
 */
export function sweepResult(record: SweepRecord, preferredFile: string, context: Context): Result {
  const content = async (): Promise<ReportContent> =>
    (await import("../../../report/documents/sweep/document.js")).sweepContent([record]);
  const printed: Result = {
    summary: async () => renderTerminal(withClearFacts(await content()), context.stdout),
    json: async () => jsonText({ ...record, facts: (await content()).facts }),
  };
  try {
    const file = storeSweep(preferredFile, record);
    const createdAt = context.now().toISOString();
    const page = { file: file.replace(/\.json$/, ".html"), content, createdAt };
    return { ...printed, written: [file], pages: [page] };
  } catch (error) {
    return { ...printed, exit: error as Error };
  }
}

/** The terminal's table has all values, so below it only the clear differences are worth a line. */
function withClearFacts(content: ReportContent): ReportContent {
  const isChance = ({ verdict, before, goal }: Fact): boolean =>
    verdict === "undecided" && before !== undefined && goal === undefined;
  return { ...content, facts: (content.facts ?? []).filter((fact) => !isChance(fact)) };
}

/** The results of several sweeps as one. --json prints an array, and the worst exit code counts. */
export function joinedResults(results: readonly Result[]): Result {
  const textsOf = (kind: "summary" | "json"): Promise<string[]> =>
    Promise.all(results.map(async (each) => (await each[kind]!()) as string));
  const exits = results.map(({ exit = EXIT.fine }) => exit);
  const codesWorstFirst = [EXIT.interrupted, EXIT.failed, EXIT.undecided];
  const error = exits.find((exit) => exit instanceof Error);
  return {
    written: results.flatMap(({ written = [] }) => written),
    pages: results.flatMap(({ pages = [] }) => pages),
    summary: async () => (await textsOf("summary")).join("\n\n"),
    json: async () => `[\n${(await textsOf("json")).join(",")}]\n`,
    exit: error ?? codesWorstFirst.find((code) => exits.includes(code)) ?? EXIT.fine,
  };
}
