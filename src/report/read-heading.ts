/** Reads a saved report's question, answer and state from its meta tag or, in older pages, from its heading. */
import { jsonIn } from "../shared/json.js";
import type { PageAbout } from "./document.js";
import { unescape } from "./escape.js";

/** @returns undefined for a page that is not a report */
export function readHeading(html: string): PageAbout | undefined {
  const data = /<meta name="hearsay" content="([^"]*)">/.exec(html)?.[1];
  // Where this is not JSON, hearsay did not write the page.
  if (data !== undefined) return jsonIn(unescape(data)) as PageAbout | undefined;
  const part = (pattern: RegExp): string | undefined => {
    const found = pattern.exec(html)?.[1];
    // Escaped text has no <, so each < begins markup.
    return found === undefined ? undefined : unescape(found.replaceAll(/<[^>]*>/g, ""));
  };
  const question = part(/<h1>([^<]*)<\/h1>/);
  const brand = /<p class="brand">hearsay <span>([^·<]*)[^]*?<time datetime="([^"]*)">/.exec(html);
  const answer = part(/<p class="finding">(.*?)<\/p>/);
  if (question === undefined || brand === null || answer === undefined) return undefined;
  const state = /<p class="status (wrong|partial|undecided)">/.exec(
    html,
  )?.[1] as PageAbout["state"];
  const [, kind = "", createdAt = ""] = brand;
  return { kind: kind.trim(), question, answer, createdAt, state: state ?? "fine" };
}
