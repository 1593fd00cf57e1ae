/**
 * The scripts that V8 has compiled in this thread: their text, and the source file and line of a
 * position in them.
 */
import { readFileSync } from "node:fs";
import type { Debugger, Session } from "node:inspector";
import { SourceMap, type SourceMapPayload, type SourceMapping } from "node:module";
import { join, sep } from "node:path";
import { pathToFileURL } from "node:url";
import { packageRoot } from "../../shared/artifacts.js";
import { cacheFolder } from "../../shared/cache-folder.js";
import { fileOf, type SideFolder } from "./folder.js";
import type { SourceLocation } from "./messages.js";

/** Shown as the file name of code from `eval` and `new Function`. */
const GENERATED = "(generated code)";

/** Generated bindings get a fixed name, because their path in the cache depends on their source and the machine. */
const BINDINGS = { folder: cacheFolder("wasm", "") + sep, name: "(AssemblyScript bindings)" };

const HARNESS = ["measure", "chunks"].map((name) => join(packageRoot, "dist", name) + sep);

/** true for the code of Node, and for the code that measures. */
export function isHarness(url: string): boolean {
  const file = fileOf(url);
  if (file === null) return url.startsWith("node:") || url.startsWith("hearsay:");
  return HARNESS.some((folder) => file.startsWith(folder));
}

/** Calls an inspector method synchronously. This works because a session in the same thread answers at once. */
export function post<Result>(session: Session, method: string, params: object = {}): Result {
  let outcome: { error: Error | null; result: unknown } | undefined;
  session.post(method, params, (error, result) => (outcome = { error, result }));
  if (outcome?.error !== null) {
    // Either the callback reported an error, or it was never called.
    throw outcome?.error ?? new Error(`${method} got no answer`);
  }
  return outcome.result as Result;
}

export class Script {
  readonly url: string;
  readonly source: string;
  readonly #folder: SideFolder;
  readonly #mapUrl: string;
  #lineStarts: readonly number[] | undefined;
  /** Undefined until it is first needed; null if there is no readable source map. */
  #map: SourceFinder | null | undefined;

  constructor(folder: SideFolder, url: string, source: string) {
    this.#folder = folder;
    this.url = url;
    this.source = source;
    const at = source.lastIndexOf("//# sourceMappingURL=");
    this.#mapUrl = at < 0 ? "" : /=(\S*)/.exec(source.slice(at))![1]!;
  }

  get file(): string {
    const file = fileOf(this.url);
    if (file?.startsWith(BINDINGS.folder) === true) return BINDINGS.name;
    if (file !== null) return this.#folder.nameOf(file) ?? file;
    return this.url === "" || this.url.startsWith("data:")
      ? GENERATED
      : this.#folder.neutral(this.url);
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
    // For a function without a name, V8 may join the words before it: "bench.add.digest".
    const name = /\..*\./.test(inferred) && !inferred.includes(".prototype.") ? "" : inferred;
    // A bundler may have changed the name. The source map has the original at the name's position.
    const keyword = /^(async\s+)?function[\s*]*/.exec(this.source.slice(offset, offset + 40));
    const nameOffset = offset + (keyword?.[0].length ?? 0);
    const isNameInSource = name !== "" && this.source.startsWith(name, nameOffset);
    const at = isNameInSource ? nameOffset : offset;
    const starts = this.#starts();
    const line = starts.findLastIndex((start) => start <= at);
    if (this.#map === undefined) this.#map = sourceFinder(this.#folder, this.#mapUrl, this.url);
    const found = this.#map?.(line, at - starts[line]!) ?? null;
    if (found === null) return { name, file: this.file, line: line + 1 };
    const hasOriginalName = isNameInSource && found.name !== "";
    return { ...found, name: hasOriginalName ? found.name : name };
  }

  /** Line and column count from 0. */
  offsetOf(line: number, column: number): number {
    return (this.#starts()[line] ?? 0) + column;
  }

  #starts(): readonly number[] {
    const breaks = (): number[] => [...this.source.matchAll(/\n/g)].map(({ index }) => index + 1);
    return (this.#lineStarts ??= [0].concat(breaks()));
  }
}

/** Line and column are from 0. The name is "" where the map has none. */
export type SourceFinder = (line: number, column: number) => SourceLocation | null;

/** @returns null if the code at `url` has no source map that can be read */
export function sourceFinder(folder: SideFolder, mapUrl: string, url: string): SourceFinder | null {
  if (mapUrl === "") return null;
  try {
    const dataUrlPrefix = /^data:[^,]*;base64,/.exec(mapUrl)?.[0];
    const codeUrl = pathToFileURL(fileOf(url) ?? join(folder.top, "code"));
    // An inline map is a data URL, and its paths are relative to the code. Otherwise they are relative to the map file.
    const pathBase = dataUrlPrefix === undefined ? new URL(mapUrl, codeUrl) : codeUrl;
    const text =
      dataUrlPrefix === undefined
        ? readFileSync(pathBase)
        : Buffer.from(mapUrl.slice(dataUrlPrefix.length), "base64");
    const payload = JSON.parse(text.toString()) as SourceMapPayload;
    const map = new SourceMap(payload);
    const root = payload.sourceRoot ? payload.sourceRoot.replace(/\/?$/, "/") : "";
    return (line, column) => {
      const entry = map.findEntry(line, column) as Partial<SourceMapping & { name: string }>;
      if (entry.originalSource === undefined || entry.generatedLine !== line) return null;
      const source = new URL(root + entry.originalSource, pathBase).href;
      const file = fileOf(source);
      return {
        name: entry.name ?? "",
        file: file === null ? entry.originalSource : (folder.nameOf(file) ?? file),
        line: entry.originalLine! + 1,
      };
    };
  } catch {
    // Packages often name a map that they do not contain. Then places are those of the built file.
    return null;
  }
}

/** Tracks compiled scripts through the debugger, which must stay enabled: disabling it would discard the block counters. */
export class Scripts {
  readonly #session: Session;
  readonly #folder: SideFolder;
  readonly #parsed = new Map<string, Debugger.ScriptParsedEventDataType>();
  readonly #scripts = new Map<string, Script>();
  #freshIds: string[] = [];
  #isPaused: boolean;

  /**
   * @param includesEarlier whether to include scripts that were compiled before
   * @param skips selects scripts to ignore, by their URL
   */
  constructor(session: Session, folder: SideFolder, includesEarlier = false, skips = isHarness) {
    this.#isPaused = !includesEarlier;
    this.#session = session;
    this.#folder = folder;
    session.on("Debugger.scriptParsed", ({ params }) => {
      if (this.#isPaused || skips(params.url) || params.url.startsWith("wasm:")) return;
      this.#parsed.set(params.scriptId, params);
      this.#freshIds.push(params.scriptId);
    });
    post(session, "Debugger.enable");
    post(session, "Debugger.setSkipAllPauses", { skip: true });
    this.#isPaused = false;
  }

  /** Runs `work` and ignores the scripts that it compiles, which belong to the harness. */
  unnoted<T>(work: () => T): T {
    this.#isPaused = true;
    try {
      return work();
    } finally {
      this.#isPaused = false;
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
