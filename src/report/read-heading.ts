/** Reads a saved report's question, answer and state from its meta tag or, in older pages, from its heading. */
import { jsonIn } from "../shared/json.js";
import type { PageAbout } from "./document.js";
import { unescape } from "./escape.js";

export const INDEX_TITLE = "Reports · hearsay";
export const PLAYGROUND_TITLE = "hearsay playground";

/** Whether hearsay wrote the page that begins with this text: a report, an index or a playground. */
export const isHearsayPage = (html: string): boolean =>
  readHeading(html) !== undefined ||
  [INDEX_TITLE, PLAYGROUND_TITLE].some((title) => html.includes(`<title>${title}</title>`));

/** @returns undefined for a page that is not a report */
export function readHeading(html: string): PageAbout | undefined {
  const data = /<meta name="hearsay" content="([^"]*)">/.exec(html)?.[1];
  if (data === undefined) return readOlderPage(html);
  // Where this is not JSON, hearsay did not write the page.
  return jsonIn(unescape(data)) as PageAbout | undefined;
}

/** The line that names hearsay. Captures the kind of report, and the time of its creation. */
const BRAND_LINE = /<p class="brand">hearsay <span>([^·<]*)[^]*?<time datetime="([^"]*)">/;
const STATUS_LINE = /<p class="status (wrong|partial|undecided)">/;

function readOlderPage(html: string): PageAbout | undefined {
  const capturedText = (pattern: RegExp): string | undefined => {
    const found = pattern.exec(html)?.[1];
    // Escaped text has no <, so each < begins markup.
    return found === undefined ? undefined : unescape(found.replaceAll(/<[^>]*>/g, ""));
  };
  const question = capturedText(/<h1>([^<]*)<\/h1>/);
  const brandLine = BRAND_LINE.exec(html);
  const answer = capturedText(/<p class="finding">(.*?)<\/p>/);
  if (question === undefined || brandLine === null || answer === undefined) return undefined;
  const [, kind = "", createdAt = ""] = brandLine;
  const state = STATUS_LINE.exec(html)?.[1] as PageAbout["state"];
  return { kind: kind.trim(), question, answer, createdAt, state: state ?? "fine" };
}
