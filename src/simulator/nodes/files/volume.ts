/**
 * A node's file system, which survives restarts. memfs provides paths, flags and errors. This module adds an ext4-like
 * page cache and journal: it keeps an undo log of changes that are not yet durable, and rolls some back after a power
 * failure. It relies on memfs internals (inodes and links), so the memfs version is pinned.
 */
import { posix } from "node:path";
import type * as Memfs from "memfs";
import type { NodeBundle } from "../../../protocols/program.js";
import { STDERR, STDOUT } from "../descriptors.js";
import type { Files } from "../disk.js";
import { running } from "../loop.js";
import { USER } from "../process.js";
import { randomUnit } from "../random.js";
import { ownStdio } from "../stdio.js";
import { behaveAsLinux, type Core } from "./linux.js";

type Link = Core["root"];
type Inode = Link["node"];

/** Linux writes dirty pages back after this time, vm.dirty_expire_centisecs. */
const WRITE_BACK_MS = 30_000;
/** ext4 commits its journal this often, and with each fsync. */
const COMMIT_MS = 5000;
/** Sector writes are atomic. */
const SECTOR_BYTES = 512;
/** Node itself uses the lower descriptors. */
const FIRST_FD = 17;
/** Linux's flag values, which memfs uses on every platform. O_SYNC includes O_DSYNC. */
const O_CREAT = 0o100;
const O_DSYNC = 0o10000;

/** An undo record for a write or a truncation at the file offset `at`. */
interface DataChange {
  readonly atMs: number;
  readonly inode: Inode;
  readonly at: number;
  /** The number of bytes written; 0 for a truncation. */
  readonly length: number;
  readonly oldSize: number;
  /** The bytes from `at` on that were overwritten or cut off. */
  readonly oldBytes: Buffer;
  isSynced: boolean;
}

/** An undo record for adding, removing or renaming a directory entry. */
interface NameChange {
  readonly atMs: number;
  /** Set only for a removal, which may turn out to be the first half of a rename. */
  readonly removed?: Link;
  undo(): void;
}

let memfs: Omit<typeof Memfs, "default"> | undefined;

/** Loads memfs on demand. This must happen before a trial, because memfs captures the globals that it finds. */
export async function loadMemfs(): Promise<void> {
  memfs ??= (await import("memfs")).default;
}

/** The members of node:fs that belong to no volume. The constants are those of Linux, on every machine. */
export function fileClasses() {
  const { constants, Stats, Dirent, Dir } = memfs!.fs;
  return { constants, Stats, Dirent, Dir };
}

/** The data files of each bundle. All volumes share these bytes until they write. */
const decodedFiles = new WeakMap<NodeBundle, (readonly [string, Buffer])[]>();

const isStdoutOrStderr = (fd: number): fd is 1 | 2 => fd === STDOUT || fd === STDERR;
const nowMs = (): number => running().world.nowMs();
const randomUpTo = (most: number): number => Math.floor(randomUnit() * (most + 1));

export class Volume implements Files {
  /** The number of files whose content the node has changed. */
  filesWritten = 0;
  readonly #core: Core;
  readonly #created: Set<string>;
  /** The undo logs for file content and directory entries, oldest first. */
  #dataChanges: DataChange[] = [];
  #nameChanges: NameChange[] = [];
  /** For each file that was ever written, its entries of `#dataChanges` since its last fsync. */
  readonly #unsynced = new WeakMap<Inode, DataChange[]>();
  /** Files that still share their bytes with the bundle. They are copied on the first write. */
  readonly #shared = new WeakSet<Inode>();
  /** Whether changes go into the undo logs. False during an installation or a rollback, and until the next `mount`. */
  #isRecording = false;
  #powerLostMs: number | undefined;
  /** The bundle whose data files were last added to the volume. */
  #installed: NodeBundle | undefined;

  /** @param created collects the path of each file and folder that the node creates */
  constructor(created: Set<string>) {
    this.#created = created;
    const core = (this.#core = new memfs!.Volume()._core);
    const process = { cwd: () => "/", platform: "linux", env: {}, emitWarning: () => undefined };
    Object.assign(core, { process: { ...process, getuid: () => USER, getgid: () => USER } });
    behaveAsLinux(core);
    const createNode = core.createNode.bind(core);
    const write = core.write.bind(core);
    core.createNode = (mode) => this.#watchInode(createNode(mode));
    // Never reuse inode numbers, because a rollback may restore a deleted file.
    core.deleteNode = () => undefined;
    // memfs counts descriptors in a static field, which would outlive the trial.
    core["newFdNumber"] = () => {
      let fd = FIRST_FD;
      while (fd in core.fds) fd++;
      // memfs adds each closed descriptor to this list. Nothing reads it now, so keep it from growing.
      core.releasedFds.length = 0;
      return fd;
    };
    core.write = (fd, bytes, offset = 0, length = bytes.length - offset, position) => {
      if (isStdoutOrStderr(fd)) {
        ownStdio().write(fd, bytes.subarray(offset, offset + length));
        return length;
      }
      const written = write(fd, bytes, offset, length, position);
      if (this.isSynchronous(fd)) this.sync(fd);
      return written;
    };
    this.#watchInode(core.root.node);
    this.#watchFolder(core.root);
    for (const folder of ["/tmp", "/dev"]) core.mkdirp(folder, 0o777);
    core.close(core.open("/dev/null", O_CREAT, 0o666));
    core.getLinkOrThrow("/dev/null").node.write = (bytes, _, length = bytes.length) => length;
  }

  /** Returns the memfs API for these files, for one process. */
  mount(bundle: NodeBundle): Memfs.Volume {
    if (bundle.key !== this.#installed?.key) this.#install(bundle);
    this.#isRecording = true;
    return new memfs!.Volume(this.#core);
  }

  /** The next `restart` undoes changes that were not durable at this time. */
  losePower(atMs: number): void {
    this.#powerLostMs ??= atMs;
  }

  /** Closes all descriptors and applies any pending power failure. Call this whenever the node starts. */
  restart(): void {
    Object.assign(this.#core, { fds: {}, openFiles: 0 });
    const lostMs = this.#powerLostMs;
    if (lostMs === undefined) return;
    this.#powerLostMs = undefined;
    this.#isRecording = false;
    // A random prefix of the uncommitted directory changes survives. Undo the others, newest first.
    const uncommitted = this.#nameChanges.filter(({ atMs }) => atMs + COMMIT_MS > lostMs);
    const survivorCount = randomUpTo(uncommitted.length);
    for (const change of uncommitted.slice(survivorCount).reverse()) change.undo();
    const dirty = this.#dataChanges.filter(
      (each) => !each.isSynced && each.atMs + WRITE_BACK_MS > lostMs,
    );
    for (const changes of Map.groupBy(dirty, ({ inode }) => inode).values()) tear(changes);
    this.#nameChanges = [];
    this.#dataChanges = [];
  }

  /** fsync: makes this file's content and all directory changes durable. */
  sync(fd: number): void {
    if (isStdoutOrStderr(fd)) return;
    const { node } = this.#core.getFileByFdOrThrow(fd, "fsync");
    for (const change of this.#unsynced.get(node)?.splice(0) ?? []) change.isSynced = true;
    this.#nameChanges = [];
  }

  /** True for a descriptor whose writes are durable when they return. */
  isSynchronous(fd: unknown): boolean {
    return typeof fd === "number" && ((this.#core.fds[fd]?.flags ?? 0) & O_DSYNC) !== 0;
  }

  /** Adds the bundle's data files to the volume. */
  #install(bundle: NodeBundle): void {
    const files = Object.entries(bundle.files ?? {});
    if (!decodedFiles.has(bundle))
      decodedFiles.set(
        bundle,
        files.map(([path, text]) => [path, copyOf(Buffer.from(text, "base64"))]),
      );
    const previous = this.#installed?.files;
    this.#installed = bundle;
    this.#isRecording = false;
    for (const [path, bytes] of decodedFiles.get(bundle)!) {
      // An upgrade must not undo what the node wrote to a file that is the same in both versions.
      if (previous?.[path] === bundle.files![path]) continue;
      const isFolder = path.endsWith("/");
      this.#core.mkdirp(isFolder ? path : posix.dirname(path), 0o777);
      if (isFolder) continue;
      const fd = this.#core.open(path, O_CREAT, 0o666);
      const file = this.#core.fds[fd]!;
      Object.assign(file.node, { buf: bytes, size: bytes.length, capacity: bytes.length });
      this.#shared.add(file.node);
      this.#core.close(fd);
    }
  }

  /** Patches an inode so that its writes and truncations are logged. */
  #watchInode(inode: Inode): Inode {
    const write = inode.write.bind(inode);
    const truncate = inode.truncate.bind(inode);
    // Nothing reads memfs's inode table, and it would keep replaced files in memory.
    delete this.#core.inodes[inode.ino];
    inode.write = (bytes, offset = 0, length = bytes.length, at = 0) => {
      if (length > 0) this.#noteData(inode, at, length);
      return write(bytes, offset, length, at);
    };
    inode.truncate = (size = 0) => {
      if (size !== inode.getSize()) this.#noteData(inode, size, 0);
      truncate(size);
    };
    // Check only the owner bits, because memfs would use the real process's uid.
    inode.canRead = () => (inode.perm & 0o400) !== 0;
    inode.canWrite = () => (inode.perm & 0o200) !== 0;
    inode.canExecute = () => (inode.perm & 0o100) !== 0;
    return inode;
  }

  /** Logs a write of `length` bytes at offset `at`, or a truncation to `at` if `length` is 0, before it happens. */
  #noteData(inode: Inode, at: number, length: number): void {
    if (!this.#isRecording) return;
    if (this.#shared.delete(inode)) inode.buf = copyOf(inode.buf);
    const atMs = nowMs();
    const oldSize = inode.getSize();
    const end = length === 0 ? oldSize : Math.min(oldSize, at + length);
    const oldBytes = copyOf(inode.buf.subarray(at, end));
    const change = { atMs, inode, at, length, oldSize, oldBytes, isSynced: false };
    if (!this.#unsynced.has(inode)) {
      this.#unsynced.set(inode, []);
      this.filesWritten++;
    }
    this.#dataChanges = withRecent(this.#dataChanges, change, WRITE_BACK_MS);
    this.#unsynced.set(inode, withRecent(this.#unsynced.get(inode)!, change, WRITE_BACK_MS));
  }

  /** Patches a folder so that changes to its entries are logged. New subfolders are patched in turn. */
  #watchFolder(folder: Link): void {
    const add = folder.setChild.bind(folder);
    const remove = folder.deleteChild.bind(folder);
    const putBack = (name: string, link: Link): void => {
      Object.assign(link, { name, steps: [...folder.steps, name] });
      link.node.nlink ||= 1;
      add(name, link);
    };
    folder.deleteChild = (removed) => {
      const name = removed.getName();
      remove(removed);
      this.#noteName({ atMs: nowMs(), removed, undo: () => putBack(name, removed) });
    };
    folder.setChild = (name, given) => {
      const link = given!;
      const replaced = folder.children.get(name);
      if (replaced !== undefined) remove(replaced);
      if (link.node.isDirectory() && !Object.hasOwn(link, "setChild")) this.#watchFolder(link);
      // Merge the two halves of a rename into one atomic change.
      const renameRemoval =
        this.#nameChanges.at(-1)?.removed === link ? this.#nameChanges.pop() : undefined;
      const undo = (): void => {
        remove(link);
        if (replaced !== undefined) putBack(name, replaced);
        renameRemoval?.undo();
      };
      this.#noteName({ atMs: nowMs(), undo });
      if (this.#isRecording) this.#created.add(link.getPath());
      return add(name, link);
    };
  }

  #noteName(change: NameChange): void {
    if (this.#isRecording) this.#nameChanges = withRecent(this.#nameChanges, change, COMMIT_MS);
  }
}

const copyOf = (bytes: Uint8Array): Buffer => Buffer.from(new Uint8Array(bytes).buffer);

/** Appends a change, and occasionally drops the changes that are old enough to be durable. */
function withRecent<T extends { atMs: number }>(
  changes: T[],
  change: T,
  durableAfterMs: number,
): T[] {
  changes.push(change);
  // Waiting until the oldest change has twice that age avoids a filter on every append.
  if (changes[0]!.atMs + 2 * durableAfterMs > change.atMs) return changes;
  return changes.filter(({ atMs }) => atMs + durableAfterMs > change.atMs);
}

/**
 * Simulates a power failure for one file. Its oldest changes survive, a random number of them, and the others are
 * undone. The first write that is lost may be torn: the start of its bytes survives.
 */
function tear(changes: readonly DataChange[]): void {
  const lostNewestFirst = changes.slice(randomUpTo(changes.length)).reverse();
  for (const change of lostNewestFirst) {
    const { inode, at, length, oldSize, oldBytes } = change;
    // The oldest lost write may keep its bytes up to `end`. Within the old content, only whole sectors are kept.
    const isTorn = change === lostNewestFirst.at(-1) && length > 0;
    let end = isTorn ? at + randomUpTo(length - 1) : at;
    if (end < oldSize) end = Math.max(at, end - (end % SECTOR_BYTES));
    const keptBytes = end - at;
    // Restore the old size, unless the kept bytes extend the file, and then the old content after them.
    inode.truncate(keptBytes > 0 ? Math.max(oldSize, end) : oldSize);
    inode.write(oldBytes, keptBytes, oldBytes.length - keptBytes, end);
  }
}
