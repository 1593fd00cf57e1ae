/** Renders records of runs as one offline HTML page. */
import type { RunRecord } from "../../../records/run/record.js";
import { renderPage } from "../../formats/render-page.js";
import { runContent, type RunContentOptions } from "./document.js";

export interface ReportOptions extends RunContentOptions {
  /** The page's date in ISO 8601. It is passed in, so that the same records give the same bytes. */
  readonly generatedAt: string;
}

/** @throws InputError for a picture that does not match its record */
export function renderReport(records: readonly RunRecord[], options: ReportOptions): string {
  return renderPage(runContent(records, options), options.generatedAt);
}
