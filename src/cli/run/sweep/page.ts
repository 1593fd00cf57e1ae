/** The page of a sweep or a search, beside its record. */
import type { SweepRecord } from "../../../records/sweep/record.js";
import { writeWhole, wroteText } from "../../terminal/files.js";
import { writeIndex } from "../../terminal/report-index.js";

/** @returns what was written, as text for the terminal */
export async function writeSweepPage(
  record: SweepRecord,
  file: string,
  flags: { readonly out: string; readonly report?: boolean },
): Promise<string> {
  if (flags.report === false) return wroteText([file]);
  const { renderPage } = await import("../../../report/formats/render-page.js");
  const { sweepContent } = await import("../../../report/documents/sweep/document.js");
  const page = file.replace(/\.json$/, ".html");
  writeWhole(page, renderPage(sweepContent([record]), new Date().toISOString()));
  writeIndex(flags.out);
  return wroteText([file, page]);
}
