/** Runs a Go Maelstrom program (built with GOOS=js) inside a node, connected to its simulated stdio and files. */
import { posix } from "node:path";
import type { NodeBundle } from "../../../../protocols/program.js";
import { US_PER_MS } from "../../../../shared/units.js";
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

/** The fs functions that Go's syscall/fs_js.go calls, besides `read` and `write`. */
const FILE_CALLS =
  "open close fstat stat lstat mkdir readdir unlink rmdir rename truncate ftruncate fsync chmod fchmod";

/** Compiled code by the key of its bundle. All nodes of a thread share it. */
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
 * Starts the program. Must be called while the node's event loop is running.
 * @param path the path of the WebAssembly module in the bundle's files
 * @param isQuiet whether to leave stderr out of the trial's log
 */
export function startGo(bundle: NodeBundle, path: string, isQuiet: boolean): Stdin {
  const loop = running();
  const files = new Files(isQuiet);
  // These imports refer to the instance that is created below. Go calls them only once it exists.
  const clock = clockImports(loop, () => exports.timer(0));
  const io = ioImports(files, {
    bytesAt: (at, length) => Buffer.from(exports.memory.buffer, at >>> 0, length),
    resume: () => resume(),
  });
  const { exports, resume } = goNode(
    compiledModule(bundle, path),
    {
      imports: { [HOST_MODULE]: clock, hearsay_process: io },
      steadyNow: () => toMicroseconds(readTime()),
      note: (line) => loop.world.print(`${line}\n`),
      system: systemOf(files),
    },
    // A program that restarts must not repeat its random numbers.
    { seed: loop.world.random(), node: loop.id },
  );
  exports._initialize!();
  return (line) => files.feedStdin(line);
}

const toMicroseconds = (ms: number): number => Math.round(ms * US_PER_MS);

/** The imports behind Go's wall clock and timers, in microseconds. `loop` is the node's event loop. */
function clockImports(loop: ReturnType<typeof running>, onTimer: () => void) {
  let lastUs = 0;
  /** How often the clock has been read again at `lastUs`. It is capped, so that it adds less than a millisecond. */
  let repeatedReadings = 0;
  return {
    /** Computing takes no simulated time, but programs derive ids from the clock, so each reading adds 1 µs. */
    now() {
      const us = toMicroseconds(readTime() + loop.world.skewMs(loop.id));
      repeatedReadings = us === lastUs ? Math.min(repeatedReadings + 1, US_PER_MS - 1) : 0;
      lastUs = us;
      return us + repeatedReadings;
    },
    set_timer: (_id: number, us: number) => timers.setTimeout(onTimer, Math.ceil(us / US_PER_MS)),
  };
}

interface GoInstance {
  /** A view of the instance's memory, from the address `at`. */
  readonly bytesAt: (at: number, length: number) => Buffer;
  /** Runs Go's scheduler, which returns to JavaScript whenever all goroutines are blocked. */
  readonly resume: () => void;
}

/**
 * The imports through which modules that hearsay builds itself (see compile/go-build.ts) read stdin and write. They
 * are cheaper than Go's normal route, which goes through the JavaScript object of `Files.fsForGo`.
 */
function ioImports(files: Files, { bytesAt, resume }: GoInstance) {
  let isResumedForInput = false;
  const resumeForInput = (): void => {
    isResumedForInput = true;
    resume();
  };
  return {
    /** Returns 1, once, if input is the reason why Go was resumed. */
    woken() {
      const answer = Number(isResumedForInput);
      isResumedForInput = false;
      return answer;
    },
    /** Reads stdin. With a length of 0, Go instead asks to be resumed when there is input. */
    read(at: number, length: number) {
      if (length === 0) return files.whenReadable(resumeForInput);
      return files.readStdin(bytesAt(at, length));
    },
    /** Returns 0 on failure. Go then retries with its normal system call, which reports the error. */
    write: (fd: number, at: number, length: number) => Number(files.write(fd, bytesAt(at, length))),
  };
}

/** The operating system as Go sees it: arguments, environment, and stand-ins for Node's `fs`, `process` and `path`. */
function systemOf(files: Files) {
  const { argv, pid } = ownProcess() as NodeJS.Process;
  return {
    // As in Node, `argv` starts with the executable and the script.
    args: argv.slice(2),
    // Matches os.homedir() in JavaScript nodes. Go's os.UserHomeDir fails without it.
    env: ["HOME=/"],
    fs: files.fsForGo(),
    process: { pid, ppid: 0, cwd: () => "/", getuid: () => 1000, getgid: () => 1000 },
    path: { resolve: (name: string) => posix.resolve("/", name) },
    /** Creates the error that ends the process. */
    exit: (cause: string, isPanic: boolean): Error => {
      // log.Fatal prints its reason just before exiting.
      const reason = isPanic ? "" : shortened(files.lastLogged.trim());
      const message = reason === "" ? cause : `${cause} after: ${reason}`;
      return Object.assign(new Error(message), { name: "Go" });
    },
  };
}

/** The arguments of `fs.read` and `fs.write`. */
type Transfer = [
  fd: number,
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

  feedStdin(line: Buffer): void {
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
  readStdin(into: Uint8Array): number {
    const line = this.#stdinLines.shift()!;
    const count = line.copy(into);
    if (count < line.length) this.#stdinLines.unshift(line.subarray(count));
    return count;
  }

  /**
   * Writes to stdout, stderr or a regular file.
   * @returns false after an error
   */
  write(fd: number, bytes: Buffer): boolean {
    if (fd > STDERR) {
      const [error] = callFsSync("write", [fd, bytes]);
      return error === null;
    }
    if (fd === STDERR) this.lastLogged = bytes.toString();
    if (fd === STDOUT || !this.#isQuiet) ownStdio().write(fd as 1 | 2, bytes);
    return true;
  }

  /** A stand-in for node:fs. Go calls its functions in Node's style, with a callback as the last argument. */
  fsForGo(): Record<string, unknown> {
    const withCallback =
      (name: string) =>
      (...values: unknown[]): void => {
        const done = values.pop() as Callback;
        done(...callFsSync(name, values));
      };
    return {
      ...Object.fromEntries(FILE_CALLS.split(" ").map((name) => [name, withCallback(name)])),
      constants: {
        // Go takes -1 to mean that a flag is not supported.
        O_DIRECTORY: -1,
        ...(requireModule("node:fs") as { constants: object }).constants,
      },
      read: (...values: Transfer) => {
        const [fd, bytes, /* offset */, /* length */, /* position */, done] = values;
        if (fd === STDIN) this.whenReadable(() => done(null, this.readStdin(bytes)));
        else withCallback("read")(...values);
      },
      write: (...values: Transfer) => {
        const [fd, bytes, /* offset */, length, /* position */, done] = values;
        if (fd > STDERR) return withCallback("write")(...values);
        this.write(fd, Buffer.from(bytes));
        done(null, length);
      },
    };
  }
}

/** Calls a function of the node's file system, such as `statSync` for "stat". Returns the arguments for a callback. */
function callFsSync(name: string, values: unknown[]): [error: object | null, result?: unknown] {
  try {
    const result = (requireModule("node:fs") as Record<string, Callback>)[`${name}Sync`]!(
      ...values,
    );
    const { isDirectory } = Object(result) as { isDirectory?: () => boolean };
    if (!isDirectory) return [null, result];
    // The result is a Stats object. Go sees only own properties, so the method that it needs must become one.
    return [null, { ...Object(result), isDirectory: isDirectory.bind(result) }];
  } catch (error) {
    // Go panics if the code is not an errno name.
    const { code = "" } = error as { code?: string };
    return [{ code: /^E[A-Z]+$/.test(code) ? code : "ENOSYS" }];
  }
}
