/**
 * Fills the side of a commit. Git provides the project's own files, so this adds only the user's installed packages,
 * and the data behind links that leave the repository. Packages are always copied, because a build may write to them.
 */
import fs, { existsSync, realpathSync } from "node:fs";
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from "node:path";
import { isFile, isFolder } from "../../../shared/paths.js";
import { sum } from "../../../shared/statistics/sum.js";
import { gitList, LIST_IGNORED, sourceFiles } from "../../project/git.js";
import { packageFoldersAmong, PACKAGES } from "../../project/manifests.js";
import { below } from "../../project/folder.js";
import { isIn, namesIn, realPath, remove, statsOf } from "../../project/disk.js";
import { namedNeighbours } from "../copies/neighbours.js";
import { isSystemFolder } from "../copies/projects.js";
import { bytesOf, leavesOf, wholeBlocks } from "../copies/room.js";
import { ENV_FILE, namedEnvFiles } from "../copies/secrets.js";
import { Side } from "../copies/side.js";
import {
  isStandIn,
  Lister,
  listProjects,
  type Entry,
  type Folder,
  type Link,
  type Listing,
} from "../copies/tree.js";

/** The hidden folders in node_modules that an install makes. Any other may be a cache, with which a build skips its work. */
const INSTALLED_FOLDERS = [".bin", ".bun", ".pnpm", ".prisma", ".store"];

/** A larger file is data. */
const SETTINGS_BYTES_MAX = 2 ** 20;

/** A path such as config/local.json, .secrets or .apprc. */
const SETTINGS_NAME =
  /(?<![a-z])(local|conf(ig)?s?|settings|secrets?|credentials)(?![a-z])|(^|[/\\])\.\w+rc(\.\w+)?$/i;

/** With its record of an earlier build, TypeScript would write no output. */
const mayBeSettings = (path: string): boolean =>
  isFile(path) && fs.statSync(path).size <= SETTINGS_BYTES_MAX && !path.endsWith(".tsbuildinfo");

/** One node_modules folder of the user. */
export interface Installation {
  /** The folder of its package, relative to the top of the repository. */
  readonly owner: string;
  /** Listed at its real path, without `generated`. */
  readonly folder: Folder;
  /** The hidden folders that no build may see. */
  readonly generated: readonly Entry[];
}

export class CommitSide extends Side {
  /** The top folder of the user's checkout. */
  readonly repository: string;
  /** The top folder of the commit's checkout. */
  readonly root: string;
  readonly installations: readonly Installation[];
  readonly #generated: Entry[] = [];
  /** The data beside the project that the benchmark files name. */
  readonly #named: readonly string[];
  /** The user's ignored env files. They may select a test database, or the folder that a build replaces. */
  readonly #envFiles: readonly string[];
  /** The ignored folders that variables name, each with the number of entries that it had for the build. */
  readonly #withheld = new Map<string, number>();
  /** The copies that only the build gets, each with its time of change. */
  #lent = new Map<string, number | undefined>();
  /** The copies of ignored folders that exist only to hold those. */
  #lentFolders: string[] = [];

  /** Takes a side in which the repository's folder holds at most unchanged packages. */
  static async open(
    repository: string,
    cwd: string,
    { commit, benches }: { commit: string; benches: readonly string[] },
    signal?: AbortSignal,
  ): Promise<CommitSide> {
    const files = await sourceFiles(repository);
    const committed = await gitList(repository, ["ls-tree", "-r", "-z", "--name-only", commit]);
    const installations = findInstallations(
      repository,
      packageFoldersAmong([...files, ...committed]),
    );
    const ignored = (await gitList(repository, LIST_IGNORED))
      .filter((path) => !path.split("/").includes(PACKAGES))
      .map((path) => resolve(repository, path));
    return new CommitSide(repository, cwd, { files, ignored, benches }, installations, signal);
  }

  /** @param files the user's source files, from which the commit's size and links are estimated */
  private constructor(
    repository: string,
    cwd: string,
    {
      files,
      ignored,
      benches,
    }: Readonly<Record<"files" | "ignored" | "benches", readonly string[]>>,
    installations: readonly Installation[],
    signal: AbortSignal | undefined,
  ) {
    const named = namedNeighbours(cwd, benches);
    const lister = new Lister([repository]);
    const sources = files
      .filter((file) => !file.split("/").includes(PACKAGES))
      .map((file) => resolve(repository, file));
    for (const file of sources) if (statsOf(file)?.isSymbolicLink()) lister.list(file);
    const packages = installations.map((each) => placed(each.folder, each, repository));
    const reusable = lister.complete(packages).tops;
    const reservedBytes = sum(sources, (file) => wholeBlocks(statsOf(file)?.size ?? 0));
    // A variable may name anything that a working copy would hold.
    const onDisk = isSystemFolder(repository) ? [] : listProjects([repository], named.data).tops;
    const bytes = sum([...packages, ...onDisk], bytesOf);
    const reachable = onDisk.filter((top) => !isStandIn(top)).map(({ path }) => path);
    const place = { projects: [repository], cwd, folders: named.folders, reachable, ignored };
    super({ kind: "commit", ...place, benches, reusable, bytes, reservedBytes, signal });
    this.repository = repository;
    this.root = this.copyOf(repository);
    this.installations = installations;
    const ofScripts = packageFoldersAmong(files)
      .flatMap((folder) => namedEnvFiles(join(repository, folder)))
      .filter((file) => ignored.some((path) => isIn(path, file)));
    const byName = ignored.filter((path) => ENV_FILE.test(basename(path)));
    this.#envFiles = [...byName, ...ofScripts].filter(isFile);
    this.#named = named.data.filter(
      (path) => !isIn(repository, path) && reachable.some((top) => isIn(top, path)),
    );
  }

  /** Copies packages, and points the commit's links at copies of their targets. Call it right after the checkout. */
  async fill(installations: readonly Installation[]): Promise<void> {
    const lister = new Lister([this.repository]);
    const links = this.#removeOutwardLinks(this.repository);
    for (const { target } of links) lister.targets.add(target);
    const { tops, packages } = this.#listPackages(installations, this.repository);
    // A copy of node_modules replaces a committed link of that name.
    const listing = lister.complete([...links, ...tops]);
    await this.add({ ...listing, packages: [...packages, ...listing.packages] });
  }

  /** @param destination the top folder below which the packages go, as a path of the user */
  addPackages(installations: readonly Installation[], destination = this.repository) {
    return this.add(this.#listPackages(installations, destination));
  }

  /** The build gets this folder without the user's content. If it adds nothing there, the benchmarks get that content. */
  withhold(folder: string): void {
    this.#withheld.set(folder, namesIn(this.copyOf(folder)).length);
  }

  /**
   * Call it after the installs. Without its settings, a build could fall back on a folder or a database that holds real data.
   * @param lent the ignored files that it gets until its end, beside the env files. Any that is not named like settings
   * may be the output of another commit.
   */
  async startBuild(lent: "none" | "settings" | "all"): Promise<void> {
    await this.provide(this.#envFiles);
    const isLacked = (path: string): boolean => statsOf(this.copyOf(path)) === undefined;
    const ignored = lent === "none" ? [] : this.plan.ignored!;
    const settings = ignored.filter((path) => SETTINGS_NAME.test(relative(this.repository, path)));
    const folders = settings.filter(isFolder);
    const inFolders = folders.flatMap((folder) =>
      namesIn(folder).map((name) => join(folder, name)),
    );
    const lacked = [...(lent === "all" ? ignored : settings), ...inFolders]
      .filter(mayBeSettings)
      .filter(isLacked);
    this.#lentFolders = folders.filter(isLacked).map((folder) => this.copyOf(folder));
    await this.provide(lacked);
    this.#lent = new Map(
      lacked.map((path) => this.copyOf(path)).map((copy) => [copy, statsOf(copy)?.ctimeMs]),
    );
  }

  /** Adds what only the benchmarks may see, since an install or a build may write to it, or take it for its own output. */
  async endBuild(): Promise<void> {
    // What the build has not written may be the output of another commit.
    for (const [copy, ctimeMs] of this.#lent)
      if (statsOf(copy)?.ctimeMs === ctimeMs) fs.rmSync(copy, { force: true });
    this.#lent.clear();
    for (const folder of this.#lentFolders.splice(0))
      if (namesIn(folder).length === 0) remove(folder);
    const tops = this.#generated.filter(({ path }) => statsOf(this.copyOf(path)) === undefined);
    await this.add({ tops, packages: [], programs: [] });
    const unused = [...this.#withheld].flatMap(([folder, count]) =>
      namesIn(this.copyOf(folder)).length === count ? folder : [],
    );
    // A build that cleans its folder may have removed the env files.
    await this.provide([...this.#named, ...this.#envFiles, ...unused]);
    this.surround();
  }

  #listPackages(installations: readonly Installation[], destination: string): Listing {
    const tops = installations.map((each) => {
      const place = (entry: Entry): Entry => placed(entry, each, this.repository, destination);
      this.#generated.push(...each.generated.map(place));
      return place(each.folder);
    });
    const packages = tops
      .flatMap(leavesOf)
      .filter((entry) => entry.kind === "link")
      .filter(({ target }) => !isIn(this.repository, target) && !isIn(destination, target));
    return { tops, packages, programs: [] };
  }

  /** Removes the links that are absolute or leave the repository, and returns where they lead in the user's checkout. */
  #removeOutwardLinks(folder: string): Link[] {
    return fs.readdirSync(this.copyOf(folder), { withFileTypes: true }).flatMap((entry) => {
      const path = join(folder, entry.name);
      if (entry.isDirectory() && entry.name !== ".git") return this.#removeOutwardLinks(path);
      if (!entry.isSymbolicLink()) return [];
      const text = fs.readlinkSync(this.copyOf(path));
      const named = resolve(folder, text);
      const isInside = isIn(this.repository, named);
      if (isInside && !isAbsolute(text)) return [];
      fs.unlinkSync(this.copyOf(path));
      // A relative link has the same text on both sides, so it does not count as a change.
      return { kind: "link", path, target: isInside ? named : realPath(named), isRelative: true };
    });
  }
}

/** The user's checkout, and the one that really holds its node_modules, which may be a symbolic link. */
function sourceCheckouts(repository: string): string[] {
  const packages = join(repository, PACKAGES);
  return existsSync(packages) ? [repository, dirname(realpathSync(packages))] : [repository];
}

/** Each package of a workspace may have its own node_modules, and with pnpm they all do. */
function findInstallations(repository: string, owners: readonly string[]): Installation[] {
  const checkouts = sourceCheckouts(repository);
  const lister = new Lister([repository]);
  return owners.flatMap((owner) => {
    const path = checkouts.map((checkout) => join(checkout, owner, PACKAGES)).find(existsSync);
    if (path === undefined) return [];
    const folder = lister.listPackages(realpathSync(path), fs.statSync(path), true);
    const generated = [...folder.children]
      .filter(([name]) => name.startsWith(".") && !INSTALLED_FOLDERS.includes(name))
      .flatMap(([, entry]) => (entry.kind === "file" ? [] : entry));
    for (const entry of generated) folder.children.delete(basename(entry.path));
    return { owner, folder, generated };
  });
}

/**
 * Moves an entry of an installation below `destination`, and redirects the symbolic links in it:
 *
 *     a link to                    becomes a link to
 *     CHECKOUT/node_modules/dep    DESTINATION/node_modules/dep    (an installed package)
 *     CHECKOUT/packages/lib        REPOSITORY/packages/lib         (a workspace package: the commit's source)
 *     a path outside the checkout  the same path
 */
function placed(
  top: Entry,
  { owner, folder }: Installation,
  repository: string,
  destination = repository,
): Entry {
  const packages = join(destination, owner, PACKAGES);
  if (packages === folder.path) return top;
  const checkouts = sourceCheckouts(repository);
  const movePath = (path: string): string => {
    if (isIn(folder.path, path)) return packages + path.slice(folder.path.length);
    const [rest] = checkouts.flatMap((checkout) => below(checkout, path) ?? []);
    if (rest === undefined) return path;
    return join(rest.split(sep).includes(PACKAGES) ? destination : repository, rest);
  };
  const move = (entry: Entry): Entry => {
    const path = movePath(entry.path);
    if (entry.kind === "link") return { ...entry, path, target: movePath(entry.target) };
    if (entry.kind === "file") return { ...entry, path, source: entry.path };
    const children = new Map([...entry.children].map(([name, child]) => [name, move(child)]));
    return { ...entry, path, source: entry.path, children };
  };
  return move(top);
}
