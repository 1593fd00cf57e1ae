/**
 * A node's code runs as one bundled script. This module maps a position in that bundle ("hearsay-node.js:840:17") back
 * to a place in the user's source files ("src/swim.node.ts:12:5").
 */
import { SourceMap, type SourceMapPayload } from "node:module";
import { inspect, types } from "node:util";
import type { NodeBundle } from "../../../protocols/program.js";

/** The file name under which every bundle appears in stack traces, profiles and coverage data. */
export const BUNDLE_URL = "hearsay-node.js";
const BUNDLE_POSITION = /hearsay-node\.js:(\d+):(\d+)/g;
const MISSING_FILE_ADVICE = "if it is a project file, add it to `files` in the node's definition";
const FRAME_START = /^\s+at /;
/** How a stack frame ends, unlike prose that begins with "at": ":12:5)" or "<anonymous>", then maybe " {" or ",". */
const FRAME_END = /(:\d+:\d+|<anonymous>)\)?( \{|,)?$/;
/** What util.inspect prints after an error's last frame: " {" before its properties, or "," before the next item. */
const INSPECT_PUNCTUATION = /( \{|,)$/;
/** Splits a path in node_modules into the innermost package's name and the file within that package. */
const PACKAGE_AND_FILE = /^.*node_modules\/((?:@[^/]+\/)?[^/]+)\/(.*)/;
const COLUMN_SUFFIX = /:\d+$/;
/** Modules that the bundler writes itself. */
export const GENERATED = /(^|\/)(host:|native:|<stdin>)/;
/** Enough to get past the frames of node:http and undici. */
const CALLER_FRAMES_MAX = 40;

/** Caches recent source maps by the bundle's `key`, because parsing one takes up to a second. */
const maps = new Map<string, SourceMap>();
const MAPS_MAX = 4;

/** Maps a one-based bundle position to its place in the sources, or to undefined if the source map has none. */
export function placeIn(
  { key, map }: NodeBundle,
  line: number,
  column: number,
): string | undefined {
  if (map === undefined) return undefined;
  if (!maps.has(key)) {
    if (maps.size === MAPS_MAX) maps.clear();
    maps.set(key, new SourceMap(JSON.parse(map) as SourceMapPayload));
  }
  // Source maps count from zero. `findEntry` returns the closest earlier entry, which may belong to another line.
  const entry = maps.get(key)!.findEntry(line - 1, column - 1);
  if (!("originalSource" in entry) || entry.generatedLine !== line - 1) return undefined;
  return `${entry.originalSource}:${entry.originalLine + 1}:${entry.originalColumn + 1}`;
}

/** Maps the stack traces in a text to the user's files, and drops the frames of Node and hearsay. */
export function withSources(bundle: NodeBundle, text: string): string {
  if (!text.includes("  at ")) return text;
  return withoutForeignFrames(text).replace(
    BUNDLE_POSITION,
    (position, line, column) => placeIn(bundle, Number(line), Number(column)) ?? position,
  );
}

/** Drops the frames outside the bundle. Punctuation after a dropped frame moves to the end of the previous line. */
function withoutForeignFrames(text: string): string {
  let kept = "";
  for (const line of text.split("\n")) {
    const isForeignFrame =
      FRAME_START.test(line) && FRAME_END.test(line) && !line.includes(BUNDLE_URL);
    if (isForeignFrame) kept += INSPECT_PUNCTUATION.exec(line)?.[0] ?? "";
    else kept += `\n${line}`;
  }
  return kept.replace(/^\n/, "");
}

/** The current stack trace, even if a library has changed `Error.prepareStackTrace` or `Error.stackTraceLimit`. */
export function currentStack(): string {
  const prepareStackTrace: unknown = Reflect.get(Error, "prepareStackTrace");
  const { stackTraceLimit } = Error;
  Object.assign(Error, { prepareStackTrace: undefined, stackTraceLimit: CALLER_FRAMES_MAX });
  const { stack = "" } = new Error("caller");
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  return stack;
}

/** Adds the innermost caller within the bundle: "… (called by package got, dist/index.js:12)". */
export function withCaller(message: string, bundle: NodeBundle, stack: string): string {
  for (const [, line, column] of stack.matchAll(BUNDLE_POSITION)) {
    const place = placeIn(bundle, Number(line), Number(column))?.replace(COLUMN_SUFFIX, "");
    if (place === undefined || GENERATED.test(place)) continue;
    const [, name, file] = PACKAGE_AND_FILE.exec(place) ?? [];
    if (name === undefined) return `${message} (called at ${place})`;
    return `${message} (called by package ${name}, ${file})`;
  }
  return message;
}

export interface Thrown {
  /** The error and its place, preferably outside node_modules: "TypeError: … at swim.node.ts:12:5". */
  readonly cause: string;
  /** Stack frames such as "onMessage (swim.node.ts:12:5)", innermost first. */
  readonly stack: readonly string[];
}

/** The place in a frame, which has the form "name (place)", "async place" or just "place". */
function placeOfFrame(frame: string): string {
  return /\((.*)\)$/.exec(frame)?.[1] ?? frame.replace(/^async /, "");
}

export function describeThrown(bundle: NodeBundle, error: unknown): Thrown {
  if (!(error instanceof Error) && !types.isNativeError(error))
    return { cause: `it threw ${inspect(error, { breakLength: Infinity })}`, stack: [] };
  const stack = withSources(bundle, String(error.stack))
    .split("\n")
    // A frame that still names the bundle could not be mapped to a source file.
    .filter((line) => FRAME_START.test(line) && !line.includes(BUNDLE_URL))
    .map((line) => line.replace(FRAME_START, ""));
  const frame = stack.find((each) => !each.includes("node_modules")) ?? stack[0];
  const place = frame && placeOfFrame(frame);
  const text = `${error.name}: ${error.message}`.replace(/\s*\n\s*/g, " ");
  const { code, syscall } = error as { code?: unknown; syscall?: unknown };
  const hint = code === "ENOENT" && syscall === "open" ? `; ${MISSING_FILE_ADVICE}` : "";
  return { cause: (place === undefined ? text : `${text} at ${place}`) + hint, stack };
}
