/**
 * Simulates node:fs on the node's in-memory volume, using only the synchronous functions of memfs. An asynchronous call
 * first waits for a seeded random delay, so it can interleave with messages, timers and crashes. The promise and stream
 * APIs are built on top of these calls.
 */
import real from "node:fs";
import { posix } from "node:path";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import type { NodeBundle } from "../../../protocols/program.js";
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
type Steps = (...values: unknown[]) => Generator<number, unknown>;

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
const FSYNC_MS = 5;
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
/** The key for the asynchronous `cp` of memfs, which unlike `cpSync` awaits its filter. */
const CP_ASYNC = "cpAsync";
const NO_WATCH = "a node is the only writer of its files";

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
 * The running node's memfs; `plain` holds its synchronous functions by name. The promise API of memfs calls its
 * callback API, so replacing the callback API with the delayed one delays both.
 */
const ownFs = perNode(() => {
  const { disk, bundle } = attachment();
  const volume = (disk!.volume ??= new Volume(disk!.created)) as Volume;
  const memfs = volume.mount(bundle!);
  const plain = Object.fromEntries(
    NAMES.map((name) => [name, (Reflect.get(memfs, `${name}Sync`) as Callback).bind(memfs)]),
  );
  plain["fsync"] = plain["fdatasync"] = (fd) => volume.sync(fd as number);
  plain[CP_ASYNC] = promisify(memfs.cp) as Callback;
  Object.assign(memfs, WITH_CALLBACKS, { createReadStream, createWriteStream });
  return { volume, plain, promises: memfs.promises as unknown as Functions };
});

/** Performs one system call immediately: adapts the arguments, calls memfs, and records any file that is missing. */
function call(name: string, ...values: unknown[]): unknown {
  checkNotExited();
  const file = (values[0] = fileOf(values[0]));
  if (file === STDIN && name.startsWith("read"))
    throw refusal(`${name} on stdin`, "listen to process.stdin");
  // `fileOf` has turned a path such as /dev/stdout into its descriptor, which is already open.
  if (name === "open" && typeof file === "number") return file;
  if (name === "open") values[1] ??= "r";
  if (name === "open" && /^(as|sa)\+?$/.test(String(values[1]))) {
    // memfs does not know the flags for synchronous appending ("as", "as+"), so pass them as a number.
    const { O_APPEND, O_CREAT, O_RDWR, O_SYNC, O_WRONLY } = fileClasses().constants;
    values[1] = O_APPEND | O_CREAT | O_SYNC | (String(values[1]).endsWith("+") ? O_RDWR : O_WRONLY);
  }
  // The standard descriptors are not in the volume, so there is nothing to close.
  if (name === "close" && (file === STDIN || file === STDOUT || file === STDERR)) return undefined;
  try {
    const result = ownFs().plain[name]!(...values);
    if (name === "exists" && result === false) noteMissing(file);
    // Copy the result of `readFile`, because small buffers share pooled memory.
    if (name !== "readFile" || !Buffer.isBuffer(result)) return result;
    return Buffer.from(new Uint8Array(result).buffer);
  } catch (error) {
    const isRead =
      name === "readFile" || name === "readdir" || (name === "open" && values[1] === "r");
    if (isRead && (error as { code?: string }).code === "ENOENT") noteMissing(file);
    throw error;
  }
}

function noteMissing(file: unknown): void {
  const path = file instanceof URL ? decodeURI(file.pathname) : String(file);
  const { disk, bundle } = attachment();
  const absolute = posix.resolve("/", path);
  if (!disk!.missing.has(absolute))
    disk!.missing.set(absolute, { bundle: bundle!, stack: currentStack() });
}

/** Writes a file as Node does, with separate open, write and close calls. A read or crash in between may find it empty. */
const writeFileSteps = (defaultFlag: string): Steps =>
  function* (target, data, given) {
    const { flag = defaultFlag, mode, encoding, flush, signal } = optionsOf(given);
    if (typeof data !== "string" && !ArrayBuffer.isView(data)) {
      const kinds = "of type string or an instance of Buffer, TypedArray, or DataView";
      throw coded("ERR_INVALID_ARG_TYPE", `The "data" argument must be ${kinds}`, TypeError);
    }
    const isOpen = typeof fileOf(target) === "number";
    if (!isOpen) yield CALL_MS;
    if (signal?.aborted === true) throw abortError(signal);
    const fd = isOpen ? fileOf(target) : call("open", target, flag, mode);
    try {
      yield ownFs().volume.isSynchronous(fd) ? FSYNC_MS : CALL_MS;
      call("writeFile", fd, bytesOf(data, encoding));
      if (flush === true) yield* stepsOf("fsync")(fd);
    } finally {
      if (!isOpen) yield* stepsOf("close")(fd);
    }
  };

/** The steps of an fs function. Only `writeFile` and `appendFile` consist of several system calls. */
function stepsOf(name: string): Steps {
  if (name === "writeFile") return writeFileSteps("w");
  if (name === "appendFile") return writeFileSteps("a");
  return function* (...values) {
    const isSynchronousWrite = name.startsWith("write") && ownFs().volume.isSynchronous(values[0]);
    // The slow calls are writes with O_SYNC or O_DSYNC, and the three names that end in "sync": "fsync", "fdatasync"
    // and "cpAsync", the asynchronous `cp`.
    yield isSynchronousWrite || name.endsWith("sync") ? FSYNC_MS : CALL_MS;
    const { signal } = name === "readFile" ? optionsOf(values[1]) : {};
    if (signal?.aborted === true) throw abortError(signal);
    return call(name, ...values);
  };
}

/** Builds the synchronous form of an fs function, which runs all of its system calls without delay. */
function syncFunction(name: string): Callback {
  const steps = stepsOf(name);
  return (...values) => {
    const run = steps(...values);
    for (;;) {
      const { done, value } = run.next();
      if (done === true) return value;
    }
  };
}

/**
 * Builds the callback form of an fs function. `wait` and `advance` take turns: `wait` lets the duration of the next
 * system call pass, and `advance` performs that call. After the last one, `advance` passes the result to the callback.
 */
function callbackFunction(name: string): Callback {
  const steps = stepsOf(name === "cp" ? CP_ASYNC : name);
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
    const run = steps(...values);
    const wait = (leastMs: number): void => {
      const loop = running();
      // Output does not go to the disk, so it takes no simulated time.
      if (file === STDOUT || file === STDERR) return loop.onInput(advance);
      // Calls that overlap end in any order, as in the thread pool.
      const ms = leastMs + Math.floor(randomUnit() * (2 * leastMs + 1));
      new Timeout(advance, ms + loop.world.diskDelayMs(loop.id), [], false);
    };
    const advance = (): unknown => {
      let step;
      try {
        step = run.next();
      } catch (error) {
        return done(error);
      }
      if (step.done !== true) return wait(step.value);
      // The last step has returned the result. Only `cp` returns a promise.
      if (step.value instanceof Promise) {
        const answer = (error: unknown): void => running().onInput(() => done(error));
        return step.value.then(() => answer(null), answer);
      }
      // As in Node, `exists` calls back with only a boolean, and reads and writes with (error, byte count, buffer).
      if (name === "exists") return done(step.value);
      if (name in BYTE_COUNT_FIELDS) return done(null, step.value, values[1]);
      return step.value === undefined ? done(null) : done(null, step.value);
    };
    // Take the first step outside `advance`, so that invalid arguments throw synchronously, as in Node.
    return wait(run.next().value as number);
  };
}

/** Normalises the overloads of `read` to (fd, buffer, offset, length, position). */
function readArguments([fd, ...rest]: unknown[]): unknown[] {
  if (!ArrayBuffer.isView(rest[0])) {
    const { buffer = Buffer.alloc(2 ** 14) } = (rest[0] ?? {}) as { buffer?: unknown };
    rest.unshift(buffer);
  }
  // `rest` is now (buffer, offset, length, position) or (buffer, options).
  const isPositional = rest.length > 2;
  if (isPositional) return [fd, rest[0], rest[1] ?? 0, rest[2], rest[3] ?? null];
  const given = (rest[1] ?? {}) as { offset?: number; length?: number; position?: number };
  const { offset = 0, length = (rest[0] as Buffer).byteLength - offset, position } = given;
  return [fd, rest[0], offset, length, position ?? null];
}

/** `read` on stdin: waits until there is data or the input ends. */
function readStdin(values: unknown[], done: Callback): void {
  const [, target, offset, length] = values as [0, Uint8Array, number, number];
  const { stdin } = ownStdio();
  const attempt = (): void => {
    stdin.off("readable", attempt).off("end", attempt);
    const bytes = stdin.read(Math.min(length, stdin.readableLength || 1)) as Buffer | null;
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

/** Node's file stream on top of the simulated fs. It is not a class, because graceful-fs calls it with its own `this`. */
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

const HANDLE_CALLS =
  "appendFile chmod chown datasync read readFile readv stat sync truncate utimes write writeFile writev";

/** Opens a FileHandle. As in Node, its `close` waits for pending operations. */
async function openHandle(...values: unknown[]): Promise<object> {
  const handle = (await promiseFunction("open")(...values)) as real.promises.FileHandle;
  const pending = new Set<Promise<unknown>>();
  for (const name of HANDLE_CALLS.split(" ")) {
    const method = /^(append|write)File$/.test(name)
      ? withIterableData(name).bind(undefined, handle)
      : (Reflect.get(handle, name) as Callback).bind(handle);
    Reflect.set(handle, name, async (...given: unknown[]) => {
      if (handle.fd === -1) throw coded("EBADF", "file closed");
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

const PROMISES = {
  ...Object.fromEntries(
    NAMES.filter((name) => name in real.promises).map((name) => [name, promiseFunction(name)]),
  ),
  writeFile: withIterableData("writeFile"),
  appendFile: withIterableData("appendFile"),
  open: openHandle,
  watch: refused("watch of node:fs/promises", NO_WATCH),
};

const MEMBERS: Functions = {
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
  Object.assign(MEMBERS[name]!, { native: MEMBERS[name] });

export const fsPromises = (): object => ({ ...PROMISES, constants: fileClasses().constants });
export const fs = (): object => ({ ...MEMBERS, ...fileClasses() });
