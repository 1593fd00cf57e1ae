/**
 * Records each file that this thread loads or reads, with a digest of its bytes. A changed constant
 * or data file can slow a built-in function without changing a count, so equal counts alone do not
 * prove equal work.
 */
import childProcess from "node:child_process";
import fs from "node:fs";
import { registerHooks, syncBuiltinESMExports } from "node:module";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { interceptCalls, interceptFs } from "../../sides/copies/intercept.js";
import { MODULE, AS_ON_DISK, PRESENT, importKey, shortDigest } from "../../sides/changes/log.js";
import { fileOf, type SideFolder } from "../../project/folder.js";
import type { Counts } from "./messages.js";
import type { Script } from "./scripts.js";
import { tokenDigest } from "../../sides/changes/tokens.js";

/** Functions of node:fs by what they learn about the path in their first argument. Streams use `open`. */
const READERS = {
  content: ["readFile", "open", "openAsBlob", "copyFile", "link", "rename", "readdir", "opendir"],
  size: ["stat", "lstat"],
  presence: ["exists", "access"],
} as const;
type ReadKind = keyof typeof READERS;
/** These read files without a call of node:fs that names each of them. */
const BULK_READERS = ["cp", "glob"];
/** These modules read files in native code, without node:fs. */
const NATIVE_READERS = ["node:sqlite", "node:wasi", "node:ffi"];

/** The environment is recorded like a file, under this name. */
const ENVIRONMENT_NAME = "(environment variables)";

/**
 * The files that this thread has read, each as a name and a digest. Both must be comparable between base and head,
 * which run in different folders. So a name is relative to the repository, and a text is made "neutral" before it is
 * hashed: the path of the side's folder is removed from it.
 */
export class FileLog {
  readonly #folder: SideFolder;
  /** Keyed by "NAME DIGEST", because a file may have several digests. */
  readonly #files = new Map<string, readonly [name: string, digest: string]>();
  readonly #imports = new Set<string>();
  /** Digest -> absolute path. */
  readonly #pathByDigest = new Map<string, string>();
  /** Reads that are already recorded, as "KIND PATH". */
  readonly #recordedReads = new Set<string>();
  /** The scripts of the repository that have run, without those of packages. */
  readonly #scripts: { readonly name: string; readonly source: string }[] = [];
  /** Each text that Function.prototype.toString has returned -> whether `#recordFunctionTexts` has handled it. */
  readonly #functionTexts = new Map<string, boolean>();
  /** Why the list of files may be incomplete, or null if it is complete. */
  #unseen: string | null = null;
  /** Why the counts miss some work, such as that of another process, or null if they miss none. */
  #uncounted: string | null = null;
  #isPaused = false;

  constructor(folder: SideFolder) {
    this.#folder = folder;
  }

  /** Starts recording, by intercepting the functions of Node that read files, start processes or load modules. */
  watch(): void {
    this.#watchFileReads();
    this.#watchFunctionTexts();
    this.#watchProcessStarts();
    this.#watchModuleLoads();
  }

  #watchFileReads(): void {
    for (const [readKind, names] of Object.entries(READERS)) {
      for (const name of names) interceptFs(name, (path) => this.note(path, readKind as ReadKind));
    }
    interceptCalls(process, "loadEnvFile", (path = ".env") => this.note(path));
    for (const name of BULK_READERS) interceptFs(name, () => this.markUnseen(`calls fs.${name}`));
  }

  #watchFunctionTexts(): void {
    const apply = (method: () => string, self: unknown): string => {
      const text = method.call(self);
      if (!this.#isPaused && !this.#functionTexts.has(text)) this.#functionTexts.set(text, false);
      return text;
    };
    const real: () => string = Reflect.get(Function.prototype, "toString");
    Object.assign(Function.prototype, { toString: new Proxy(real, { apply }) });
  }

  #watchProcessStarts(): void {
    const noteProcessStart = (): void => {
      if (!this.#isPaused) this.markUncounted("starts another process");
    };
    interceptCalls(childProcess.ChildProcess.prototype, "spawn", noteProcessStart);
    for (const name of ["spawnSync", "execSync", "execFileSync"]) {
      interceptCalls(childProcess, name, noteProcessStart);
    }
  }

  #watchModuleLoads(): void {
    interceptCalls(process, "dlopen", (_, file) => {
      this.note(file);
      this.markUnseen("loads a native add-on");
    });
    interceptCalls(process, "getBuiltinModule", (name) => this.#noteModule(String(name)));
    // Named imports from Node's modules must also get all the functions that have been replaced so far.
    syncBuiltinESMExports();
    registerHooks({
      resolve: (specifier, context, next) => {
        const found = next(specifier, context);
        this.#noteModule(found.url);
        this.#noteImport(specifier, fileOf(context.parentURL ?? ""));
        return found;
      },
      // `noteScript` records scripts. Recording the loader's read too would make an edited comment count as a change.
      load: (url, context, next) =>
        MODULE.test(fileOf(url) ?? "")
          ? this.unnoted(() => next(url, context))
          : next(url, context),
    });
  }

  /**
   * Records a read of a file, with its digest.
   * @param path what a program gave to node:fs; descriptors were recorded when they were opened
   */
  note(path: unknown, readKind: ReadKind = "content"): void {
    if (this.#isPaused) return;
    const isText = typeof path === "string" || Buffer.isBuffer(path);
    const isUrl = path instanceof URL && path.protocol === "file:";
    if (!isText && !isUrl) return;
    const file = isUrl ? fileURLToPath(path) : resolve(String(path));
    if (this.#recordedReads.has(`${readKind} ${file}`)) return;
    this.#recordedReads.add(`${readKind} ${file}`);
    const name = this.#folder.nameOf(file);
    // A file outside the repository and its packages has no name. Base and head share it, so it cannot differ.
    if (name === null) return;
    const digest = this.unnoted(() => digestOf(file, readKind));
    if (digest === null) return this.markUnseen(`reads ${name}, which cannot be compared`);
    this.add(name, digest);
    this.#pathByDigest.set(digest, file);
  }

  /** Records a script by its running source, which may differ from its file: Vite inserts constants and other files. */
  noteScript(script: Script): void {
    const file = fileOf(script.url);
    const name = file === null ? null : this.#folder.nameOf(file);
    const isRepositoryScript = name !== null && !name.includes("node_modules/");
    if (!isRepositoryScript) {
      this.note(file);
      return this.add(script.file, shortDigest(script.neutralSource));
    }
    const { source } = script;
    this.#scripts.push({ name, source });
    const isAsOnDisk = this.unnoted(() => digestOf(file!, "content")) === shortDigest(source);
    // In the repository's scripts, comments and layout must not count. A transformed script cannot be read from disk
    // for a later comparison, so its tokens are hashed now.
    if (isAsOnDisk) this.add(name, AS_ON_DISK + shortDigest(source));
    else this.add(name, tokenDigest(script.neutralSource));
  }

  add(name: string, digest: string): void {
    this.#files.set(`${name} ${digest}`, [name, digest]);
  }

  /** The path of a file with these bytes that this thread has read. */
  pathOf(bytes: Uint8Array): string | undefined {
    return this.#pathByDigest.get(shortDigest(bytes));
  }

  /** Records why the list of files may be incomplete. Only the first reason is kept. */
  markUnseen(reason: string): void {
    this.#unseen ??= reason;
  }

  /** Records why some work cannot be counted. Such work may also read files that this log does not see. */
  markUncounted(reason: string): void {
    this.markUnseen(reason);
    this.#uncounted ??= reason;
  }

  /** Runs `work` without recording its files. hearsay uses it for its own reads. */
  unnoted<T>(work: () => T): T {
    const wasPaused = this.#isPaused;
    this.#isPaused = true;
    try {
      return work();
    } finally {
      this.#isPaused = wasPaused;
    }
  }

  /** Returns all files recorded so far, and any work since the last call that could not be counted. */
  take(): Omit<Counts, "functions"> {
    const uncounted = this.#uncounted;
    this.#uncounted = null;
    // Settings and .env files take effect through environment variables.
    const environment = Object.entries(process.env).sort().join("\0");
    this.add(ENVIRONMENT_NAME, shortDigest(this.#folder.neutral(environment)));
    this.#recordFunctionTexts();
    return {
      files: [...this.#files.values()],
      imports: [...this.#imports],
      unseen: this.#unseen,
      uncounted,
    };
  }

  /**
   * A program that calls `toString` on a function can see its comments, so there they do count. Each such text
   * becomes a further digest of the script that contains it.
   */
  #recordFunctionTexts(): void {
    for (const [text, isRecorded] of this.#functionTexts) {
      if (isRecorded) continue;
      const script = this.#scripts.find(({ source }) => source.includes(text));
      if (script !== undefined) this.add(script.name, shortDigest(this.#folder.neutral(text)));
      this.#functionTexts.set(text, true);
    }
  }

  #noteImport(specifier: string, importer: string | null): void {
    const script =
      importer === null || specifier.startsWith(".") ? null : this.#folder.nameOf(importer);
    if (script !== null && !script.includes("node_modules/"))
      this.#imports.add(importKey(script, specifier));
  }

  #noteModule(url: string): void {
    if (this.#isPaused) return;
    const file = fileOf(url);
    if (NATIVE_READERS.includes(url)) this.markUnseen(`uses ${url}`);
    else this.note(file, MODULE.test(file ?? "") ? "presence" : "content");
  }
}

/**
 * A text that changes whenever this kind of read would give another result.
 * @returns null if the file cannot be read, or can be read only once, like a pipe
 */
function digestOf(file: string, readKind: ReadKind): string | null {
  try {
    const stats = fs.statSync(file);
    if (readKind === "size" && stats.isFile()) return `${PRESENT}, ${stats.size} bytes`;
    if (readKind !== "content") return PRESENT;
    if (stats.isDirectory()) return shortDigest(namesIn(file).join("\n"));
    return stats.isFile() ? shortDigest(fs.readFileSync(file)) : null;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return code === "ENOENT" || code === "ENOTDIR" ? "absent" : null;
  }
}

/** Taken before the side's guard is installed, which would take this log's listings for the benchmark's. */
const { readdirSync } = fs;

/** The names in a folder and its subfolders, because a listing may be recursive. */
function namesIn(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true })
    .flatMap((entry) => {
      const isSearchedFolder =
        entry.isDirectory() && !["node_modules", ".git"].includes(entry.name);
      const inner = isSearchedFolder ? namesIn(join(folder, entry.name)) : [];
      return [entry.name, ...inner.map((name) => `${entry.name}/${name}`)];
    })
    .sort();
}
