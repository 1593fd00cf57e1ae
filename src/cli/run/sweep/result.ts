/** The result of a sweep or a search: its record, and the page beside it. */
import type { SweepRecord } from "../../../records/sweep/record.js";
import type { Context } from "../../frame/context.js";
import { type Result, jsonText } from "../../frame/result.js";
import { renderTerminal } from "../../../report/formats/terminal.js";
import type { ReportContent } from "../../../report/content.js";

/** @param file of the record */
export function sweepResult(record: SweepRecord, file: string, context: Context): Result {
  const content = async (): Promise<ReportContent> =>
    (await import("../../../report/documents/sweep/document.js")).sweepContent([record]);
  return {
    written: [file],
    pages: [
      { file: file.replace(/\.json$/, ".html"), content, createdAt: context.now().toISOString() },
    ],
    summary: async () => renderTerminal(await content(), context.stdout),
    json: () => jsonText(record),
  };
}
