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
import { shortDigest } from "./blocks.js";
import { fileOf, type SideFolder } from "./folder.js";
import type { Counts } from "./messages.js";
import type { Script } from "./scripts.js";
import { tokenDigest } from "./tokens.js";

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

/** A file that runs as a script when it is imported. */
export const MODULE = /\.[cm]?[jt]sx?$/;
/** Digest prefix for a script that ran untransformed. Its tokens are compared only if the bytes differ. */
export const AS_ON_DISK = "script ";
/** Digest prefix for a file whose existence or size was checked, but whose content was not read. */
export const PRESENT = "present";
const VARIABLES = "(environment variables)";

/**
 * The files that this thread has read. The log also keeps two kinds of gap: `hide` reports that some reads may be
 * unseen, and `miss` that some work is uncounted, such as that of another process.
 */
export class FileLog {
  readonly #folder: SideFolder;
  /** Keyed by "NAME DIGEST", because a file may have several digests. */
  readonly #files = new Map<string, readonly [name: string, digest: string]>();
  /** Digest -> absolute path. */
  readonly #pathByDigest = new Map<string, string>();
  /** Reads that are already recorded, as "KIND PATH". */
  readonly #recordedReads = new Set<string>();
  /** The repository's scripts, whose comments do not count. */
  readonly #scripts: { readonly name: string; readonly source: string }[] = [];
  /** Results of Function.prototype.toString, which expose comments to the code, and whether each has been recorded. */
  readonly #functionTexts = new Map<string, boolean>();
  /** Why the list of files may be incomplete. Set by `hide`. */
  #unseen: string | null = null;
  /** Why the step counts miss some work. Set by `miss`. */
  #uncounted: string | null = null;
  #isPaused = false;

  constructor(folder: SideFolder) {
    this.#folder = folder;
  }

  /** Replaces the functions of Node that read files or start processes. */
  watch(): void {
    const interceptFs = (name: string, note: (path: unknown) => void): void => {
      for (const owner of [fs, fs.promises]) {
        for (const form of [name, `${name}Sync`]) interceptCalls(owner, form, note);
      }
    };
    for (const [readKind, names] of Object.entries(READERS)) {
      for (const name of names) interceptFs(name, (path) => this.note(path, readKind as ReadKind));
    }
    interceptCalls(process, "loadEnvFile", (path = ".env") => this.note(path));
    this.#watchFunctionTexts();
    for (const name of BULK_READERS) interceptFs(name, () => this.hide(`calls fs.${name}`));
    const noteProcessStart = (): void => {
      if (!this.#isPaused) this.miss("starts another process");
    };
    interceptCalls(childProcess.ChildProcess.prototype, "spawn", noteProcessStart);
    for (const name of ["spawnSync", "execSync", "execFileSync"]) {
      interceptCalls(childProcess, name, noteProcessStart);
    }
    interceptCalls(process, "dlopen", (_, file) => {
      this.note(file);
      this.hide("loads a native add-on");
    });
    interceptCalls(process, "getBuiltinModule", (name) => this.#noteModule(String(name)));
    syncBuiltinESMExports();
    registerHooks({
      resolve: (specifier, context, next) => {
        const found = next(specifier, context);
        this.#noteModule(found.url);
        return found;
      },
      // The loader's read is not recorded, or an edited comment would count as changed data.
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
    if (name === null) return;
    const digest = this.unnoted(() => digestOf(file, readKind));
    if (digest === null) return this.hide(`reads ${name}, which cannot be compared`);
    this.add(name, digest);
    this.#pathByDigest.set(digest, file);
  }

  /** Records a script by its running source, which may differ from its file: Vite inserts constants and other files. */
  noteScript(script: Script): void {
    const file = fileOf(script.url);
    const name = file === null ? null : this.#folder.nameOf(file);
    if (name === null || name.includes("node_modules/")) {
      this.note(file);
      return this.add(script.file, shortDigest(script.neutralSource));
    }
    const { source } = script;
    this.#scripts.push({ name, source });
    const isOnDisk = this.unnoted(() => digestOf(file!, "content")) === shortDigest(source);
    this.add(name, isOnDisk ? AS_ON_DISK + shortDigest(source) : tokenDigest(script.neutralSource));
  }

  add(name: string, digest: string): void {
    this.#files.set(`${name} ${digest}`, [name, digest]);
  }

  /** The path of a file with these bytes that this thread has read. */
  pathOf(bytes: Uint8Array): string | undefined {
    return this.#pathByDigest.get(shortDigest(bytes));
  }

  /** Records work that cannot be counted. Such work may also read files. */
  miss(reason: string): void {
    this.hide(reason);
    this.#uncounted ??= reason;
  }

  /** Runs `work` without recording its files. The counter uses it for its own reads. */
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
    this.add(
      VARIABLES,
      shortDigest(this.#folder.neutral(Object.entries(process.env).sort().join("\0"))),
    );
    // A function's text that the program has read counts as data of its script, comments included.
    for (const [text, isRecorded] of this.#functionTexts) {
      if (isRecorded) continue;
      const script = this.#scripts.find(({ source }) => source.includes(text));
      if (script !== undefined) this.add(script.name, shortDigest(this.#folder.neutral(text)));
      this.#functionTexts.set(text, true);
    }
    return { files: [...this.#files.values()], unseen: this.#unseen, uncounted };
  }

  #noteModule(url: string): void {
    const file = fileOf(url);
    if (NATIVE_READERS.includes(url)) this.hide(`uses ${url}`);
    else this.note(file, MODULE.test(file ?? "") ? "presence" : "content");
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

  /** Records why the list of files may be incomplete. */
  hide(reason: string): void {
    this.#unseen ??= reason;
  }
}

/** @returns null if the file cannot be read, or can be read only once */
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

/** The names in a folder and its subfolders, because a listing may be recursive. */
function namesIn(folder: string): string[] {
  return fs
    .readdirSync(folder, { withFileTypes: true })
    .flatMap((entry) => {
      const isInner = entry.isDirectory() && !["node_modules", ".git"].includes(entry.name);
      const inner = isInner ? namesIn(join(folder, entry.name)) : [];
      return [entry.name, ...inner.map((name) => `${entry.name}/${name}`)];
    })
    .sort();
}

/** Calls `note` before each call of a method, where the method exists. */
function interceptCalls(owner: object, name: string, note: (...args: unknown[]) => void): void {
  const methods = owner as Record<string, (...args: unknown[]) => unknown>;
  if (typeof methods[name] !== "function") return;
  methods[name] = new Proxy(methods[name], {
    apply(method, self, args: unknown[]) {
      note(...args);
      return Reflect.apply(method, self, args);
    },
  });
}
