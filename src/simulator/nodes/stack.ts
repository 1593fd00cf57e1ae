/** Maps positions in a bundle back to the user's source files. */
import { SourceMap, type SourceMapPayload } from "node:module";
import { inspect, types } from "node:util";
import type { NodeBundle } from "../../protocols/program.js";

/** The file name under which every bundle appears in stack traces, profiles and coverage data. */
export const BUNDLE_URL = "hearsay-node.js";
const BUNDLE_POSITION = /hearsay-node\.js:(\d+):(\d+)/g;
const MISSING_FILE_ADVICE = "if it is a project file, add it to `files` in the node's definition";
const FRAME = /^\s+at /;
/** Splits a path in node_modules into the innermost package's name and the file within that package. */
const PACKAGE_AND_FILE = /^.*node_modules\/((?:@[^/]+\/)?[^/]+)\/(.*)/;
const COLUMN_SUFFIX = /:\d+$/;
/** Modules that the bundler writes itself. */
const GENERATED = /(^|\/)(host:|native:|<stdin>)/;
/** Enough to get past the frames of node:http and undici. */
const CALLER_FRAMES_MAX = 40;

/** Caches recent source maps, because parsing one takes up to a second. */
const maps = new Map<string, SourceMap>();
const MAPS_MAX = 4;

/** Maps a one-based bundle position to a source location such as "src/swim.node.ts:12:5". */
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
  const entry = maps.get(key)!.findEntry(line - 1, column - 1);
  if (!("originalSource" in entry) || entry.generatedLine !== line - 1) return undefined;
  return `${entry.originalSource}:${entry.originalLine + 1}:${entry.originalColumn + 1}`;
}

/** Maps the stack traces in a text to the user's files, and drops the frames of Node and hearsay. */
export function withSources(bundle: NodeBundle, text: string): string {
  if (!text.includes("  at ")) return text;
  // A frame outside the bundle. It ends with a position or <anonymous>, unlike other lines that begin with "at".
  const isForeign = (line: string): boolean =>
    FRAME.test(line) &&
    /(:\d+:\d+|<anonymous>)\)?( \{|,)?$/.test(line) &&
    !line.includes(BUNDLE_URL);
  // Each kept line brings its own leading newline. A foreign frame leaves only the punctuation that util.inspect
  // prints after an error's last frame, which thus joins the previous line.
  const keptText = (line: string): string =>
    isForeign(line) ? (/( \{|,)$/.exec(line)?.[0] ?? "") : `\n${line}`;
  return text
    .split("\n")
    .map(keptText)
    .join("")
    .replace(/^\n/, "")
    .replace(
      BUNDLE_POSITION,
      (all, line, column) => placeIn(bundle, Number(line), Number(column)) ?? all,
    );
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
    return `${message} (called ${name === undefined ? `at ${place}` : `by package ${name}, ${file}`})`;
  }
  return message;
}

export interface Thrown {
  /** The error and its location, preferably outside node_modules: "TypeError: … at swim.node.ts:12:5". */
  readonly cause: string;
  /** Stack frames such as "onMessage (swim.node.ts:12:5)", innermost first. */
  readonly stack: readonly string[];
}

/** The location in a frame, which has the form "name (location)", "async location" or just "location". */
function placeOfFrame(frame: string): string {
  return /\((.*)\)$/.exec(frame)?.[1] ?? frame.replace(/^async /, "");
}

export function describeThrown(bundle: NodeBundle, error: unknown): Thrown {
  if (!(error instanceof Error) && !types.isNativeError(error))
    return { cause: `it threw ${inspect(error, { breakLength: Infinity })}`, stack: [] };
  const stack = withSources(bundle, String(error.stack))
    .split("\n")
    .filter((line) => FRAME.test(line) && !line.includes(BUNDLE_URL))
    .map((line) => line.replace(FRAME, ""));
  const frame = stack.find((each) => !each.includes("node_modules")) ?? stack[0];
  const place = frame && placeOfFrame(frame);
  const text = `${error.name}: ${error.message}`.replace(/\s*\n\s*/g, " ");
  const { code, syscall } = error as { code?: unknown; syscall?: unknown };
  const hint = code === "ENOENT" && syscall === "open" ? `; ${MISSING_FILE_ADVICE}` : "";
  return { cause: (place === undefined ? text : `${text} at ${place}`) + hint, stack };
}
