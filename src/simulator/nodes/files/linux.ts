/** Patches memfs where its behaviour differs from Linux. files.test.ts checks each patch against a real file system. */
import { constants } from "node:os";
import { posix } from "node:path";
import { getSystemErrorMap } from "node:util";
import type * as Memfs from "memfs";

/** The internals of a memfs volume. In memfs, a "node" is an inode and a "link" is a directory entry. */
export type Core = Memfs.Volume["_core"];

/** The access mode in the flags of `open`: O_ACCMODE, O_RDONLY and O_WRONLY. */
const ACCESS = { mask: 3, readOnly: 0, writeOnly: 1 };
const UMASK = 0o022;
/** The permission bits that let the owner read and write. */
const OWNER_READ_WRITE = 0o600;

const segmentsOf = (path: string): string[] => posix.resolve("/", path).split("/").filter(Boolean);

function fail(code: keyof typeof constants.errno, syscall: string, path?: string): never {
  const text = [...getSystemErrorMap().values()].find(([name]) => name === code)![1];
  const error = new Error(`${code}: ${text}, ${syscall}${path === undefined ? "" : ` '${path}'`}`);
  throw Object.assign(error, { errno: -constants.errno[code], code, syscall, path });
}

type PatchableCore = { -readonly [Key in keyof Core]: Core[Key] };

/** Runs `work` without following symbolic links, which memfs would otherwise do. */
function onLinkItself(core: PatchableCore, work: () => void): void {
  core.getResolvedLinkOrThrow = (path, call) => core.getLinkOrThrow(path, call);
  try {
    work();
  } finally {
    Reflect.deleteProperty(core, "getResolvedLinkOrThrow");
  }
}

export function behaveAsLinux(core: PatchableCore): void {
  const { mkdirp, read, rename, rm, unlink } = core;
  const write = core.write.bind(core);
  const createNode = core.createNode.bind(core);
  const accessOf = (fd: number): number => core.getFileByFdOrThrow(fd, "fcntl").flags & ACCESS.mask;
  core.createNode = (mode) => {
    const inode = createNode(mode & ~UMASK);
    // Changing the mode or owner must not update mtime.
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
  // A recursive mkdir must return the first folder that it created.
  core.mkdirp = (path, mode) => {
    if (core.getResolvedLink(segmentsOf(path))?.node.isDirectory() === false)
      fail("EEXIST", "mkdir", path);
    let topmostMissing = path;
    while (core.getResolvedLink(segmentsOf(posix.dirname(topmostMissing))) === null)
      topmostMissing = posix.dirname(topmostMissing);
    const hasCreatedAny = mkdirp(path, mode) !== undefined;
    return hasCreatedAny ? topmostMissing : undefined;
  };
  // The mode of a new file applies only to later calls of `open`.
  const open = core.open.bind(core);
  core.open = (path, flags, mode, ...rest) => {
    const isRestricted = (mode & OWNER_READ_WRITE) !== OWNER_READ_WRITE;
    if (!isRestricted || core.getResolvedLink(segmentsOf(path)) !== null)
      return open(path, flags, mode, ...rest);
    const fd = open(path, flags, mode | OWNER_READ_WRITE, ...rest);
    core.fds[fd]!.node.chmod(mode & ~UMASK);
    return fd;
  };
  core.read = (fd, ...rest) =>
    accessOf(fd) === ACCESS.writeOnly ? fail("EBADF", "read") : read(fd, ...rest);
  core.write = (fd, ...rest) =>
    accessOf(fd) === ACCESS.readOnly ? fail("EBADF", "write") : write(fd, ...rest);
  core.rm = (...values) => onLinkItself(core, () => rm(...values));
  core.unlink = (path) =>
    core.getLinkOrThrow(path, "unlink").node.isDirectory()
      ? fail("EISDIR", "unlink", path)
      : unlink(path);
  core.rename = (from, to) => {
    const [source, target] = [from, to].map((path) => core.getLink(segmentsOf(path)));
    const isIntoItself = posix.resolve("/", to).startsWith(`${posix.resolve("/", from)}/`);
    if (source?.node.isDirectory() && isIntoItself) fail("EINVAL", "rename", from);
    if (source && target && source !== target) {
      if (source.node.isDirectory() !== target.node.isDirectory())
        fail(target.node.isDirectory() ? "EISDIR" : "ENOTDIR", "rename", from);
      // A link's `length` is its number of children.
      if (target.length > 0) fail("ENOTEMPTY", "rename", from);
    }
    onLinkItself(core, () => rename(from, to));
    // The file that was replaced loses one hard link.
    if (target && target !== source) target.node.nlink--;
  };
}
