/** Patches memfs where its behaviour differs from Linux. files.test.ts checks each patch against a real file system. */
import { constants } from "node:os";
import { posix } from "node:path";
import { getSystemErrorMap } from "node:util";
import type * as Memfs from "memfs";

/**
 * The internals of a memfs volume. In memfs, a "node" is an inode and a "link" is any directory entry. `getLink` finds
 * the entry at a path, and `getResolvedLink` also follows a symlink there. Both return null if there is no entry.
 */
export type Core = Memfs.Volume["_core"];

/** The access mode in the flags of `open`: O_ACCMODE, O_RDONLY and O_WRONLY. */
const ACCESS = { mask: 3, readOnly: 0, writeOnly: 1 };
const UMASK = 0o022;
/** The permission bits that let the owner read and write. */
const OWNER_READ_WRITE = 0o600;

const segmentsOf = (path: string): string[] => posix.resolve("/", path).split("/").filter(Boolean);

/** Throws an error in Node's format, such as "EEXIST: file already exists, mkdir '/data'". */
function fail(code: keyof typeof constants.errno, syscall: string, path?: string): never {
  const text = [...getSystemErrorMap().values()].find(([name]) => name === code)![1];
  const error = new Error(`${code}: ${text}, ${syscall}${path === undefined ? "" : ` '${path}'`}`);
  throw Object.assign(error, { errno: -constants.errno[code], code, syscall, path });
}

type PatchableCore = { -readonly [Key in keyof Core]: Core[Key] };

/** Replaces methods of one volume, in place. */
export function behaveAsLinux(core: PatchableCore): void {
  patchNewInodes(core);
  patchRecursiveMkdir(core);
  patchOpen(core);
  patchReadAndWrite(core);
  patchRemoval(core);
  patchRename(core);
}

/** A new inode's mode is subject to the umask, and changing its mode or owner does not update its mtime. */
function patchNewInodes(core: PatchableCore): void {
  const createNode = core.createNode.bind(core);
  core.createNode = (mode) => {
    const inode = createNode(mode & ~UMASK);
    for (const name of ["chmod", "chown"] as const) {
      const change = inode[name].bind(inode);
      inode[name] = (modeOrUid: number, gid: number = 0) => {
        const { mtime } = inode;
        change(modeOrUid, gid);
        inode.mtime = mtime;
      };
    }
    return inode;
  };
}

/** A recursive mkdir fails if the path is a file, and returns the first directory that it created. */
function patchRecursiveMkdir(core: PatchableCore): void {
  const { mkdirp } = core;
  core.mkdirp = (path, mode) => {
    const existing = core.getResolvedLink(segmentsOf(path));
    if (existing && !existing.node.isDirectory()) fail("EEXIST", "mkdir", path);
    let topmostMissing = path;
    while (!exists(core, posix.dirname(topmostMissing)))
      topmostMissing = posix.dirname(topmostMissing);
    const hasCreatedAny = mkdirp(path, mode) !== undefined;
    return hasCreatedAny ? topmostMissing : undefined;
  };
}

/**
 * The `open` call that creates a file may read and write it, whatever the new file's mode. For example, a file created
 * with mode 0o444 can be written through that first descriptor. So the restrictive mode is set only after opening.
 */
function patchOpen(core: PatchableCore): void {
  const open = core.open.bind(core);
  core.open = (path, flags, mode, ...rest) => {
    const ownerMayReadAndWrite = (mode & OWNER_READ_WRITE) === OWNER_READ_WRITE;
    if (ownerMayReadAndWrite || exists(core, path)) return open(path, flags, mode, ...rest);
    const fd = open(path, flags, mode | OWNER_READ_WRITE, ...rest);
    core.fds[fd]!.node.chmod(mode & ~UMASK);
    return fd;
  };
}

/** A write-only descriptor cannot be read, and a read-only descriptor cannot be written. */
function patchReadAndWrite(core: PatchableCore): void {
  const { read } = core;
  const write = core.write.bind(core);
  const accessOf = (fd: number): number => core.getFileByFdOrThrow(fd, "fcntl").flags & ACCESS.mask;
  core.read = (fd, ...rest) =>
    accessOf(fd) === ACCESS.writeOnly ? fail("EBADF", "read") : read(fd, ...rest);
  core.write = (fd, ...rest) =>
    accessOf(fd) === ACCESS.readOnly ? fail("EBADF", "write") : write(fd, ...rest);
}

/** `rm` removes a symlink instead of its target, and `unlink` of a directory fails with EISDIR. */
function patchRemoval(core: PatchableCore): void {
  const { rm, unlink } = core;
  core.rm = (...values) => withoutFollowingSymlinks(core, () => rm(...values));
  core.unlink = (path) =>
    core.getLinkOrThrow(path, "unlink").node.isDirectory()
      ? fail("EISDIR", "unlink", path)
      : unlink(path);
}

/** `rename` moves a symlink instead of its target, and checks that the source may replace the destination. */
function patchRename(core: PatchableCore): void {
  const { rename } = core;
  core.rename = (from, to) => {
    const source = core.getLink(segmentsOf(from));
    const destination = core.getLink(segmentsOf(to));
    const isIntoItself = posix.resolve("/", to).startsWith(`${posix.resolve("/", from)}/`);
    if (source?.node.isDirectory() && isIntoItself) fail("EINVAL", "rename", from);
    if (source && destination && source !== destination) {
      if (source.node.isDirectory() !== destination.node.isDirectory())
        fail(destination.node.isDirectory() ? "EISDIR" : "ENOTDIR", "rename", from);
      const childCount = destination.length;
      if (childCount > 0) fail("ENOTEMPTY", "rename", from);
    }
    withoutFollowingSymlinks(core, () => rename(from, to));
    // The file that was replaced loses one hard link.
    if (destination && destination !== source) destination.node.nlink--;
  };
}

/** Runs `work` while memfs's lookup that follows symlinks is replaced by the one that does not. */
function withoutFollowingSymlinks(core: PatchableCore, work: () => void): void {
  core.getResolvedLinkOrThrow = (path, call) => core.getLinkOrThrow(path, call);
  try {
    work();
  } finally {
    // Deleting the override uncovers the original method, which is on the prototype.
    Reflect.deleteProperty(core, "getResolvedLinkOrThrow");
  }
}

function exists(core: PatchableCore, path: string): boolean {
  return core.getResolvedLink(segmentsOf(path)) !== null;
}
