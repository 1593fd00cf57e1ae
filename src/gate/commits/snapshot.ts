/**
 * Lists the files in the folder of one side (base or head), each with a digest. Folders are compared instead of
 * commits, so that built files, submodules and uncommitted edits count too.
 */
import { createHash } from "node:crypto";
import { createReadStream, existsSync, lstatSync, readFileSync, readlinkSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { SideFolder } from "../count/folder.js";
import { gitList } from "./git.js";
import { PACKAGES } from "./manifests.js";

interface Entry {
  readonly kind: "file" | "executable" | "link" | "other";
  readonly digest: string;
}

/** By the path below the top folder. */
export type Snapshot = ReadonlyMap<string, Entry>;

/** Files up to this size are hashed without the side's own path, which differs between base and head. */
const SEARCHED_BYTES_MAX = 2 ** 25;

const snapshotsByFolder = new Map<string, Snapshot>();

/**
 * Takes the snapshot right after a build, so that files which benchmarks write later do not count as changes.
 * @returns a function that forgets the snapshot
 */
export async function keepSnapshot(top: string): Promise<() => void> {
  snapshotsByFolder.set(top, await takeSnapshot(top));
  return () => void snapshotsByFolder.delete(top);
}

export async function snapshotOf(top: string): Promise<Snapshot> {
  return snapshotsByFolder.get(top) ?? takeSnapshot(top);
}

/** Skips build caches, and also node_modules, which lockfiles and patches already describe. */
async function takeSnapshot(top: string): Promise<Snapshot> {
  const side = new SideFolder(top);
  const listing = ["ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory"];
  // Without git, every file counts as source.
  const ignored = new Set(await gitList(top, listing).catch(() => []));
  const entries = new Map<string, Entry>();
  const visit = async (folder: string, isBuilt: boolean): Promise<void> => {
    for (const found of await readdir(join(top, folder), { withFileTypes: true })) {
      if (found.name === ".git" || found.name === PACKAGES) continue;
      const path = folder + found.name;
      if (!found.isDirectory()) {
        entries.set(path, await entryOf(join(top, path), side));
        continue;
      }
      const isBuildOutput = isBuilt || ignored.has(`${path}/`);
      // Cargo and others mark their caches: https://bford.info/cachedir/
      const isCache =
        isBuildOutput &&
        (found.name.startsWith(".") || existsSync(join(top, path, "CACHEDIR.TAG")));
      if (!isCache) await visit(`${path}/`, isBuildOutput);
    }
  };
  await visit("", false);
  return entries;
}

async function entryOf(file: string, side: SideFolder): Promise<Entry> {
  try {
    const stats = lstatSync(file);
    if (stats.isSymbolicLink()) return { kind: "link", digest: side.neutral(readlinkSync(file)) };
    if (!stats.isFile()) return { kind: "other", digest: "" };
    const hash = createHash("sha256");
    if (stats.size <= SEARCHED_BYTES_MAX)
      hash.update(side.neutral(readFileSync(file, "latin1")), "latin1");
    else for await (const chunk of createReadStream(file)) hash.update(chunk as Buffer);
    return { kind: (stats.mode & 0o100) === 0 ? "file" : "executable", digest: hash.digest("hex") };
  } catch {
    // Use the absolute path as the digest, so that an unreadable file always counts as changed.
    return { kind: "other", digest: file };
  }
}
