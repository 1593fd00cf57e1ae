/** Finds the files that a benchmark's scripts name but have not loaded yet. A later call may load them. */
import { existsSync, realpathSync } from "node:fs";
import { isBuiltin } from "node:module";
import { join, posix } from "node:path";
import { foldersUpFrom } from "../../../shared/paths.js";
import { mappingIn } from "../../../shared/json.js";
import type { SideFolder } from "../../project/folder.js";
import { importKey, MODULE } from "./log.js";

/**
 * A relative path in quotes, as the group `path`. Three more groups describe its surroundings:
 * - `load` matches if the path is imported or required.
 * - `call` matches if the path follows a parenthesis, as in import("./a.js").
 * - `open` matches if the path is open-ended, as in "./locales/" + name and `./locales/${name}`.
 */
const QUOTED_PATH =
  /(?<load>\b(?:require|import|from)\s*)?(?<call>\(\s*)?["'`](?<path>\.\.?(?:\/[^"'`$\n]*)?)(?:(?<open>\$\{|["'`]\s*\+)|["'`])/g;
/** A call of import() or require() with anything but a relative path. It has a `name` unless that is computed. */
const OTHER_CALL =
  /(?<![.$\w]|function\s)(?:import|(?:__)?require)\s*\(\s*(?![\s)]|["'`]\.)(?:["'`](?<name>[^"'`$\n]+)["'`]\s*[,)])?/g;
/** A static import of a package or an alias. */
const OTHER_IMPORT = /\b(?:from|import)\s*["'](?<name>[^."'\s][^"'\s]*)["']/g;
/** Comments often have types such as import("a").B. A comment after code on its line may be part of a string. */
const COMMENT = /^\s*(\/\/.*|\/\*[^]*?\*\/)|\/\*\*? (@type|webpack|@vite)[^]*?\*\//gm;

interface Reference {
  /** Whether it is the argument of a call, such as import(), which may run at any time. */
  readonly isInCall: boolean;
  /** Set for a package or an alias: the entry that `Counts.imports` has once it is loaded. */
  readonly key?: string;
  /** The files that it may stand for, or null if that may be any script. */
  readonly files: readonly string[] | null;
}

export interface LaterFiles {
  readonly files: ReadonlySet<string>;
  /** Whether a name could not be resolved, so that any script may be loaded. */
  readonly isOpen: boolean;
}

export class References {
  readonly #folder: SideFolder;
  readonly #allFiles: ReadonlySet<string>;
  readonly #textOf: (file: string) => string | null;
  readonly #byScript = new Map<string, readonly Reference[]>();
  /** The repository's files by `stemOf` their path. */
  readonly #byStem: Map<string, string[]>;

  /** @param allFiles the files of the side, and those that it has removed */
  constructor(
    folder: SideFolder,
    allFiles: readonly string[],
    textOf: (file: string) => string | null,
  ) {
    this.#folder = folder;
    this.#allFiles = new Set(allFiles);
    this.#textOf = textOf;
    this.#byStem = Map.groupBy(this.#allFiles, stemOf);
  }

  /**
   * The files that are named in a call such as import() but are not loaded yet, and their dependencies.
   * @param imports the packages and aliases that were loaded
   */
  after(loaded: ReadonlySet<string>, imports: readonly string[]): LaterFiles {
    const done = new Set<string | undefined>(imports);
    const files = new Set<string>();
    let isOpen = false;
    const add = (references: readonly Reference[]): void => {
      for (const reference of references.filter(({ key }) => !done.has(key))) {
        isOpen ||= reference.files === null;
        for (const file of reference.files ?? []) if (!loaded.has(file)) files.add(file);
      }
    };
    for (const file of loaded) add(this.#in(file).filter(({ isInCall }) => isInCall));
    // This loop also visits the files that it adds.
    for (const file of files) add(this.#in(file));
    return { files, isOpen };
  }

  /** The entries, and all that they may load at any time. */
  from(entries: readonly string[]): LaterFiles {
    const files = new Set(entries);
    let isOpen = false;
    for (const file of files) {
      for (const reference of this.#in(file)) {
        isOpen ||= reference.files === null;
        for (const named of reference.files ?? []) files.add(named);
      }
    }
    return { files, isOpen };
  }

  #in(script: string): readonly Reference[] {
    if (!MODULE.test(script) || !this.#allFiles.has(script)) return [];
    return this.#byScript.getOrInsertComputed(script, () => {
      const text = this.#textOf(script) ?? "";
      const code = text.replace(COMMENT, "");
      const named = (pattern: RegExp, isInCall: boolean): Reference[] =>
        [...code.matchAll(pattern)].map(({ groups }) => {
          const name = groups!["name"];
          if (name === undefined) return { isInCall, files: null };
          return { isInCall, key: importKey(script, name), files: this.#filesOfName(name, script) };
        });
      return [
        ...[...text.matchAll(QUOTED_PATH)].map((match) => this.#ofPath(match, script)),
        ...named(OTHER_CALL, true),
        ...named(OTHER_IMPORT, false),
      ];
    });
  }

  /** Finds the files that a match of QUOTED_PATH in `script` may stand for. */
  #ofPath(match: RegExpMatchArray, script: string): Reference {
    const { load, call, path = "", open } = match.groups!;
    const isInCall = call !== undefined;
    // The path from the top of the repository. The top itself becomes "", with which every path starts.
    const target = posix.join(posix.dirname(script), path).replace(/^\.\/$/, "");
    // An open-ended path may mean any file that starts with it.
    if (open !== undefined && path.includes("/"))
      return { isInCall, files: this.#startingWith(target) };
    // The folder of a package stands for its entry, as in require("..").
    const manifest = posix.join(target, "package.json");
    const isPackage = load !== undefined && this.#allFiles.has(manifest);
    const main = isPackage && (mappingIn(this.#textOf(manifest) ?? "")?.["main"] ?? "index");
    const paths = typeof main === "string" ? [target, posix.join(target, main)] : [target];
    return { isInCall, files: paths.flatMap((each) => this.#byStem.get(stemOf(each)) ?? []) };
  }

  /** An installed package stands for no file of the repository, and a workspace package for all its scripts. */
  #filesOfName(name: string, script: string): readonly string[] | null {
    if (isBuiltin(name)) return [];
    const packageName = /^(@[^/]+\/)?[^/]*/.exec(name)![0];
    for (const folder of foldersUpFrom(posix.dirname(script))) {
      const manifest = posix.join(folder, "package.json");
      if (name.startsWith("#") && this.#allFiles.has(manifest))
        return this.#filesOfAlias(name, manifest);
      const installed = join(this.#folder.top, folder, "node_modules", packageName);
      if (existsSync(installed)) {
        const place = this.#folder.nameOf(realpathSync(installed));
        if (place === null || place.includes("node_modules/")) return [];
        return this.#startingWith(place && `${place}/`).filter((file) => MODULE.test(file));
      }
    }
    return null;
  }

  /** The targets of an entry of `imports` in a package.json, under any condition. */
  #filesOfAlias(name: string, manifest: string): readonly string[] | null {
    const { imports = {} } = (mappingIn(this.#textOf(manifest) ?? "") ?? {}) as {
      imports?: object;
    };
    const targets = Object.entries(imports).flatMap(([key, value]) => {
      const [start, end] = key.split("*") as [string, string?];
      const fits = end === undefined ? name === key : name.startsWith(start) && name.endsWith(end);
      const star = name.slice(start.length, name.length - (end?.length ?? 0));
      return fits ? textsIn(value).map((target) => target.replaceAll("*", star)) : [];
    });
    if (targets.length === 0 || targets.some((target) => !target.startsWith("./"))) return null;
    const paths = targets.map((target) => posix.join(posix.dirname(manifest), target));
    return paths.flatMap((path) => this.#byStem.get(stemOf(path)) ?? []);
  }

  #startingWith(start: string): string[] {
    return [...this.#allFiles].filter((file) => file.startsWith(start));
  }
}

function textsIn(value: unknown): string[] {
  return typeof value === "string" ? [value] : Object.values(value ?? {}).flatMap(textsIn);
}

/** "a", "a.js", "a.ts" and "a/index.js" may all mean one module. */
function stemOf(path: string): string {
  return path.replace(MODULE, "").replace(/\/(index)?$/, "");
}
