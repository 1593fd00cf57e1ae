/**
 * Lists the files in the folder of one side, each with a digest. Folders are compared instead of commits, so that built
 * files, submodules and uncommitted edits count too.
 */
import { createHash } from "node:crypto";
import { createReadStream, existsSync, lstatSync, readFileSync, readlinkSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { SideFolder } from "../../project/folder.js";
import { gitList, LIST_IGNORED } from "../../project/git.js";
import { PACKAGES } from "../../project/manifests.js";

interface Entry {
  readonly kind: "file" | "executable" | "link" | "other";
  /** Equal on both sides if the content is. It is a file's hash, or a link's target. */
  readonly digest: string;
}

/** The entry of each file, by its path below the side's top folder. */
export type Snapshot = ReadonlyMap<string, Entry>;

/**
 * A built file may contain the path of its side's folder, which differs between base and head. That path is removed
 * before hashing, from files up to this size. Larger files are hashed as they are.
 */
const PATH_REMOVAL_BYTES_MAX = 2 ** 25;
const OWNER_MAY_EXECUTE = 0o100;

const snapshotsByFolder = new Map<string, Snapshot>();

/**
 * Takes a snapshot and keeps it for `snapshotOf`. Call it right after a build, so that files which benchmarks write
 * later do not count as changes.
 * @returns a function that forgets the snapshot
 */
export async function keepSnapshot(top: string): Promise<() => void> {
  snapshotsByFolder.set(top, await takeSnapshot(top));
  return () => void snapshotsByFolder.delete(top);
}

export async function snapshotOf(top: string): Promise<Snapshot> {
  return snapshotsByFolder.get(top) ?? takeSnapshot(top);
}

/** Lists all files except build caches, `.git`, and node_modules, which lockfiles and patches already describe. */
async function takeSnapshot(top: string): Promise<Snapshot> {
  const side = new SideFolder(top);
  const withoutSidePath = (text: string): string => side.neutral(text);
  // A folder that git ignores counts as build output. Without git, every file counts as source.
  const ignored = new Set(await gitList(top, LIST_IGNORED).catch(() => []));
  const entries = new Map<string, Entry>();
  // `folder` is relative to `top`. It is "" or ends with a slash.
  const visit = async (folder: string, isInBuildOutput: boolean): Promise<void> => {
    for (const found of await readdir(join(top, folder), { withFileTypes: true })) {
      if (found.name === ".git" || found.name === PACKAGES) continue;
      const path = folder + found.name;
      if (!found.isDirectory()) {
        entries.set(path, await entryOf(join(top, path), withoutSidePath));
        continue;
      }
      const isBuildOutput = isInBuildOutput || ignored.has(`${path}/`);
      // Build output is a cache if it is hidden, or tagged as Cargo and others do: https://bford.info/cachedir/
      const isCache =
        isBuildOutput &&
        (found.name.startsWith(".") || existsSync(join(top, path, "CACHEDIR.TAG")));
      if (!isCache) await visit(`${path}/`, isBuildOutput);
    }
  };
  await visit("", false);
  return entries;
}

async function entryOf(file: string, withoutSidePath: (text: string) => string): Promise<Entry> {
  try {
    const stats = lstatSync(file);
    if (stats.isSymbolicLink())
      return { kind: "link", digest: withoutSidePath(readlinkSync(file)) };
    if (!stats.isFile()) return { kind: "other", digest: "" };
    const hash = createHash("sha256");
    if (stats.size <= PATH_REMOVAL_BYTES_MAX) {
      // latin1 maps each byte to one character and back, so binary files stay intact.
      hash.update(withoutSidePath(readFileSync(file, "latin1")), "latin1");
    } else {
      for await (const chunk of createReadStream(file)) hash.update(chunk as Buffer);
    }
    const isExecutable = (stats.mode & OWNER_MAY_EXECUTE) !== 0;
    return { kind: isExecutable ? "executable" : "file", digest: hash.digest("hex") };
  } catch {
    // Use the absolute path as the digest, so that an unreadable file always counts as changed.
    return { kind: "other", digest: file };
  }
}
