/**
 * Simulates node:fs on the node's volume, an in-memory file system from the package memfs. There are four layers:
 * 1. `systemCall` performs one operation at once, with a `Sync` function of memfs.
 * 2. `callsOf` describes an fs function as a generator that makes one or more of those calls.
 * 3. `syncFunction` runs that generator to its end. `callbackFunction` waits for a seeded random delay before each
 *    call, so that the calls can interleave with messages, timers and crashes.
 * 4. The promise and stream APIs are built on the callback functions.
 */
import real from "node:fs";
import { posix } from "node:path";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import type { NodeBundle } from "../../../../protocols/program.js";
import { STDERR, STDIN, STDOUT } from "../descriptors.js";
import type { Disk } from "../disk.js";
import { abortError, checkFunction, coded, refusal, refused } from "../errors.js";
import { checkNotExited, perNode, running, type Callback } from "../loop.js";
import { randomUnit } from "../random.js";
import { currentStack } from "../stack.js";
import { ownStdio } from "../stdio.js";
import { Timeout } from "../timers.js";
import { fileClasses, Volume } from "./volume.js";

type Functions = Record<string, Callback>;
/** The system calls behind one fs function. Before each call, it yields that call's minimum duration. */
type SystemCalls = (...values: unknown[]) => Generator<number, unknown>;

interface Options {
  readonly encoding?: string;
  readonly flag?: string | number;
  readonly mode?: number;
  readonly flush?: boolean;
  readonly signal?: AbortSignal;
  readonly fd?: number | { readonly fd: number };
}

/** Minimum durations. A call takes up to three times as long, as on an SSD behind Node's thread pool. */
const CALL_MS = 1;
const SLOW_CALL_MS = 5;
/** The simulated fs functions. Each has a callback form and a `Sync` form. */
const NAMES =
  `access appendFile chmod chown close copyFile cp exists fchmod fchown fdatasync fstat fsync ftruncate futimes glob lchown
  link lstat lutimes mkdir mkdtemp open opendir read readdir readFile readlink readv realpath rename rm rmdir stat statfs
  symlink truncate unlink utimes write writeFile writev`.split(/\s+/);
/** Functions that call back with a byte count and a buffer, mapped to the count's field name under `promisify`. */
const BYTE_COUNT_FIELDS: Readonly<Record<string, string>> = {
  read: "bytesRead",
  readv: "bytesRead",
  write: "bytesWritten",
  writev: "bytesWritten",
};
const DEVICES: Readonly<Record<string, number>> = {
  "/dev/stdin": STDIN,
  "/dev/stdout": STDOUT,
  "/dev/stderr": STDERR,
};
/** The name for the asynchronous `cp` of memfs. The callback form needs it, as `cpSync` does not await `filter`. */
const CP_ASYNC = "cpAsync";
/** The calls that take `SLOW_CALL_MS`. So does any write to a descriptor opened with O_SYNC or O_DSYNC. */
const SLOW_CALLS = new Set(["fsync", "fdatasync", CP_ASYNC]);
/** The size of the buffer that `read` allocates if it is given none. */
const DEFAULT_READ_BYTES = 2 ** 14;
const NO_WATCH = "a node is the only writer of its files";

/** The running node's disk, and its bundle: the node's code, with the data files that the user gave it. */
const attachment = perNode((): { disk?: Disk; bundle?: NodeBundle } => ({}));

/** Connects the running node's `fs` to its disk. Call this as the node starts. The volume is created on first use. */
export function attachDisk(disk: Disk, bundle: NodeBundle): void {
  Object.assign(attachment(), { disk, bundle });
  disk.volume?.restart();
}

const optionsOf = (given: unknown): Options =>
  typeof given === "string" ? { encoding: given } : { ...(given as Options | undefined) };
/** Maps a path such as /dev/stdout to its descriptor. Any other path or descriptor is unchanged. */
const fileOf = (file: unknown): unknown =>
  typeof file === "string" && Object.hasOwn(DEVICES, file) ? DEVICES[file] : file;
/** Converts data to a Buffer, because memfs would stringify any view other than a Uint8Array. */
const bytesOf = (data: string | ArrayBufferView, encoding?: string): Buffer =>
  typeof data === "string"
    ? Buffer.from(data, encoding as BufferEncoding)
    : Buffer.from(data.buffer, data.byteOffset, data.byteLength);

/**
 * The running node's file system. `immediate` holds the undelayed functions of memfs, such as `mkdirSync` as "mkdir".
 */
const ownFs = perNode(() => {
  const { disk, bundle } = attachment();
  const volume = (disk!.volume ??= new Volume(disk!.created)) as Volume;
  const memfs = volume.mount(bundle!);
  const immediate = Object.fromEntries(
    NAMES.map((name) => [name, (Reflect.get(memfs, `${name}Sync`) as Callback).bind(memfs)]),
  );
  immediate["fsync"] = immediate["fdatasync"] = (fd) => volume.sync(fd as number);
  immediate[CP_ASYNC] = promisify(memfs.cp) as Callback;
  // The promise API of memfs calls its callback API. Replacing that with the delayed functions below delays both.
  Object.assign(memfs, WITH_CALLBACKS, { createReadStream, createWriteStream });
  return { volume, immediate, promises: memfs.promises as unknown as Functions };
});

// --- Layer 1: system calls

/**
 * Performs one system call immediately: adapts the arguments, calls memfs, and records any file that is missing.
 * @param values the arguments of the fs function. The first is a path or descriptor; for `open`, the flags follow
 */
function systemCall(name: string, ...values: unknown[]): unknown {
  checkNotExited();
  const file = (values[0] = fileOf(values[0]));
  if (file === STDIN && name.startsWith("read"))
    throw refusal(`${name} on stdin`, "listen to process.stdin");
  if (name === "open") {
    // `fileOf` has turned a path such as /dev/stdout into its descriptor, which is already open.
    if (typeof file === "number") return file;
    values[1] = flagsForMemfs(values[1] ?? "r");
  }
  // The standard descriptors are not in the volume, so there is nothing to close.
  if (name === "close" && (file === STDIN || file === STDOUT || file === STDERR)) return undefined;
  try {
    const result = ownFs().immediate[name]!(...values);
    if (name === "exists" && result === false) noteMissing(file);
    // Copy the result of `readFile`, because small buffers share pooled memory.
    if (name === "readFile" && Buffer.isBuffer(result))
      return Buffer.from(new Uint8Array(result).buffer);
    return result;
  } catch (error) {
    const isOpenForReading = name === "open" && values[1] === "r";
    const isRead = name === "readFile" || name === "readdir" || isOpenForReading;
    if (isRead && (error as { code?: string }).code === "ENOENT") noteMissing(file);
    throw error;
  }
}

/** memfs does not know the `open` flags for appending with O_SYNC ("as", "as+"), so it gets those as a number. */
function flagsForMemfs(flags: unknown): unknown {
  if (!/^(as|sa)\+?$/.test(String(flags))) return flags;
  const { O_APPEND, O_CREAT, O_RDWR, O_SYNC, O_WRONLY } = fileClasses().constants;
  return O_APPEND | O_CREAT | O_SYNC | (String(flags).endsWith("+") ? O_RDWR : O_WRONLY);
}

/** Records a file that the node did not find, for a warning that the user may have forgotten to provide it. */
function noteMissing(file: unknown): void {
  const path = file instanceof URL ? decodeURI(file.pathname) : String(file);
  const { disk, bundle } = attachment();
  const absolute = posix.resolve("/", path);
  if (!disk!.missing.has(absolute))
    disk!.missing.set(absolute, { bundle: bundle!, stack: currentStack() });
}

// --- Layer 2: the system calls of each fs function

/** Writes a file as Node does, with separate open, write and close calls. In between, the file may be empty. */
const writeFileCalls = (defaultFlag: string): SystemCalls =>
  function* (target, data, given) {
    const { flag = defaultFlag, mode, encoding, flush, signal } = optionsOf(given);
    if (typeof data !== "string" && !ArrayBuffer.isView(data)) {
      const kinds = "of type string or an instance of Buffer, TypedArray, or DataView";
      throw coded("ERR_INVALID_ARG_TYPE", `The "data" argument must be ${kinds}`, TypeError);
    }
    const isOpen = typeof fileOf(target) === "number";
    if (!isOpen) yield CALL_MS;
    if (signal?.aborted === true) throw abortError(signal);
    const fd = isOpen ? fileOf(target) : systemCall("open", target, flag, mode);
    try {
      const isDurableWrite = ownFs().volume.isSynchronous(fd);
      yield isDurableWrite ? SLOW_CALL_MS : CALL_MS;
      systemCall("writeFile", fd, bytesOf(data, encoding));
      if (flush === true) yield* callsOf("fsync")(fd);
    } finally {
      if (!isOpen) yield* callsOf("close")(fd);
    }
  };

/** The system calls of an fs function. Only `writeFile` and `appendFile` make several. */
function callsOf(name: string): SystemCalls {
  if (name === "writeFile") return writeFileCalls("w");
  if (name === "appendFile") return writeFileCalls("a");
  return function* (...values) {
    const isDurableWrite = name.startsWith("write") && ownFs().volume.isSynchronous(values[0]);
    yield isDurableWrite || SLOW_CALLS.has(name) ? SLOW_CALL_MS : CALL_MS;
    const { signal } = name === "readFile" ? optionsOf(values[1]) : {};
    if (signal?.aborted === true) throw abortError(signal);
    return systemCall(name, ...values);
  };
}

// --- Layer 3: synchronous and callback functions

/** Builds the synchronous form of an fs function, which runs all of its system calls without delay. */
function syncFunction(name: string): Callback {
  const calls = callsOf(name);
  return (...values) => {
    const run = calls(...values);
    for (;;) {
      const { done, value } = run.next();
      if (done === true) return value;
    }
  };
}

/** Builds the callback form of an fs function. */
function callbackFunction(name: string): Callback {
  const calls = callsOf(name === "cp" ? CP_ASYNC : name);
  return (...values) => {
    // Only `close` may be called without a callback.
    if (name === "close" && values[1] === undefined) values[1] = () => undefined;
    const done = values.pop() as Callback;
    checkFunction(done, "cb");
    if (name === "read") values = readArguments(values);
    const file = fileOf(values[0]);
    // Reading stdin waits for input, and does not involve the disk.
    if (name === "read" && file === STDIN) return readStdin(values, done);
    if (name === "readFile" && file === STDIN) return readAllStdin(optionsOf(values[1]), done);
    const run = calls(...values);
    const performNextCall = (): unknown => {
      let step;
      try {
        step = run.next();
      } catch (error) {
        return done(error);
      }
      if (step.done === true) return passResult(name, values, step.value, done);
      return afterDelay(file, step.value, performNextCall);
    };
    // The first `next` makes no system call. It runs here so that invalid arguments throw synchronously, as in Node.
    const firstCallMinMs = run.next().value as number;
    return afterDelay(file, firstCallMinMs, performNextCall);
  };
}

/** Runs `callback` once the duration of a system call on `file` has passed. */
function afterDelay(file: unknown, minMs: number, callback: Callback): void {
  const loop = running();
  // Output does not go to the disk, so it takes no simulated time. It completes in the event loop's input phase.
  if (file === STDOUT || file === STDERR) return loop.onInput(callback);
  // The duration is random, from `minMs` to three times that, so overlapping calls may end in any order.
  const ms = minMs + Math.floor(randomUnit() * (2 * minMs + 1));
  new Timeout(callback, ms + loop.world.diskDelayMs(loop.id), /* values */ [], /* repeats */ false);
}

/** Passes the result of the fs function `name` to its callback `done`, in the form that Node uses for that function. */
function passResult(name: string, values: unknown[], result: unknown, done: Callback): unknown {
  // Only `cp` returns a promise.
  if (result instanceof Promise) {
    const answer = (error: unknown): void => running().onInput(() => done(error));
    return result.then(() => answer(null), answer);
  }
  if (name === "exists") return done(result);
  // A read or write gets (error, byte count, buffer). The buffer was its second argument.
  if (name in BYTE_COUNT_FIELDS) return done(null, result, values[1]);
  return result === undefined ? done(null) : done(null, result);
}

/** Normalises the overloads of `read` to (fd, buffer, offset, length, position). */
function readArguments([fd, ...rest]: unknown[]): unknown[] {
  // The overloads (fd) and (fd, options) have no buffer argument, so insert one.
  if (!ArrayBuffer.isView(rest[0])) {
    const { buffer = Buffer.alloc(DEFAULT_READ_BYTES) } = (rest[0] ?? {}) as { buffer?: unknown };
    rest.unshift(buffer);
  }
  const isPositional = rest.length > 2;
  if (isPositional) {
    const [buffer, offset, length, position] = rest;
    return [fd, buffer, offset ?? 0, length, position ?? null];
  }
  const [buffer, given] = rest as [Buffer, unknown];
  const options = (given ?? {}) as { offset?: number; length?: number; position?: number };
  const { offset = 0, length = buffer.byteLength - offset, position } = options;
  return [fd, buffer, offset, length, position ?? null];
}

/** `read` on stdin: waits until there is data or the input ends. */
function readStdin(values: unknown[], done: Callback): void {
  const [, target, offset, length] = values as [0, Uint8Array, number, number];
  const { stdin } = ownStdio();
  const attempt = (): void => {
    stdin.off("readable", attempt).off("end", attempt);
    // `stdin.read(n)` returns null if fewer than n bytes are buffered, so ask for no more, but for at least one.
    const availableBytes = stdin.readableLength || 1;
    const bytes = stdin.read(Math.min(length, availableBytes)) as Buffer | null;
    if (bytes === null && !stdin.readableEnded)
      return void stdin.on("readable", attempt).on("end", attempt);
    if (bytes !== null) target.set(bytes, offset);
    done(null, bytes?.length ?? 0, target);
  };
  running().onInput(attempt);
}

/** `readFile` on stdin: collects the data until the input ends. */
function readAllStdin({ encoding }: Options, done: Callback): void {
  const parts: Buffer[] = [];
  const { stdin } = ownStdio();
  stdin.on("data", (bytes: Buffer) => parts.push(bytes));
  stdin.on("end", () => {
    const all = Buffer.concat(parts);
    done(null, encoding ? all.toString(encoding as BufferEncoding) : all);
  });
}

/** The callback form of each fs function, by name. */
const WITH_CALLBACKS: Functions = Object.fromEntries(
  NAMES.map((name) => [name, callbackFunction(name)]),
);

// As in Node, `promisify` has special forms for functions whose callback is not (error, result).
for (const [name, field] of Object.entries(BYTE_COUNT_FIELDS)) {
  const bufferField = name.endsWith("v") ? "buffers" : "buffer";
  const promisified = (...values: unknown[]) =>
    new Promise((resolve, reject) =>
      WITH_CALLBACKS[name]!(...values, (error: Error | null, count: number, bytes: unknown) =>
        error === null ? resolve({ [field]: count, [bufferField]: bytes }) : reject(error),
      ),
    );
  Object.assign(WITH_CALLBACKS[name]!, { [promisify.custom]: promisified });
}
Object.assign(WITH_CALLBACKS["exists"]!, {
  [promisify.custom]: (path: unknown) =>
    new Promise((done) => WITH_CALLBACKS["exists"]!(path, done)),
});

// --- Layer 4: streams and promises

/** Node's file stream on the simulated fs. It is not a class, because graceful-fs calls it with its own `this`. */
function streamOf(name: "ReadStream" | "WriteStream") {
  function Stream(this: unknown, path?: unknown, given?: unknown): unknown {
    const self: unknown = this instanceof Stream ? this : Object.create(Stream.prototype as object);
    const { fd, ...options } = optionsOf(given);
    // The `fd` option is a descriptor or a FileHandle. A handle must be closed through its own `close`.
    const handle =
      typeof fd === "object" && fd !== null ? (fd as real.promises.FileHandle) : undefined;
    const close = (_: number, done: Callback): void =>
      void handle!.close().then(() => done(), done);
    // Node's streams make all their system calls through the `fs` option.
    const fs = handle === undefined ? WITH_CALLBACKS : { ...WITH_CALLBACKS, close };
    Reflect.apply(real[name], self, [path, { fs, ...options, fd: handle?.fd ?? fd }]);
    return self;
  }
  Object.setPrototypeOf(Stream.prototype, real[name].prototype);
  return Object.defineProperty(Stream, "name", { value: name });
}

const ReadStream = streamOf("ReadStream");
const WriteStream = streamOf("WriteStream");
const createReadStream = (path: unknown, options: unknown) => ReadStream(path, options);
const createWriteStream = (path: unknown, options: unknown) => WriteStream(path, options);

/** The promise form of an fs function. It looks up the running node's file system on each call. */
const promiseFunction =
  (name: string): Callback =>
  (...values) =>
    ownFs().promises[name]!(...values);

/** The promise versions of `writeFile` and `appendFile` also accept iterables. */
const withIterableData =
  (name: string): Callback =>
  async (file, data, options) => {
    const isPlainData = typeof data !== "object" || data === null || ArrayBuffer.isView(data);
    const isIterable = !isPlainData && (Symbol.iterator in data || Symbol.asyncIterator in data);
    const iterable = isIterable ? (data as AsyncIterable<string>) : [];
    const parts: Buffer[] = [];
    for await (const part of iterable)
      parts.push(Buffer.from(bytesOf(part, optionsOf(options).encoding)));
    return promiseFunction(name)(file, isIterable ? Buffer.concat(parts) : data, options);
  };

const HANDLE_METHODS =
  "appendFile chmod chown datasync read readFile readv stat sync truncate utimes write writeFile writev";

/** Opens a FileHandle. As in Node, its `close` waits for pending operations. */
async function openHandle(...values: unknown[]): Promise<object> {
  const handle = (await promiseFunction("open")(...values)) as real.promises.FileHandle;
  const pending = new Set<Promise<unknown>>();
  // Wrap each method, so that its operation is in `pending` while it runs.
  for (const name of HANDLE_METHODS.split(" ")) {
    const method = /^(append|write)File$/.test(name)
      ? withIterableData(name).bind(undefined, handle)
      : (Reflect.get(handle, name) as Callback).bind(handle);
    Reflect.set(handle, name, async (...given: unknown[]) => {
      const isClosed = handle.fd === -1;
      if (isClosed) throw coded("EBADF", "file closed");
      const result = method(...given) as Promise<unknown>;
      pending.add(result);
      return result.finally(() => pending.delete(result));
    });
  }
  const closeNow = handle.close.bind(handle);
  const close = async (): Promise<void> => {
    while (pending.size > 0) await Promise.allSettled(pending);
    return closeNow();
  };
  const readLines: typeof handle.readLines = (options) =>
    createInterface({ input: handle.createReadStream(options), crlfDelay: Infinity });
  return Object.assign(handle, { close, readLines });
}

// --- The modules

const FS_PROMISES_MEMBERS = {
  ...Object.fromEntries(
    NAMES.filter((name) => name in real.promises).map((name) => [name, promiseFunction(name)]),
  ),
  writeFile: withIterableData("writeFile"),
  appendFile: withIterableData("appendFile"),
  open: openHandle,
  watch: refused("watch of node:fs/promises", NO_WATCH),
};

const FS_MEMBERS: Functions = {
  ...WITH_CALLBACKS,
  ...Object.fromEntries(NAMES.map((name) => [`${name}Sync`, syncFunction(name)])),
  watch: refused("watch of node:fs", NO_WATCH),
  watchFile: refused("watchFile of node:fs", NO_WATCH),
  ReadStream,
  WriteStream,
  FileReadStream: ReadStream,
  FileWriteStream: WriteStream,
  createReadStream,
  createWriteStream,
};
for (const name of ["realpath", "realpathSync"])
  Object.assign(FS_MEMBERS[name]!, { native: FS_MEMBERS[name] });

// These build the exports of node:fs/promises and node:fs. They are functions because memfs is loaded on demand.
export const fsPromises = (): object => ({
  ...FS_PROMISES_MEMBERS,
  constants: fileClasses().constants,
});
export const fs = (): object => ({ ...FS_MEMBERS, ...fileClasses() });
