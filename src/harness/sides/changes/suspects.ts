/**
 * Finds the changed files that may affect a benchmark. While a benchmark's work is counted, each file that it loads or
 * reads is logged with a digest. That log misses some dependencies, such as a patch, a tool's configuration or a file
 * opened by native code. So every changed file is suspect unless it is known to be harmless.
 */
import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { jsonIn } from "../../../shared/json.js";
import type { Sides } from "../../project/names.js";
import { snapshotOf, type Snapshot } from "./snapshot.js";
import { isInSourceFolder, isNativeSource, isSourceCode } from "../../project/built.js";
import { SideFolder } from "../../project/folder.js";
import { References } from "./references.js";
import { haveSameCode, haveSameTopLevel } from "./same-source.js";
import { AS_ON_DISK, MODULE, PRESENT, type UsedFiles } from "./log.js";

/** Matches a path with one of these file extensions. They are regular expressions, separated by spaces: "png jpe?g". */
const endings = (list: string): RegExp => new RegExp(`\\.(${list.replace(/\s+/g, "|")})$`, "i");

/** Documents, pictures, the settings of a CI, and by-products. They matter only if a benchmark reads them. */
const DOCUMENTS = [
  endings("md markdown mdx rst adoc tex pdf"),
  /(^|\/)(README|LICEN[CS]E|COPYING|NOTICE|CHANGELOG|CHANGES|HISTORY|AUTHORS|CONTRIBUTORS)([-_][A-Z0-9]+)*(\.txt)?$/,
  endings("png jpe?g gif svg webp avif ico"),
  // Both sides run in the same job, whatever its settings are.
  /^\.(github|circleci|gitlab)\//,
  /(^|\/)hearsay\.accept\.yaml$/,
  // By-products of builds, and results of hearsay that lie in the working tree.
  endings("[cm]?[jt]s\\.map css\\.map wasm\\.map tsbuildinfo"),
  /^(dist\/compiler\.key|lowered\/key)$/,
  /(^|\/)(gate|compare|calibrate|bisect|history|bench|run|wasm|floors)-[0-9a-f]{8,12}(\.jsonl?|\.html|-profiles\/.*)$/,
  /(^|\/)reports\/index\.html$/,
];
const isDocument = (file: string): boolean => DOCUMENTS.some((kind) => kind.test(file));
/**
 * File types that matter only if the benchmark reads them, which the log shows, or through compiler output, which
 * is compared separately.
 */
const MATTER_ONLY_IF_READ = [
  ...DOCUMENTS,
  endings("[cm]?[jt]sx? vue svelte html css wasm wat rs c h cc cpp hpp go zig"),
];
/** Dotfiles and configuration scripts. Tools read them in a separate process, so the log misses them. */
const SETTINGS = /(^|\/)\.[^/]*$|\.(config|conf|workspace|projects)(\.[\w-]+)?\.[cm]?[jt]s$/;
/** package.json and npm's lockfile, which both contain the project's version. */
const MANIFEST = /(^|\/)package(-lock)?\.json$/;
/** Their fields that only describe the project. */
const METADATA =
  "version description keywords author contributors maintainers license funding homepage repository bugs".split(
    " ",
  );

/** Any code that a benchmark can load. The imported MODULE matches only scripts: JavaScript and TypeScript files. */
const CODE = endings("[cm]?[jt]sx? vue svelte wasm node");
/** Matches the path of a benchmark by its folder or name, as in "bench/a.ts" and "a.bench.ts". */
export const BENCH_PART = /(^|\/)(__)?bench(es|marks?)?(__)?\/|\.bench(mark)?\./;
/** Like BENCH_PART, for tests and type declarations. */
export const TEST_PART = /(^|\/)(__)?tests?(__)?\/|\.((test|spec)(-d)?|tst|d)\./;
/** False for a package's file, and for a log entry in parentheses, such as "(environment variables)". */
const isRepositoryFile = (name: string): boolean => !/^\(|node_modules\//.test(name);

/** Makes a test for the paths of these benchmark files, which may be relative to a package of the repository. */
export function isBenchmarkOf(suites: readonly string[]): (file: string) => boolean {
  return (file) => suites.some((suite) => `/${file}`.endsWith(`/${suite}`));
}

/** One side's log. `files` has [name, digest] pairs. `unseen` says why that list may be incomplete, or is null. */
type Logged = Pick<UsedFiles, "files" | "unseen" | "imports">;

/** False for the digest of a file that the benchmark only checked for existence. */
const wasRead = (digest: string): boolean => !digest.startsWith(PRESENT);
/** Whether the digest is that of a script that ran exactly as it is on disk, without a transform. */
const ranAsOnDisk = (digest: string): boolean => digest.startsWith(AS_ON_DISK);

/** The differences between the folders of two sides. */
export class Changes {
  readonly #folders: Sides<SideFolder>;
  /** All files in the folder of each side: path -> digest and kind of file. */
  readonly #snapshots: Sides<Snapshot>;
  readonly #changed: readonly string[];
  readonly #equalTokens = new Map<string, boolean>();
  readonly #equalTopLevels = new Map<string, boolean>();
  #references: References | undefined;

  static async between(baseRoot: string, headRoot: string): Promise<Changes> {
    const folders = { base: new SideFolder(baseRoot), head: new SideFolder(headRoot) };
    const base = await snapshotOf(folders.base.top);
    const head = folders.head.top === folders.base.top ? base : await snapshotOf(folders.head.top);
    return new Changes(folders, { base, head });
  }

  private constructor(folders: Sides<SideFolder>, snapshots: Sides<Snapshot>) {
    const { base, head } = snapshots;
    this.#folders = folders;
    this.#snapshots = snapshots;
    this.#changed = [...new Set([...base.keys(), ...head.keys()])].sort().filter((file) => {
      const before = base.get(file);
      const after = head.get(file);
      return before?.digest !== after?.digest || before?.kind !== after?.kind;
    });
  }

  get tops(): Sides<string> {
    return { base: this.#folders.base.top, head: this.#folders.head.top };
  }

  /**
   * The changed files that may affect a benchmark, in this order: repository files that it read, other repository
   * files, and the rest of what it read, such as files of packages.
   */
  suspectsOf(sides: Sides<Logged>): string[] {
    const changedAndRead = this.readChanges(sides);
    const mayReadAnyFile = sides.base.unseen !== null || sides.head.unseen !== null;
    // Computed on first use, because that reads every loaded script.
    let lazilyLoaded: ReadonlySet<string> | undefined;
    const mayBeReadUnlogged = (file: string): boolean => {
      if (mayReadAnyFile) return true;
      lazilyLoaded ??= this.laterChanges(sides.head);
      return lazilyLoaded.has(file);
    };
    const suspectChanges = this.#changed.filter((file) => {
      // Always suspect: a file that the benchmark read, a symbolic link, or a changed executable bit.
      if (changedAndRead.includes(file) || !this.#isSameKindOfFile(file)) return true;
      const mayBeRead = mayBeReadUnlogged(file);
      if (this.#isHarmlessIfUnread(file) && !mayBeRead) return false;
      // Any other file is suspect, unless it is a script in which only comments or layout changed.
      return !this.#hasEqualTokens(file);
    });
    // The set keeps each file at its first position, so the last list adds only what is not listed yet.
    return [
      ...new Set([
        ...changedAndRead.filter(isRepositoryFile),
        ...suspectChanges,
        ...changedAndRead,
      ]),
    ];
  }

  /**
   * Like `suspectsOf`, for code that has no log, because it runs in other threads or is compiled first.
   * @param paths the absolute paths of its files and folders in the head
   * @returns also the files that these name, directly or through others
   */
  reachedFrom(paths: readonly string[]): {
    reached: ReadonlySet<string>;
    suspects: string[];
    mayLoadAnyScript: boolean;
  } {
    const { head } = this.#folders;
    const allFiles = [...this.#snapshots.head.keys(), ...this.#changed];
    const starts = paths
      .flatMap((path) => head.nameOf(path) ?? [])
      .map((name) => name && `${name}/`);
    const entries = allFiles.filter((file) => starts.some((start) => `${file}/`.startsWith(start)));
    this.#references ??= new References(head, allFiles, (file) => textIn(head, file));
    const { files: reached, isOpen } = this.#references.from(entries);
    const scripts = [...reached].filter((file) => MODULE.test(file));
    const code = scripts.map((file) => textIn(head, file)).join("\n");
    // A link gives a script another name, and so does the link of a workspace package.
    const mayLoadAnyScript =
      isOpen ||
      starts.some((start) => !isRepositoryFile(start)) ||
      [...this.#snapshots.head.values()].some(({ kind }) => kind === "link");
    const suspects = this.edited().filter((file) => {
      // A path may be joined from parts.
      if (reached.has(file) || code.includes(basename(file))) return true;
      if (!this.#isHarmlessIfUnread(file)) return true;
      return MODULE.test(file) ? mayLoadAnyScript : CODE.test(file);
    });
    return { reached, suspects, mayLoadAnyScript };
  }

  /** The files that changed in more than comments, layout or the project's metadata. */
  edited(): string[] {
    return this.#changed.filter(
      (file) => !this.#hasEqualTokens(file) && !this.#isMetadataEdit(file),
    );
  }

  /** Whether the file is a script of the repository that has changed only in its named functions. */
  editsOnlyFunctions(file: string): boolean {
    if (!MODULE.test(file) || SETTINGS.test(file) || !isRepositoryFile(file)) return false;
    return this.#equalTopLevels.getOrInsertComputed(file, () => {
      const before = textIn(this.#folders.base, file) ?? "";
      const after = textIn(this.#folders.head, file) ?? "";
      return before !== after && haveSameTopLevel(before, after);
    });
  }

  unchangedFiles(): string[] {
    const changed = new Set(this.#changed);
    return [...this.#snapshots.head.keys()].filter((file) => !changed.has(file));
  }

  /** The edited files that a build may read: all except tests, benchmark files and documents. */
  buildInputs(isBench: (file: string) => boolean): string[] {
    return this.edited().filter(
      (file) => !isBench(file) && !TEST_PART.test(file) && !isDocument(file),
    );
  }

  /** The edited source files, without tests, benchmarks, settings and built output. */
  sources(isBench: (file: string) => boolean): string[] {
    return this.#changed
      // A source folder may hold any language, such as a template or a grammar.
      .filter((file) => isSourceCode(file) || (isInSourceFolder(file) && !isDocument(file)))
      .filter((file) => !SETTINGS.test(file))
      // A benchmark's own WebAssembly needs a build too.
      .filter(
        (file) =>
          this.isProjectFile(file, isBench) || (isNativeSource(file) && !TEST_PART.test(file)),
      )
      .filter((file) => !this.#hasEqualTokens(file));
  }

  /** Whether an entry of a log belongs to the code under test, and not to a package, a test or a benchmark. */
  isProjectFile(file: string, isBench: (file: string) => boolean): boolean {
    return (
      isRepositoryFile(file) && !isBench(file) && !BENCH_PART.test(file) && !TEST_PART.test(file)
    );
  }

  #isHarmlessIfUnread(file: string): boolean {
    const hasHarmlessType =
      !SETTINGS.test(file) && MATTER_ONLY_IF_READ.some((kind) => kind.test(file));
    return hasHarmlessType || this.#isMetadataEdit(file);
  }

  /**
   * Detects a benchmark that loads none of the repository's code. It may be measuring a published copy of the library.
   * @param isBench true for the file of a benchmark
   * @returns a changed source file that such a benchmark misses. Null if no source changed, or if the benchmark loads
   *   source files, reads a changed file or does work that cannot be counted, such as that of another process.
   */
  unloadedSource(sides: Sides<UsedFiles>, isBench: (file: string) => boolean): string | null {
    const isSource = (file: string): boolean =>
      CODE.test(file) && !SETTINGS.test(file) && this.isProjectFile(file, isBench);
    const { files, uncounted } = sides.head;
    const loadsSource = files.some(([file, digest]) => isSource(file) && wasRead(digest));
    if (loadsSource || uncounted !== null || this.readChanges(sides).length > 0) return null;
    return this.#changed.find((file) => isSource(file) && !this.#hasEqualTokens(file)) ?? null;
  }

  /** The logged files that differ between the sides, except scripts in which only comments or layout changed. */
  readChanges({ base, head }: Sides<Logged>): string[] {
    // A file has several entries if it was used in several ways, such as run as a script and also read as data.
    const differingEntries = [...entriesOnlyIn(base, head), ...entriesOnlyIn(head, base)];
    const entriesByName = Map.groupBy(differingEntries, ([name]) => name);
    return [...entriesByName.keys()].sort().filter((name) => {
      const differsOnlyAsScript = entriesByName
        .get(name)!
        .every(([, digest]) => ranAsOnDisk(digest));
      // `#hasEqualTokens` compares the files on disk, so it applies only if exactly those ran.
      const differsOnlyInCommentsOrLayout =
        differsOnlyAsScript &&
        ranOneUntransformedVersion(base, name) &&
        ranOneUntransformedVersion(head, name) &&
        this.#hasEqualTokens(name);
      return !differsOnlyInCommentsOrLayout;
    });
  }

  /** Whether it is a regular file wherever it exists, with the same executable bit. False for a symbolic link. */
  #isSameKindOfFile(file: string): boolean {
    const kinds = new Set(
      [this.#snapshots.base, this.#snapshots.head].flatMap((side) => side.get(file)?.kind ?? []),
    );
    return kinds.size === 1 && (kinds.has("file") || kinds.has("executable"));
  }

  /** Whether only the project's metadata changed. If a build embeds it, its output is flagged separately. */
  #isMetadataEdit(file: string): boolean {
    if (!MANIFEST.test(file)) return false;
    const before = withoutMetadata(textIn(this.#folders.base, file));
    return before !== null && before === withoutMetadata(textIn(this.#folders.head, file));
  }

  /** Whether the file is a script that differs between the sides at most in comments and layout. */
  #hasEqualTokens(file: string): boolean {
    if (!MODULE.test(file)) return false;
    return this.#equalTokens.getOrInsertComputed(file, () => {
      const before = textIn(this.#folders.base, file);
      const after = textIn(this.#folders.head, file);
      return before !== null && after !== null && haveSameCode(file, before, after);
    });
  }

  /** The changed files that a later call may load, because a loaded script names them or computes a name. */
  laterChanges(side: Logged): Set<string> {
    if (this.#changed.length === 0) return new Set();
    const { head } = this.#folders;
    const allFiles = [...this.#snapshots.head.keys(), ...this.#changed];
    this.#references ??= new References(head, allFiles, (file) => textIn(head, file));
    const loaded = loadedIn(side);
    const { files, isOpen } = this.#references.after(loaded, side.imports ?? []);
    const mayBeComputed = (file: string): boolean =>
      isOpen && MODULE.test(file) && !TEST_PART.test(file) && !loaded.has(file);
    return new Set(this.#changed.filter((file) => files.has(file) || mayBeComputed(file)));
  }
}

/** The files that a benchmark has loaded or read. */
export function loadedIn({ files }: Logged): Set<string> {
  return new Set(files.filter(([, digest]) => wasRead(digest)).map(([name]) => name));
}

/** The [name, digest] pairs in the log of `side` that the log of `other` lacks. */
function entriesOnlyIn(side: Logged, other: Logged): UsedFiles["files"] {
  const otherEntries = new Set(other.files.map((entry) => entry.join()));
  return side.files.filter((entry) => !otherEntries.has(entry.join()));
}

function ranOneUntransformedVersion(side: Logged, script: string): boolean {
  return side.files.filter(([name, digest]) => name === script && ranAsOnDisk(digest)).length === 1;
}

/** A file's text, with the path of the side's folder removed from it. Null if the side has no such file. */
function textIn(folder: SideFolder, file: string): string | null {
  try {
    return folder.neutral(readFileSync(join(folder.top, file), "utf8"));
  } catch {
    return null;
  }
}

/** @returns a manifest or npm lockfile without the project's own metadata, or null if it is missing or invalid */
function withoutMetadata(text: string | null): string | null {
  const manifest = jsonIn(text ?? "") as
    | { [field: string]: unknown; packages?: Record<string, Record<string, unknown>> }
    | undefined;
  if (!manifest) return null;
  for (const field of METADATA) {
    delete manifest[field];
    delete manifest.packages?.[""]?.[field];
  }
  return JSON.stringify(manifest);
}
