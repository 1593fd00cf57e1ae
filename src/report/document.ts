/**
 * The HTML skeleton of a self-contained, offline page. Its Content Security Policy allows only the inlined script
 * and styles, by hash.
 */
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { artifact } from "../shared/artifacts.js";
import { invariant } from "../shared/errors.js";
import { heightStyles } from "./chart-heights.js";
import { escape } from "./escape.js";
import { packedElement } from "./playground/parts.js";
import { widthStyles } from "./table-widths.js";

export interface PageParts {
  readonly title: string;
  readonly body: string;
  /** Without it the page has no script, and its policy allows none. */
  readonly script?: string;
  /** An extra style sheet, after the common one. */
  readonly look?: "microscope" | "playground" | undefined;
  /** Adds the script and the styles of flame graphs. */
  readonly hasFlameGraph?: boolean;
  /** Allows the script to compile embedded WebAssembly and start workers. */
  readonly runsWasm?: boolean;
  /** What the index page of all reports shows for this page. */
  readonly about?: PageAbout;
}

/** A page's summary. It is stored as JSON in a meta tag, so that the index does not have to parse the page's text. */
export interface PageAbout {
  readonly kind: string;
  readonly question: string;
  readonly answer: string;
  /** The values of the page's key figures, which distinguish pages with the same headline. */
  readonly values?: readonly (number | string | null)[] | undefined;
  /** ISO 8601. */
  readonly createdAt: string;
  /**
   * - "wrong": the result must not be used.
   * - "partial": trials are missing.
   * - "fine": nothing is amiss, and there are no goals.
   * - "met": all goals are met.
   * - "missed": a goal or limit is missed.
   * - "undecided": the measurements prove nothing.
   */
  readonly state: "wrong" | "partial" | "fine" | "met" | "missed" | "undecided";
}

/**
 * Reads a bundled browser script. `client` draws charts, `panel` also runs trials, `playground` only runs trials,
 * `measure` unpacks raw timings, `microscope` steps through a recording, `index` searches reports, `flame`
 * draws flame graphs, and `unpack` runs a compressed script.
 */
export function clientScript(
  name: "client" | "panel" | "playground" | "measure" | "microscope" | "index" | "flame" | "unpack",
): string {
  return inlinable(readFileSync(artifact("report", `${name}.js`), "utf8"));
}

export function renderDocument(parts: PageParts): string {
  const { title, body, look, hasFlameGraph = false, runsWasm, about } = parts;
  const script = hasFlameGraph ? clientScript("flame") + (parts.script ?? "") : parts.script;
  const sheets = [
    "style",
    ...(look === undefined ? [] : [look]),
    ...(hasFlameGraph ? ["flame"] : []),
  ];
  const style = sheets
    .map((name) => inlinable(readFileSync(artifact("report", `${name}.css`), "utf8")))
    .concat(heightStyles(), widthStyles())
    .join("");
  const wasm = runsWasm === true ? " 'wasm-unsafe-eval'" : "";
  // A report that runs trials also holds the simulator. Its own script is compressed, to leave room for pictures.
  const isPacked = runsWasm === true && about !== undefined;
  // The licences of the bundled packages must stay readable.
  const notices = script?.match(/^\/\*!\n[^]*?\*\/\n/gm) ?? [];
  const inline = isPacked ? [clientScript("unpack"), ...notices].join("\n") : script;
  const hashes = [...new Set([script, inline])].flatMap((text) =>
    text ? `'${hashOf(text)}'` : [],
  );
  const policy = [
    "default-src 'none'",
    ...(script === undefined ? [] : [`script-src ${hashes.join(" ")}${wasm}`]),
    ...(runsWasm === true ? ["worker-src blob:"] : []),
    `style-src '${hashOf(style)}'`,
    "img-src data:",
    "base-uri 'none'",
    "form-action 'none'",
  ].join("; ");
  return `<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta name="referrer" content="no-referrer">
<title>${escape(title)}</title>
${about === undefined ? "" : `<meta name="hearsay" content="${escape(JSON.stringify(about))}">\n`}<link rel="icon" href="data:image/svg+xml,%3Csvg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 16 16'%3E%3Cpath d='M1 14C8 14 7 2 15 2' fill='none' stroke='%230a5fa8' stroke-width='2.5'/%3E%3C/svg%3E">
<style>${style}</style>
</head>
<body>
${body}
${isPacked ? packedElement("data-script", script!) : ""}${inline === undefined ? "" : `<script>${inline}</script>\n`}</body>
</html>
`;
}

/**
 * Prepares a script or style sheet for inlining. The policy's hash must match the text as the browser parses it, so the
 * text must contain nothing that an HTML parser changes or stops at, such as a CR or a closing tag.
 */
function inlinable(text: string): string {
  const normal = text.replaceAll("\r\n", "\n");
  invariant(!/<\/(?:script|style)|<!--|\r|\0/i.test(normal), "a built file cannot be inlined");
  return normal;
}

function hashOf(text: string): string {
  return `sha256-${createHash("sha256").update(text).digest("base64")}`;
}
