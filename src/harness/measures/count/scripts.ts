/**
 * The scripts that V8 has compiled in this thread: their text, and the source file and line of a
 * position in them.
 */
import { readFileSync } from "node:fs";
import type { Debugger, Runtime, Session } from "node:inspector";
import { SourceMap, type SourceMapPayload, type SourceMapping } from "node:module";
import { join, sep } from "node:path";
import { pathToFileURL } from "node:url";
import { packageRoot } from "../../../shared/artifacts.js";
import { cacheFolder } from "../../../shared/cache-folder.js";
import { isFile } from "../../../shared/paths.js";
import { fileOf, type SideFolder } from "../../project/folder.js";
import type { SourceLocation } from "./messages.js";

/** Shown as the file name of code from `eval` and `new Function`. */
const GENERATED = "(generated code)";

/**
 * The JavaScript bindings that hearsay generates for AssemblyScript code. They are shown under a fixed name, because
 * their path in the cache depends on their source and the machine.
 */
const BINDINGS = { folder: cacheFolder("wasm", "") + sep, name: "(AssemblyScript bindings)" };

/** The folders of hearsay's own built code, which must not be counted. */
const HARNESS_FOLDERS = ["measure", "chunks"].map((name) => join(packageRoot, "dist", name) + sep);

/** true for the code of Node, and for the code that measures. */
export function isHarness(url: string): boolean {
  const file = fileOf(url);
  if (file === null) return url.startsWith("node:") || url.startsWith("hearsay:");
  // `require()` of a generated module takes its URL for a path in the working folder.
  if (file.includes(`${sep}hearsay:`)) return true;
  return HARNESS_FOLDERS.some((folder) => file.startsWith(folder));
}

/** Calls an inspector method synchronously. This works because a session in the same thread answers at once. */
export function post<Result>(session: Session, method: string, params: object = {}): Result {
  let outcome: { error: Error | null; result: unknown } | undefined;
  session.post(method, params, (error, result) => (outcome = { error, result }));
  if (outcome === undefined) throw new Error(`${method} got no answer`);
  if (outcome.error !== null) throw outcome.error;
  return outcome.result as Result;
}

/** One compiled script. `folder` is that of the side (base or head) whose benchmark runs in this thread. */
export class Script {
  readonly url: string;
  readonly source: string;
  readonly #folder: SideFolder;
  /** The URL in the script's sourceMappingURL comment, or "" if it has none. */
  readonly #mapUrl: string;
  #lineStarts: readonly number[] | undefined;
  /** Undefined until it is first needed; null if there is no readable source map. */
  #findOriginal: SourceFinder | null | undefined;

  constructor(folder: SideFolder, url: string, source: string) {
    this.#folder = folder;
    this.url = url;
    this.source = source;
    const at = source.lastIndexOf("//# sourceMappingURL=");
    this.#mapUrl = at < 0 ? "" : /=(\S*)/.exec(source.slice(at))![1]!;
  }

  /** The script's name in reports, which is the same on both sides. For a project's file it is the relative path. */
  get file(): string {
    const file = fileOf(this.url);
    if (file?.startsWith(BINDINGS.folder) === true) return BINDINGS.name;
    if (file !== null) return this.#folder.nameOf(file) ?? this.#folder.neutral(file);
    if (this.url === "" || this.url.startsWith("data:")) return GENERATED;
    // `neutral` removes the path of the side's folder from a text.
    return this.#folder.neutral(this.url);
  }

  /** The source without its source map URL and checkout path, which differ between base and head. */
  get neutralSource(): string {
    return this.#folder.neutral(this.source.replace(this.#mapUrl, ""));
  }

  /**
   * The name, source file and line of the function that begins at `offset`.
   * @param inferred V8's name for the function
   */
  placeAt(offset: number, inferred: string): SourceLocation {
    // For an anonymous function, V8 may make up a name from the words before it: "bench.add.digest".
    const isMadeUp = /\..*\./.test(inferred) && !inferred.includes(".prototype.");
    const name = isMadeUp ? "" : inferred;
    // A bundler may have renamed the function. The source map has the original name at the position of the new one.
    const nameOffset = this.#offsetOfName(name, offset);
    const { line, column } = this.#positionOf(nameOffset ?? offset);
    const original = this.#originalAt(line, column);
    if (original === null) return { name, file: this.file, line: line + 1 };
    const hasOriginalName = nameOffset !== null && original.name !== "";
    return { ...original, name: hasOriginalName ? original.name : name };
  }

  /** The same for a function in a profile. */
  placeOf({ functionName, lineNumber, columnNumber }: Runtime.CallFrame): SourceLocation {
    return this.placeAt(this.#offsetOf(lineNumber, Math.max(0, columnNumber)), functionName);
  }

  /**
   * Where a function's name is written: at its start, or after `function`. A profile points to the parameters, which
   * follow the name. Null if it is not written there.
   */
  #offsetOfName(name: string, functionOffset: number): number | null {
    const opening = this.source.slice(functionOffset, functionOffset + 40);
    const keywords = /^(async\s+)?function[\s*]*/.exec(opening)?.[0] ?? "";
    const nameOffset = functionOffset + keywords.length;
    if (name === "") return null;
    if (this.source.startsWith(name, nameOffset)) return nameOffset;
    const before = this.source.slice(Math.max(0, functionOffset - 20), functionOffset);
    const nameEnd = functionOffset - (/ = (async )?$/.exec(before)?.[0].length ?? 0);
    return this.source.endsWith(name, nameEnd) ? nameEnd - name.length : null;
  }

  /** Looks a position up in the source map. Null if there is no map, or no entry for the position. */
  #originalAt(line: number, column: number): SourceLocation | null {
    if (this.#findOriginal === undefined) {
      this.#findOriginal = sourceFinder(this.#folder, this.#mapUrl, this.url);
    }
    return this.#findOriginal?.(line, column) ?? null;
  }

  /** Line and column count from 0. */
  #positionOf(offset: number): { line: number; column: number } {
    const lineStarts = this.#getLineStarts();
    const line = lineStarts.findLastIndex((start) => start <= offset);
    return { line, column: offset - lineStarts[line]! };
  }

  /** Line and column count from 0. */
  #offsetOf(line: number, column: number): number {
    return (this.#getLineStarts()[line] ?? 0) + column;
  }

  #getLineStarts(): readonly number[] {
    const breaks = (): number[] => [...this.source.matchAll(/\n/g)].map(({ index }) => index + 1);
    return (this.#lineStarts ??= [0].concat(breaks()));
  }
}

/** Reads scripts from their files, for the profile of another thread. */
export class ScriptFiles {
  readonly #folder: SideFolder;
  readonly #byUrl = new Map<string, Script | undefined>();
  readonly #codeOf: ((file: string) => string | undefined) | undefined;

  /** @param codeOf gives the text that runs, where that is not the file's */
  constructor(folder: SideFolder, codeOf?: (file: string) => string | undefined) {
    this.#codeOf = codeOf;
    this.#folder = folder;
  }

  /** @returns undefined if the function's script has no file */
  placeOf(frame: Runtime.CallFrame): SourceLocation | undefined {
    const { url } = frame;
    if (!this.#byUrl.has(url)) {
      const file = fileOf(url);
      const exists = file !== null && isFile(file);
      this.#byUrl.set(
        url,
        exists
          ? new Script(this.#folder, url, this.#codeOf?.(file) ?? readFileSync(file, "utf8"))
          : undefined,
      );
    }
    return this.#byUrl.get(url)?.placeOf(frame);
  }
}

/**
 * Looks up a position of built code, with line and column from 0, in its source map. The result is null if the map has
 * no entry on that line. Its name is "" if the entry has none.
 */
type SourceFinder = (line: number, column: number) => SourceLocation | null;

/** @returns null if the code at `url` has no source map that can be read */
function sourceFinder(folder: SideFolder, mapUrl: string, url: string): SourceFinder | null {
  const found = readSourceMap(folder, mapUrl, url);
  if (found === null) return null;
  const { map, root, pathBase } = found;
  return (line, column) => {
    const entry = map.findEntry(line, column) as Partial<SourceMapping & { name: string }>;
    if (entry.originalSource === undefined || entry.generatedLine !== line) return null;
    const source = new URL(root + entry.originalSource, pathBase).href;
    const file = fileOf(source);
    return {
      name: entry.name ?? "",
      file: file === null ? entry.originalSource : (folder.nameOf(file) ?? folder.neutral(file)),
      line: entry.originalLine! + 1,
    };
  };
}

/** A source's URL is `root` and its path, relative to `pathBase`. */
export interface LoadedMap {
  readonly map: SourceMap;
  readonly root: string;
  readonly pathBase: URL;
}

/** @returns null if the code at `url` has no source map that can be read */
export function readSourceMap(folder: SideFolder, mapUrl: string, url: string): LoadedMap | null {
  if (mapUrl === "") return null;
  try {
    const dataUrlPrefix = /^data:[^,]*;base64,/.exec(mapUrl)?.[0];
    // Code without a file is treated like a file, with any name, in the top folder of the repository.
    const codeUrl = pathToFileURL(fileOf(url) ?? join(folder.top, "code"));
    // An inline map is a data URL, and its paths are relative to the code. Otherwise they are relative to the map file.
    const pathBase = dataUrlPrefix === undefined ? new URL(mapUrl, codeUrl) : codeUrl;
    const text =
      dataUrlPrefix === undefined
        ? readFileSync(pathBase)
        : Buffer.from(mapUrl.slice(dataUrlPrefix.length), "base64");
    const payload = JSON.parse(text.toString()) as SourceMapPayload;
    const root = payload.sourceRoot ? payload.sourceRoot.replace(/\/?$/, "/") : "";
    return { map: new SourceMap(payload), root, pathBase };
  } catch {
    // Packages often name a map that they do not contain. Locations then refer to the built file.
    return null;
  }
}

/**
 * Tracks compiled scripts through the debugger. It must stay enabled, because disabling it would discard the counters
 * of V8's block coverage.
 */
export class Scripts {
  readonly #session: Session;
  readonly #folder: SideFolder;
  readonly #parsed = new Map<string, Debugger.ScriptParsedEventDataType>();
  readonly #scripts = new Map<string, Script>();
  #freshIds: string[] = [];
  #ignoresScripts: boolean;

  /** @param includesEarlier whether to include scripts that were compiled before */
  constructor(session: Session, folder: SideFolder, includesEarlier = false) {
    // "Debugger.enable" below reports all earlier scripts at once, before it returns.
    this.#ignoresScripts = !includesEarlier;
    this.#session = session;
    this.#folder = folder;
    session.on("Debugger.scriptParsed", ({ params }) => {
      if (this.#ignoresScripts || isHarness(params.url) || isWasmUrl(params.url)) return;
      this.#parsed.set(params.scriptId, params);
      this.#freshIds.push(params.scriptId);
    });
    post(session, "Debugger.enable");
    post(session, "Debugger.setSkipAllPauses", { skip: true });
    this.#ignoresScripts = false;
  }

  /** Runs `work` of the harness without taking note of the scripts that it compiles, so they are not counted. */
  unnoted<T>(work: () => T): T {
    this.#ignoresScripts = true;
    try {
      return work();
    } finally {
      this.#ignoresScripts = false;
    }
  }

  /** Scripts that were compiled since the last call. */
  takeFresh(): readonly Script[] {
    const fresh = this.#freshIds;
    this.#freshIds = [];
    return fresh.map((id) => this.get(id)!);
  }

  /** @returns null if the script belongs to Node or to the harness */
  get(scriptId: string): Script | null {
    const parsed = this.#parsed.get(scriptId);
    if (parsed === undefined) return null;
    const script =
      this.#scripts.get(scriptId) ?? new Script(this.#folder, parsed.url, this.#sourceOf(parsed));
    this.#scripts.set(scriptId, script);
    return script;
  }

  #sourceOf({ scriptId, hash }: Debugger.ScriptParsedEventDataType): string {
    try {
      const asked = { scriptId };
      return post<{ scriptSource: string }>(this.#session, "Debugger.getScriptSource", asked)
        .scriptSource;
    } catch {
      // V8 has collected the script, so it never runs again. Its hash still distinguishes it from others.
      return hash;
    }
  }
}

/** V8 gives a module a "wasm:" URL, unless it was compiled from a response that has a URL of its own. */
export function isWasmUrl(url: string): boolean {
  return /^(wasm:|data:application\/wasm|https?:.*\.wasm\b)/.test(url);
}
