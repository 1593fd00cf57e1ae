/** Finds the files of a built commit that a benchmark may use at its timed size, although it did not when observed. */
import { existsSync, globSync, readdirSync, readFileSync, realpathSync } from "node:fs";
import { basename, dirname, extname, join } from "node:path";

/** Files of these types matter only through the build's output, or if they are seen to be read. */
const SOURCES = /\.([cm]?[jt]s|[ch]|md|map|key)$|(^|\/)(package(-lock)?|tsconfig)\.json$/;
/** A built script that is no chunk, and so can be loaded by its path. */
const ENTRY = /^dist\/(?!chunks\/).*\.js$/;
/** The simulator names every backend, but a benchmark times one. `backend-watched` is never timed. */
const BACKEND = /^backend-(\w+)\.js$/;
/** A package that is loaded only at a large size counts by its manifest. */
const MANIFESTS = ["node_modules/*/package.json", "node_modules/@*/*/package.json"];

interface LockEntry {
  readonly dependencies?: object;
  readonly optionalDependencies?: object;
  readonly peerDependencies?: object;
}

export class SideFiles {
  readonly #dataByName: ReadonlyMap<string, readonly string[]>;
  readonly #dataByFolder: ReadonlyMap<string, readonly string[]>;
  readonly #scriptsByName: ReadonlyMap<string, readonly string[]>;
  readonly #lockedByName: ReadonlyMap<string, readonly (readonly [string, LockEntry])[]>;

  /** @param root the folder of a built commit */
  constructor(root: string) {
    const files = filesIn(root, "").sort();
    const data = files.filter((file) => !SOURCES.test(file));
    // Any word could be the name of a file without an extension, such as the build's stamp dist/.built/wasm.
    const named = data.filter((file) => extname(file) !== "");
    this.#dataByName = Map.groupBy(named, (file) => basename(file));
    const inputs = data.filter((file) => !file.startsWith("dist/"));
    this.#dataByFolder = Map.groupBy(inputs, (file) => dirname(file));
    const scripts = files.filter((file) => ENTRY.test(file));
    const paths = scripts.map((file) => realpathSync(join(root, file)));
    this.#scriptsByName = Map.groupBy(paths, (file) => basename(file));
    const locked = Object.entries(lockedPackages(join(root, "package-lock.json")));
    this.#lockedByName = Map.groupBy(locked, ([path]) => path.split("node_modules/").at(-1)!);
  }

  /** The data files that a string in the code may mean. */
  dataNamed(word: string): readonly string[] {
    return word.includes(".") ? (this.#dataByName.get(basename(word)) ?? []) : [];
  }

  /** The data files in the folder of one that was read. Their names may be computed, from the size for example. */
  dataBeside(file: string): readonly string[] {
    const beside = this.#dataByFolder.get(dirname(file)) ?? [];
    return beside.includes(file) ? beside : [];
  }

  /** The absolute paths of the built scripts that a string may mean, in a benchmark of this backend. */
  scriptsNamed(word: string, backend: string): readonly string[] {
    if (!word.endsWith(".js")) return [];
    const name = basename(word);
    const isOtherBackend = (BACKEND.exec(name)?.[1] ?? backend) !== backend;
    // esbuild names each CommonJS file that it has bundled.
    const isBundled = word.includes("node_modules/");
    return isOtherBackend || isBundled ? [] : (this.#scriptsByName.get(name) ?? []);
  }

  /** What the lockfile says about these packages and all that they depend on. It includes a hash of their files. */
  lockEntries(packages: ReadonlySet<string>): string[] {
    const names = new Set(packages);
    const lines = [];
    // This loop also visits the names that it adds.
    for (const name of names) {
      for (const [path, entry] of this.#lockedByName.get(name) ?? []) {
        lines.push(`${path} ${JSON.stringify(entry)}`);
        const needs = [entry.dependencies, entry.optionalDependencies, entry.peerDependencies];
        for (const other of needs.flatMap((each) => Object.keys(each ?? {}))) names.add(other);
      }
    }
    return lines;
  }
}

/** Whether two built commits have the same bytes in all code that runs, and in every file that `SideFiles` may name. */
export function areSameBuilds(base: string, head: string): boolean {
  const mayMatter = (file: string): boolean =>
    file.startsWith("dist/")
      ? !/^dist\/(\.built|types)\/|\.(map|key)$/.test(file)
      : !SOURCES.test(file) || /^package(-lock)?\.json$/.test(file);
  const [files = [], others = []] = [base, head].map((root) =>
    [...filesIn(root, "").filter(mayMatter), ...globSync(MANIFESTS, { cwd: root })].sort(),
  );
  const isSame = (file: string): boolean =>
    readFileSync(join(base, file)).equals(readFileSync(join(head, file)));
  try {
    return files.join("\0") === others.join("\0") && files.every(isSame);
  } catch {
    // A link to a folder, or one that leads nowhere.
    return false;
  }
}

function lockedPackages(lockfile: string): Readonly<Record<string, LockEntry>> {
  if (!existsSync(lockfile)) return {};
  const lock = JSON.parse(readFileSync(lockfile, "utf8")) as {
    packages?: Record<string, LockEntry>;
  };
  return lock.packages ?? {};
}

/** The paths of the files below a folder of the side, except for its packages and its repository. */
function filesIn(root: string, folder: string): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    if (entry.name === "node_modules" || entry.name === ".git") return [];
    return entry.isDirectory() ? filesIn(root, `${folder}${entry.name}/`) : [folder + entry.name];
  });
}
