/** Runs a Go Maelstrom program (built with GOOS=js) inside a node, connected to the node's simulated stdio and files. */
import { posix } from "node:path";
import type { NodeBundle } from "../../../protocols/program.js";
import { readTime } from "../../nodes/clock.js";
import { STDERR, STDIN, STDOUT } from "../../nodes/descriptors.js";
import { running, type Callback } from "../../nodes/loop.js";
import { requireModule, ownProcess } from "../../nodes/modules.js";
import { ownStdio } from "../../nodes/stdio.js";
import { timers } from "../../nodes/timers.js";
import { shortened } from "../../workloads/replies.js";
import { goNode } from "../go.js";
import { HOST_MODULE } from "../interface.js";

/** Writes one line, including its line break, to a program's stdin. */
export type Stdin = (line: Buffer) => void;

const US_PER_MS = 1000;
/** The fs functions that Go's syscall/fs_js.go calls, besides `read` and `write`. */
const FILE_CALLS =
  "open close fstat stat lstat mkdir readdir unlink rmdir rename truncate ftruncate fsync chmod fchmod";

/** All nodes of a thread share the compiled code. */
const modules = new Map<string, WebAssembly.Module>();
const MODULES_MAX = 4;

function compiledModule({ key, files }: NodeBundle, path: string): WebAssembly.Module {
  if (!modules.has(key)) {
    if (modules.size === MODULES_MAX) modules.clear();
    modules.set(key, new WebAssembly.Module(Buffer.from(files![path]!, "base64")));
  }
  return modules.get(key)!;
}

/**
 * Starts the program. Must be called within one of the node's turns.
 * @param path the path of the WebAssembly module in the bundle's files
 */
export function startGo(bundle: NodeBundle, path: string, isQuiet: boolean): Stdin {
  const loop = running();
  const files = new Files(isQuiet);
  const { argv, pid } = ownProcess() as NodeJS.Process;
  const micros = (ms: number): number => Math.round(ms * US_PER_MS);
  let lastUs = 0;
  /** How often the clock has been read again at `lastUs`. It is capped, so that it adds less than a millisecond. */
  let repeatedReadings = 0;
  const clock = {
    /** Computing takes no simulated time, but programs derive ids from the clock, so each reading adds a microsecond. */
    now() {
      const us = micros(readTime() + loop.world.skewMs(loop.id));
      repeatedReadings = us === lastUs ? Math.min(repeatedReadings + 1, US_PER_MS - 1) : 0;
      lastUs = us;
      return us + repeatedReadings;
    },
    set_timer: (_: number, us: number) =>
      timers.setTimeout(() => exports.timer(0), Math.ceil(us / US_PER_MS)),
  };
  const memory = (at: number, length: number) =>
    Buffer.from(exports.memory.buffer, at >>> 0, length);
  // Direct I/O imports, used by modules that hearsay builds itself; see compile/go-build.ts.
  let isWoken = false;
  const wake = (): void => {
    isWoken = true;
    resume();
  };
  const direct = {
    /** 1 if input is the reason why Go was resumed. */
    woken() {
      const was = isWoken;
      isWoken = false;
      return Number(was);
    },
    /** A read of length 0 requests a `wake` call when input arrives. */
    read: (at: number, length: number) =>
      length === 0 ? files.whenReadable(wake) : files.take(memory(at, length)),
    /** Returns 0 on failure. Go then retries with its normal system call, which reports the error. */
    write: (fd: number, at: number, length: number) => Number(files.put(fd, memory(at, length))),
  };
  const { exports, resume } = goNode(
    compiledModule(bundle, path),
    {
      imports: { [HOST_MODULE]: clock, hearsay_process: direct },
      steadyNow: () => micros(readTime()),
      note: (line) => loop.world.print(`${line}\n`),
      system: {
        args: argv.slice(2),
        // Matches os.homedir() in JavaScript nodes. Go's os.UserHomeDir fails without it.
        env: ["HOME=/"],
        fs: files.calls(),
        process: { pid, ppid: 0, cwd: () => "/", getuid: () => 1000, getgid: () => 1000 },
        path: { resolve: (name: string) => posix.resolve("/", name) },
        exit: (cause, isPanic) => {
          // log.Fatal prints its reason just before exiting.
          const reason = isPanic ? "" : shortened(files.lastLogged.trim());
          const message = reason === "" ? cause : `${cause} after: ${reason}`;
          return Object.assign(new Error(message), { name: "Go" });
        },
      },
    },
    // A program that restarts must not repeat its random numbers.
    { seed: loop.world.random(), node: loop.id },
  );
  exports._initialize!();
  return (line) => files.feed(line);
}

/** The arguments of `fs.read` and `fs.write`. */
type Transfer = [
  file: number,
  bytes: Uint8Array,
  offset: number,
  length: number,
  position: unknown,
  done: Callback,
];

/** The file descriptors of one Go process. Operations on regular files complete synchronously. */
class Files {
  /** The text of the last write to stderr. */
  lastLogged = "";
  /** Whether stderr is left out of the trial's log. */
  readonly #isQuiet: boolean;
  readonly #stdinLines: Buffer[] = [];
  /** The callback that waits for the next line of stdin. */
  #reader: (() => void) | undefined;

  constructor(isQuiet: boolean) {
    this.#isQuiet = isQuiet;
  }

  feed(line: Buffer): void {
    this.#stdinLines.push(line);
    if (this.#reader !== undefined) this.whenReadable(this.#reader);
  }

  /**
   * Calls `reader` asynchronously once a line is available. Each read returns one line, so that its handler starts
   * before the next line is read, as it usually would in a real process.
   */
  whenReadable(reader: () => void): void {
    this.#reader = this.#stdinLines.length === 0 ? reader : undefined;
    if (this.#stdinLines.length > 0) running().onInput(reader);
  }

  /** Copies the next line of stdin, or as much of it as fits, and returns the number of bytes. */
  take(into: Uint8Array): number {
    const line = this.#stdinLines.shift()!;
    const count = line.copy(into);
    if (count < line.length) this.#stdinLines.unshift(line.subarray(count));
    return count;
  }

  /**
   * Writes to stdout, stderr or a regular file.
   * @returns false after an error
   */
  put(fd: number, bytes: Buffer): boolean {
    if (fd > STDERR) {
      const [error] = callFsSync("write", [fd, bytes]);
      return error === null;
    }
    if (fd === STDERR) this.lastLogged = bytes.toString();
    if (fd === STDOUT || !this.#isQuiet) ownStdio().write(fd as 1 | 2, bytes);
    return true;
  }

  /** The functions of node:fs, as Go calls them. */
  calls(): Record<string, unknown> {
    const call =
      (name: string) =>
      (...values: unknown[]): void => {
        const done = values.pop() as Callback;
        done(...callFsSync(name, values));
      };
    return {
      ...Object.fromEntries(FILE_CALLS.split(" ").map((name) => [name, call(name)])),
      constants: {
        O_DIRECTORY: -1,
        ...(requireModule("node:fs") as { constants: object }).constants,
      },
      read: (...values: Transfer) => {
        const [fd, bytes, , , , done] = values;
        if (fd === STDIN) this.whenReadable(() => done(null, this.take(bytes)));
        else call("read")(...values);
      },
      write: (...values: Transfer) => {
        const [fd, bytes, , length, , done] = values;
        if (fd > STDERR) return call("write")(...values);
        this.put(fd, Buffer.from(bytes));
        done(null, length);
      },
    };
  }
}

/** Calls a synchronous function of the node's file system. Go sees only the own properties of a result. */
function callFsSync(name: string, values: unknown[]): [error: object | null, result?: unknown] {
  try {
    const result = (requireModule("node:fs") as Record<string, Callback>)[`${name}Sync`]!(
      ...values,
    );
    const { isDirectory } = Object(result) as { isDirectory?: () => boolean };
    return [
      null,
      isDirectory ? { ...Object(result), isDirectory: isDirectory.bind(result) } : result,
    ];
  } catch (error) {
    // Go panics if the code is not an errno name.
    const { code = "" } = error as { code?: string };
    return [{ code: /^E[A-Z]+$/.test(code) ? code : "ENOSYS" }];
  }
}
