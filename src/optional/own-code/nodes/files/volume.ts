/**
 * A node's file system, which survives restarts. The package memfs provides paths, flags and errors. This module adds
 * the effect of a power failure on ext4: it keeps undo logs of the changes that are not yet durable, and rolls some of
 * them back. It does so by patching memfs internals, so the memfs version is pinned.
 */
import { posix } from "node:path";
import type * as Memfs from "memfs";
import type { NodeBundle } from "../../../../protocols/program.js";
import { STDERR, STDOUT } from "../descriptors.js";
import type { Files } from "../disk.js";
import { running } from "../loop.js";
import { USER } from "../process.js";
import { randomUnit } from "../random.js";
import { ownStdio } from "../stdio.js";
import { behaveAsLinux, type Core } from "./linux.js";

/** A directory entry. It has a name, an inode (the field `node`) and, if it is a folder, children. */
type Link = Core["root"];
/** A file's metadata and content. The content is the first `size` bytes of `buf`. */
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

/** An undo record for a write to a file, or for a truncation. */
interface DataChange {
  readonly atMs: number;
  readonly inode: Inode;
  /** The file offset at which the write starts, or the new size after a truncation. */
  readonly position: number;
  /** 0 for a truncation. */
  readonly writtenBytes: number;
  readonly oldSize: number;
  /** The bytes from `position` on that were overwritten or cut off. */
  readonly oldBytes: Buffer;
  /** Whether an fsync has made the change durable. */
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

/**
 * A bundle is a node's code together with its data files. This caches the path and bytes of each bundle's data files.
 * All volumes share these bytes until they write.
 */
const decodedFiles = new WeakMap<NodeBundle, (readonly [string, Buffer])[]>();

const isStdoutOrStderr = (fd: number): fd is 1 | 2 => fd === STDOUT || fd === STDERR;
const nowMs = (): number => running().world.nowMs();
/** A random integer from 0 to `most`, inclusive. */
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
  /** When the power failed, if the next `restart` still has to apply that failure. */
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
    this.#patchInodeAllocation();
    this.#patchDescriptorAllocation();
    this.#patchDescriptorWrites();
    this.#watchInode(core.root.node);
    this.#watchFolder(core.root);
    this.#createSystemFiles();
  }

  /** Returns the memfs API for these files, for one process. A new bundle's data files are installed first. */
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
    this.#rollBackNames(lostMs);
    this.#rollBackData(lostMs);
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

  /** Of the directory changes that the journal had not committed, a random number of the oldest survive. */
  #rollBackNames(powerLostMs: number): void {
    const uncommitted = this.#nameChanges.filter(({ atMs }) => atMs + COMMIT_MS > powerLostMs);
    const survivorCount = randomUpTo(uncommitted.length);
    for (const change of uncommitted.slice(survivorCount).reverse()) change.undo();
  }

  /** Each file loses some of its changes that were neither synced nor written back, independently of other files. */
  #rollBackData(powerLostMs: number): void {
    const dirty = this.#dataChanges.filter(
      (change) => !change.isSynced && change.atMs + WRITE_BACK_MS > powerLostMs,
    );
    for (const changes of Map.groupBy(dirty, ({ inode }) => inode).values()) rollBackFile(changes);
  }

  #patchInodeAllocation(): void {
    const core = this.#core;
    const createNode = core.createNode.bind(core);
    core.createNode = (mode) => this.#watchInode(createNode(mode));
    // Never reuse inode numbers, because a rollback may restore a deleted file.
    core.deleteNode = () => undefined;
  }

  /** Hands out the lowest free descriptor. memfs would count in a static field, which outlives the trial. */
  #patchDescriptorAllocation(): void {
    const core = this.#core;
    core["newFdNumber"] = () => {
      let fd = FIRST_FD;
      while (fd in core.fds) fd++;
      // memfs adds each closed descriptor to this list. Nothing reads it now, so keep it from growing.
      core.releasedFds.length = 0;
      return fd;
    };
  }

  /** Redirects writes to stdout and stderr, and syncs after each write to a descriptor with O_SYNC or O_DSYNC. */
  #patchDescriptorWrites(): void {
    const core = this.#core;
    const write = core.write.bind(core);
    core.write = (fd, bytes, offset = 0, length = bytes.length - offset, position) => {
      if (isStdoutOrStderr(fd)) {
        ownStdio().write(fd, bytes.subarray(offset, offset + length));
        return length;
      }
      const written = write(fd, bytes, offset, length, position);
      if (this.isSynchronous(fd)) this.sync(fd);
      return written;
    };
  }

  /** Creates /tmp, and a /dev/null that discards what is written to it. */
  #createSystemFiles(): void {
    const core = this.#core;
    for (const folder of ["/tmp", "/dev"]) core.mkdirp(folder, 0o777);
    core.close(core.open("/dev/null", O_CREAT, 0o666));
    core.getLinkOrThrow("/dev/null").node.write = (bytes, _, length = bytes.length) => length;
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
      // An upgrade to a new bundle must not undo what the node wrote to a file that is the same in both versions.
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
    inode.write = (bytes, offset = 0, length = bytes.length, position = 0) => {
      if (length > 0) this.#noteData(inode, position, length);
      return write(bytes, offset, length, position);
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

  /** Logs a write or a truncation. Call this before the change, while the inode still has the old content. */
  #noteData(inode: Inode, position: number, writtenBytes: number): void {
    if (!this.#isRecording) return;
    const wasShared = this.#shared.delete(inode);
    if (wasShared) inode.buf = copyOf(inode.buf);
    const atMs = nowMs();
    const oldSize = inode.getSize();
    const isTruncation = writtenBytes === 0;
    const oldBytesEnd = isTruncation ? oldSize : Math.min(oldSize, position + writtenBytes);
    const oldBytes = copyOf(inode.buf.subarray(position, oldBytesEnd));
    const change = { atMs, inode, position, writtenBytes, oldSize, oldBytes, isSynced: false };
    if (!this.#unsynced.has(inode)) {
      this.#unsynced.set(inode, []);
      this.filesWritten++;
    }
    this.#dataChanges = withRecent(this.#dataChanges, change, WRITE_BACK_MS);
    this.#unsynced.set(inode, withRecent(this.#unsynced.get(inode)!, change, WRITE_BACK_MS));
  }

  /**
   * Patches a folder so that changes to its entries are logged. New subfolders are patched in turn. memfs renames by
   * calling `deleteChild` and then `setChild` with the same link. The log joins those two into one atomic change.
   */
  #watchFolder(folder: Link): void {
    // These are the original methods, which log nothing.
    const add = folder.setChild.bind(folder);
    const remove = folder.deleteChild.bind(folder);
    const putBack = (name: string, link: Link): void => {
      // A rename may have changed the link's name and `steps`, the segments of its path.
      Object.assign(link, { name, steps: [...folder.steps, name] });
      // A deletion may have reduced the inode's count of hard links to 0.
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
      const isUnwatchedFolder = link.node.isDirectory() && !Object.hasOwn(link, "setChild");
      if (isUnwatchedFolder) this.#watchFolder(link);
      const isRename = this.#nameChanges.at(-1)?.removed === link;
      const removalOfOldName = isRename ? this.#nameChanges.pop() : undefined;
      const undo = (): void => {
        remove(link);
        if (replaced !== undefined) putBack(name, replaced);
        removalOfOldName?.undo();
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
 * undone. If the oldest lost change is a write, it is torn: a random part at the start of its bytes survives.
 */
function rollBackFile(changes: readonly DataChange[]): void {
  const survivorCount = randomUpTo(changes.length);
  const oldestLost = changes[survivorCount];
  for (const change of changes.slice(survivorCount).reverse()) {
    const isTorn = change === oldestLost && change.writtenBytes > 0;
    undoDataChange(change, isTorn ? randomUpTo(change.writtenBytes - 1) : 0);
  }
}

/**
 * Undoes a change, except for up to `keptBytesMax` bytes at its start. A write is torn at a sector boundary where it
 * overwrites old content, and at any byte where it extends the file.
 */
function undoDataChange(change: DataChange, keptBytesMax: number): void {
  const { inode, position, oldSize, oldBytes } = change;
  let keptEnd = position + keptBytesMax;
  if (keptEnd < oldSize) {
    const sectorStart = keptEnd - (keptEnd % SECTOR_BYTES);
    keptEnd = Math.max(position, sectorStart);
  }
  const keptBytes = keptEnd - position;
  // Restore the old size, unless the kept bytes extend the file.
  inode.truncate(keptBytes > 0 ? Math.max(oldSize, keptEnd) : oldSize);
  // Restore the old content after the kept bytes. The arguments are (source, source offset, length, file offset).
  inode.write(oldBytes, keptBytes, oldBytes.length - keptBytes, keptEnd);
}
