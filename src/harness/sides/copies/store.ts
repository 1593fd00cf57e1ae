/**
 * Holds the copies of sides, in a folder that only the user can enter, and keeps long ones between runs.
 * A copy's name is its state:
 *
 *     run-HOST-PID-RANDOM                   in use by that process
 *     kept-KEY-MADE-USED-BYTES-RANDOM       free. KEY stands for its projects; the times are in milliseconds
 *
 * A command takes a copy by renaming it, which only one can do. The copy of a killed command is removed, not reused.
 */
import { spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import fs from "node:fs";
import { hostname, tmpdir } from "node:os";
import { join, sep } from "node:path";
import { isRunning } from "../../../records/whole-file.js";
import { cacheFolder } from "../../../shared/cache-folder.js";
import { sum } from "../../../shared/statistics/sum.js";
import { shown } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";
import { sha256 } from "../../../shared/sha256.js";
import { freeBytesIn, namesIn, realPath, remove, statsOf } from "../../project/disk.js";
import { NoRoom, ROOM_ADVICE } from "./left-out.js";

/** The bounds for all free copies together. Two copies of the largest size fit. */
const KEPT_BYTES_MAX = 10 * 2 ** 30;
const KEPT_COUNT_MAX = 16;
/** macOS deletes temporary files after three days, and must not do so during a run. */
const AGE_MS_MAX = 2 * 24 * 3600_000;
/** Copies leave a tenth of the free space to the benchmark and to other programs. */
const FREE_SHARE_USED = 0.9;
/** Copies with shorter keys are from 1.5.0 or earlier. They may hold env files, so they count as expired. */
const KEY_LENGTH = 16;
const USER = process.getuid?.();
const TMPFS_MAGIC = 0x01021994;
const IN_USE = /^run-([0-9a-f]{4})-(\d+)-[0-9a-f]{6}$/;
const KEPT = /^kept-([0-9a-f]{12,})-(\d+)-(\d+)-(\d+)-[0-9a-f]{6}$/;

/** A folder for one working copy. */
export interface Slot {
  readonly folder: string;
  readonly key: string;
  readonly madeAt: number;
  /** The size of the copy that an earlier run has left in it. */
  readonly bytes: number;
}

/**
 * The first place with room for this many bytes, or else the one with the most: the temporary folder, the user's cache
 * folder, or the project. Removes other projects' kept copies if that is what makes the room.
 * @param names what `take` will get
 */
export function storeWithRoom(
  bytes: number,
  names: readonly string[],
  project: string | undefined,
): { store: CopyStore; room: number } {
  const stores = [new CopyStore(), new CopyStore(cacheFolder("copies", ""))];
  if (project !== undefined) stores.push(new CopyStore(project, true));
  for (const store of stores) store.evict();
  let best = { store: stores[0]!, room: 0 };
  for (const store of stores) {
    const room = store.room();
    if (room > best.room) best = { store, room };
    if (room > bytes) break;
  }
  if (best.room === 0) throw new NoRoom(`no folder can take a copy of the project: ${ROOM_ADVICE}`);
  const { store, room } = best;
  const key = keyOf(names);
  const ofOthers = store.keptBytes() - store.keptBytes(key);
  if (bytes <= room - ofOthers) return { store, room: room - ofOthers };
  store.evict(0, key);
  return best;
}

export class CopyStore {
  readonly folder: string;
  /** Such a store keeps nothing, and is removed when it is empty. */
  readonly isInProject: boolean;
  /** Containers may share a temporary folder, but cannot see each other's processes. */
  readonly #host = sha256(hostname(), 4);

  constructor(parent = parentFolder(), isInProject = false) {
    this.folder = join(realPath(parent), `hearsay-copies-${USER ?? 0}`);
    this.isInProject = isInProject;
  }

  /** The bytes that copies may take, including those of the kept ones. 0 if the folder cannot be made. */
  room(): number {
    try {
      this.#create();
      fs.accessSync(this.folder, fs.constants.W_OK);
      return FREE_SHARE_USED * (freeBytesIn(this.folder) + this.keptBytes());
    } catch (error) {
      if (error instanceof InputError) throw error;
      return 0;
    } finally {
      this.#leaveProject();
    }
  }

  /** @param key counts only the copies with this key */
  keptBytes(key?: string): number {
    return sum(this.#kept(), (slot) => (slot.key === (key ?? slot.key) ? slot.bytes : 0));
  }

  #isOwn(): boolean {
    const stats = statsOf(this.folder);
    return stats?.isDirectory() === true && stats.uid === (USER ?? stats.uid);
  }

  /** @throws InputError if somebody else has made the folder */
  #create(): void {
    if (statsOf(this.folder) === undefined)
      fs.mkdirSync(this.folder, { recursive: true, mode: 0o700 });
    if (!this.#isOwn()) {
      throw new InputError(
        `${shown(this.folder)} is not a folder of your own: remove it, or set TMPDIR to another place`,
      );
    }
    fs.chmodSync(this.folder, 0o700);
  }

  /** Takes the latest free copy of these projects, or else an empty folder. */
  take(projects: readonly string[]): Slot {
    this.#create();
    const key = keyOf(projects);
    let inUse: readonly string[] | undefined;
    for (const slot of this.#kept()) {
      if (slot.key !== key || isExpired(slot.madeAt)) continue;
      // A process that a benchmark has left behind could still write to the copy.
      inUse ??= pathsInUse();
      if (inUse.some((path) => path.startsWith(slot.folder + sep))) continue;
      const folder = this.#claim(slot.folder);
      if (folder !== null) return { ...slot, folder };
    }
    const folder = this.#newPath();
    fs.mkdirSync(folder, 0o700);
    if (this.isInProject) fs.writeFileSync(join(folder, ".gitignore"), "*\n");
    return { folder, key, madeAt: Date.now(), bytes: 0 };
  }

  /** Frees a copy of this size for later runs. */
  keep({ folder, key, madeAt }: Slot, bytes: number): void {
    try {
      const name = `kept-${key}-${madeAt}-${Date.now()}-${bytes}-${randomName()}`;
      fs.renameSync(folder, join(this.folder, name));
    } catch {
      this.discard(folder);
    }
  }

  discard(folder: string): void {
    try {
      remove(folder);
    } catch {
      // A process still works in it, or another command is removing it too. `evict` tries again when its owner has ended.
    }
  }

  /**
   * Removes the copies of killed commands, expired ones, and the least recently used ones beyond the bounds.
   * @param spared the key of copies that stay
   */
  evict(bytesMax = KEPT_BYTES_MAX, spared?: string): void {
    if (!this.#isOwn()) return;
    for (const name of namesIn(this.folder)) {
      const [, host, pid] = IN_USE.exec(name) ?? [];
      if (host === undefined) continue;
      const folder = join(this.folder, name);
      const isAbandoned =
        host === this.#host ? !isRunning(Number(pid)) : isExpired(statsOf(folder)?.ctimeMs ?? 0);
      if (isAbandoned) this.discard(folder);
    }
    let bytes = 0;
    for (const [index, slot] of this.#kept().entries()) {
      bytes += slot.bytes;
      const isCurrent = !isExpired(slot.madeAt) && slot.key.length === KEY_LENGTH;
      const isWithinBounds = index < KEPT_COUNT_MAX && bytes <= bytesMax;
      if ((isCurrent && isWithinBounds) || slot.key === spared) continue;
      const folder = this.#claim(slot.folder);
      if (folder !== null) this.discard(folder);
    }
    this.#leaveProject();
  }

  #leaveProject(): void {
    try {
      if (this.isInProject) fs.rmdirSync(this.folder);
    } catch {
      // Another command has a copy there.
    }
  }

  /** The free copies, the most recently used first. */
  #kept(): Slot[] {
    const slots = namesIn(this.folder).flatMap((name) => {
      const [, key, madeAt, usedAt, bytes] = KEPT.exec(name) ?? [];
      const folder = join(this.folder, name);
      if (key === undefined || statsOf(folder)?.isDirectory() !== true) return [];
      return { folder, key, madeAt: Number(madeAt), usedAt: Number(usedAt), bytes: Number(bytes) };
    });
    return slots.sort((a, b) => b.usedAt - a.usedAt);
  }

  /** @returns the copy's new path, or null if another command was faster */
  #claim(kept: string): string | null {
    const folder = this.#newPath();
    try {
      fs.renameSync(kept, folder);
      return folder;
    } catch {
      return null;
    }
  }

  #newPath(): string {
    return join(this.folder, `run-${this.#host}-${process.pid}-${randomName()}`);
  }
}

const keyOf = (names: readonly string[]): string => sha256(JSON.stringify(names), KEY_LENGTH);
const randomName = (): string => randomBytes(3).toString("hex");
const isExpired = (sinceMs: number): boolean => Date.now() - sinceMs > AGE_MS_MAX;

/** The temporary folder, unless that is a default one in memory. */
function parentFolder(): string {
  if (process.platform !== "linux" || process.env["TMPDIR"] !== undefined) return tmpdir();
  try {
    fs.accessSync("/var/tmp", fs.constants.W_OK);
    return fs.statfsSync(tmpdir()).type === TMPFS_MAGIC ? "/var/tmp" : tmpdir();
  } catch {
    return tmpdir();
  }
}

/** The working directories of the user's processes, and on Linux their open files. */
function pathsInUse(): string[] {
  // Windows refuses to rename a folder that is in use.
  if (process.platform === "win32") return [];
  const processes = namesIn("/proc").filter((name) => /^\d+$/.test(name));
  if (processes.length === 0) {
    const { stdout } = spawnSync("lsof", ["-w", "-d", "cwd", "-Fn"], { encoding: "utf8" });
    return (stdout as string | null)?.match(/(?<=^n).*/gm) ?? [];
  }
  return processes.flatMap((pid) =>
    ["cwd", ...namesIn(`/proc/${pid}/fd`).map((name) => `fd/${name}`)].flatMap((name) => {
      try {
        return fs.readlinkSync(`/proc/${pid}/${name}`);
      } catch {
        // The process has ended, or is another user's.
        return [];
      }
    }),
  );
}
