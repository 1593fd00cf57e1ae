/**
 * Runs nodes written in Go and built with GOOS=js. The simulation implements the imports of Go's runtime, and so
 * controls `time`, `math/rand` and goroutines. This file takes the place of wasm_exec.js, the glue code that ships with
 * Go. Each node gets a small global object of its own, and can reach no other JavaScript objects.
 */
import { threefry } from "../../../kernels/random.js";
import { US_PER_MS } from "../../../shared/units.js";
import { NodeFault } from "./fault.js";
import { GoMemory } from "./go-memory.js";
import { GO_MODULES, HOST_MODULE, type NodeExports } from "./interface.js";

/** The id of the random stream of Go's runtime. The two ids before it belong to calls.ts and mix.ts. */
const GO_STREAM = 0x80000002;
/** The linker leaves these addresses free for arguments. */
const ARGUMENTS_AT = 4096;
const US_PER_S = 1e6;
const NS_PER_US = 1000;
/** Clock offsets, because Go's clocks must not start at 0. */
const UPTIME_US = US_PER_S;
const EPOCH_S = 1_700_000_000;
const PANIC_START = /^(panic|fatal error): /;
/** A line of a Go stack trace that names a function outside the runtime, such as "main.(*Node).run(0x1)". */
const PROGRAM_FRAME = /^((?!panic\(|runtime\.|created by)[\w./*()]+\.[\w*().]+)\(.*\)$/;

interface GoExports {
  readonly mem: WebAssembly.Memory;
  run(argc: number, argvAt: number): void;
  /** Runs the goroutines until all of them wait. */
  resume(): void;
  getsp(): number;
}

type Call = (...values: unknown[]) => unknown;
/** The functions that the Go program registers, by setting them as properties of the global `HOST_MODULE` object. */
type Handlers = Partial<Record<"buffer" | "start" | "message" | "inform", Call>>;

/** Where Go's stack holds the arguments and the result of a call to a JavaScript function. */
interface CallLayout {
  /** The address of the slice of arguments. */
  readonly argsAt: number;
  /** The distance of the result from the stack pointer. */
  readonly resultOffset: number;
}

/** A JavaScript constructor that Go may call. Go can construct nothing else. */
class Constructor {
  readonly make: (size: number) => unknown;
  constructor(make: (size: number) => unknown) {
    this.make = make;
  }
}

/** An error that Go interprets as "not implemented". */
const notImplemented = (name: string): object => ({
  code: "ENOSYS",
  message: `a node has no ${name}`,
});

/** What a node written in Go needs of its host. */
interface Host {
  readonly imports: WebAssembly.Imports;
  /** Adds a line to the log. */
  note(text: string): void;
  /** The monotonic clock in microseconds. Default: `now` of the imports, which is the wall clock. */
  readonly steadyNow?: () => number;
  /** Present if the program runs as a simulated process, with a command line and system calls. */
  readonly system?: System;
}

/** The arguments of a process, and the globals through which Go makes its system calls. */
interface System {
  readonly args: readonly string[];
  /** Each is NAME=VALUE. */
  readonly env: readonly string[];
  readonly fs: Record<string, unknown>;
  readonly process: object;
  readonly path: object;
  /** The error that ends the process. */
  exit(cause: string, isPanic: boolean): Error;
}

/** Instantiates a Go module, and gives it the same exports as any other node. */
export function goNode(
  module: WebAssembly.Module,
  host: Host,
  { seed, node }: { readonly seed: number; readonly node: number },
): { readonly exports: NodeExports; readonly resume: () => void } {
  const runtime = new GoRuntime(host, seed, node);
  const runtimeImports: Record<string, Call> = {};
  for (const { module: from, name } of WebAssembly.Module.imports(module)) {
    if (!GO_MODULES.includes(from)) continue;
    const call = runtime.imports[name];
    runtimeImports[name] = (sp) => {
      if (call === undefined)
        throw new NodeFault(`this version of Go needs ${name}, which hearsay does not provide`);
      call((sp as number) >>> 0);
    };
  }
  const { exports } = new WebAssembly.Instance(module, {
    ...host.imports,
    go: runtimeImports,
    gojs: runtimeImports,
  });
  const go = exports as unknown as GoExports;
  return { exports: runtime.open(go), resume: () => go.resume() };
}

class GoRuntime {
  /** The functions that the simulator offers to every WebAssembly node, such as `now` and `set_timer`, by name. */
  readonly #hostCalls: Readonly<Record<string, Call>>;
  readonly #now: () => number;
  readonly #note: (text: string) => void;
  readonly #seed: number;
  readonly #node: number;
  /** Random words that Go itself has used. */
  #randomCount = 0;
  readonly #handlers: Handlers = {};
  #exports!: GoExports;
  readonly #memory: GoMemory;
  /** The counterpart of the `Go` object of wasm_exec.js, through which Go receives calls from JavaScript. */
  readonly #goObject: Record<string, unknown>;
  /** Go's `fs` object. Without a `System`, it can only print. */
  readonly #fs: Record<string, unknown>;
  readonly #system: System | undefined;
  /** Printed text that has no line break yet. */
  #partialLine = "";
  /** The first line of a panic and the function that panicked, as in "panic: oops in main.run". Empty until then. */
  #panic = "";
  /** The due time of each pending Go timeout, by id. */
  readonly #timeouts = new Map<number, number>();
  #lastTimeoutId = 0;
  /** When the next alarm (a timer requested from the host) fires. Infinity if none is set. */
  #alarmUs = Infinity;

  constructor(host: Host, seed: number, node: number) {
    this.#hostCalls = host.imports[HOST_MODULE] as Readonly<Record<string, Call>>;
    this.#now = host.steadyNow ?? (() => this.#hostCalls["now"]!() as number);
    this.#note = (text) => {
      host.note(text);
    };
    this.#seed = seed;
    this.#node = node;
    this.#goObject = {
      _pendingEvent: null,
      _makeFuncWrapper: (id: unknown) => this.#wrapGoFunction(id),
    };
    const openFlags = [
      "O_WRONLY",
      "O_RDWR",
      "O_CREAT",
      "O_TRUNC",
      "O_APPEND",
      "O_EXCL",
      "O_DIRECTORY",
    ];
    this.#system = host.system;
    this.#fs = this.#system?.fs ?? {
      // Go reads these at its start. No file can be opened, so -1 is a placeholder, as in wasm_exec.js.
      constants: Object.fromEntries(openFlags.map((name) => [name, -1])),
      write: (_file: unknown, bytes: Uint8Array, ...rest: unknown[]) => {
        this.#print(bytes);
        // The last argument is the callback, which takes an error and the number of bytes written.
        (rest.at(-1) as Call)(null, bytes.length);
      },
    };
    const global = {
      [HOST_MODULE]: Object.assign(this.#handlers, this.#hostCalls),
      Object: new Constructor(() => ({})),
      Array: new Constructor((size) => new Array<unknown>(size).fill(undefined)),
      Uint8Array: new Constructor((size) => new Uint8Array(size)),
      Date: new Constructor(() => ({ getTimezoneOffset: () => 0 })),
      crypto: { getRandomValues: (to: Uint8Array) => this.#fillRandom(to) },
      fs: this.#fs,
      process: this.#system?.process ?? { pid: 1, ppid: 1 },
      path: this.#system?.path ?? { resolve: (name: string) => name },
    };
    this.#memory = new GoMemory(global, this.#goObject);
  }

  /** Connects the runtime to the instantiated module, and returns the node's exports. */
  open(go: GoExports): NodeExports {
    this.#exports = go;
    this.#memory.attach(go.mem);
    const call = (name: keyof Handlers, ...values: number[]): unknown => {
      const handler = this.#handlers[name];
      if (handler === undefined) throw new NodeFault("main() does not call hearsay.Run");
      return handler(...values);
    };
    return {
      memory: go.mem,
      _initialize: () => this.#runMain(),
      buffer: (length) => call("buffer", length) as number,
      start: (self, nodes) => void call("start", self, nodes),
      message: (from, at, length, how) => void call("message", from, at, length, how),
      inform: () => void call("inform"),
      timer: () => {
        this.#fireTimeouts();
      },
      spreads: () => this.#handlers.inform !== undefined,
    };
  }

  /** Passes the command line and the environment to Go, and runs `main` until it blocks. */
  #runMain(): void {
    // Go expects the NUL-terminated strings, and a table of 8-byte pointers to them: argv, null, env, null.
    let freeAt = ARGUMENTS_AT;
    const { args = [], env = [] } = this.#system ?? {};
    const writeString = (text: string): number => {
      const address = freeAt;
      const bytes = new TextEncoder().encode(text);
      new Uint8Array(this.#exports.mem.buffer).set(bytes, address);
      freeAt += (bytes.length + 8) & ~7; // The length with its NUL, rounded up to a multiple of 8.
      return address;
    };
    const argvPointers = ["go", ...args].map(writeString);
    const envPointers = env.map(writeString);
    const nullPointer = 0;
    // The last null pointer needs no write, because new memory is zeroed.
    const table = [...argvPointers, nullPointer, ...envPointers];
    const tableAt = freeAt;
    for (const [index, pointer] of table.entries())
      this.#memory.writeInt64(tableAt + 8 * index, pointer);
    this.#exports.run(argvPointers.length, tableAt);
  }

  /**
   * The imports of Go's runtime and syscall/js, by name, each below its Go signature. An import receives only Go's
   * stack pointer, `sp`. Its arguments start at `sp + 8`, and its results follow them. A number or a `ref` (a
   * JavaScript value) takes 8 bytes, a string 16 and a slice 24. For example:
   *
   *     valueGet(object ref, name string) ref
   *              sp + 8      sp + 16      sp + 32
   */
  readonly imports: Readonly<Record<string, (sp: number) => void>> = {
    // wasmExit(code int32)
    "runtime.wasmExit": (sp) => {
      const code = this.#memory.view.getInt32(sp + 8, true);
      const cause = this.#panic || `main() exited with code ${code}`;
      const fault = this.#system?.exit(cause, this.#panic !== "") ?? new NodeFault(cause);
      // Drop the stack, which would point at the exit rather than the panic.
      fault.stack = "";
      throw fault;
    },
    // wasmWrite(fd uintptr, bytes unsafe.Pointer, length int32)
    "runtime.wasmWrite": (sp) => {
      const at = this.#memory.readInt64(sp + 16);
      const length = this.#memory.view.getInt32(sp + 24, true);
      this.#print(new Uint8Array(this.#exports.mem.buffer, at, length));
    },
    // resetMemoryDataView(), which Go calls after its memory has grown
    "runtime.resetMemoryDataView": () => {
      this.#memory.attach(this.#exports.mem);
    },
    // nanotime1() int64
    "runtime.nanotime1": (sp) => {
      this.#memory.writeInt64(sp + 8, (this.#now() + UPTIME_US) * NS_PER_US);
    },
    // walltime() (seconds int64, nanoseconds int32)
    "runtime.walltime": (sp) => {
      const now = this.#hostCalls["now"]!() as number;
      this.#memory.writeInt64(sp + 8, EPOCH_S + Math.floor(now / US_PER_S));
      // Offset each node by a few nanoseconds, because programs seed random generators from the clock.
      const nanoseconds = (now % US_PER_S) * NS_PER_US + (this.#node % NS_PER_US);
      this.#memory.view.setInt32(sp + 16, nanoseconds, true);
    },
    // scheduleTimeoutEvent(delayMs int64) (id int32)
    "runtime.scheduleTimeoutEvent": (sp) => {
      this.#timeouts.set(
        ++this.#lastTimeoutId,
        this.#now() + this.#memory.readInt64(sp + 8) * US_PER_MS,
      );
      this.#memory.view.setInt32(sp + 16, this.#lastTimeoutId, true);
      this.#setAlarm();
    },
    // clearTimeoutEvent(id int32)
    "runtime.clearTimeoutEvent": (sp) => {
      this.#timeouts.delete(this.#memory.view.getInt32(sp + 8, true));
    },
    // getRandomData(to []byte)
    "runtime.getRandomData": (sp) => {
      this.#fillRandom(this.#memory.sliceAt(sp + 8));
    },
    // finalizeRef(value ref)
    "syscall/js.finalizeRef": (sp) => {
      this.#memory.releaseRef(sp + 8);
    },
    // stringVal(text string) ref
    "syscall/js.stringVal": (sp) => {
      this.#memory.writeRef(sp + 24, this.#memory.readString(sp + 8));
    },
    // valueGet(object ref, name string) ref
    "syscall/js.valueGet": (sp) => {
      const object = this.#memory.readRef(sp + 8);
      const name = this.#memory.readString(sp + 16);
      this.#memory.writeRef(sp + 32, this.#getProperty(object, name));
    },
    // valueSet(object ref, name string, value ref)
    "syscall/js.valueSet": (sp) => {
      const object = this.#memory.readRef(sp + 8) as Record<string, unknown>;
      object[this.#memory.readString(sp + 16)] = this.#memory.readRef(sp + 32);
    },
    // valueDelete(object ref, name string)
    "syscall/js.valueDelete": (sp) => {
      const object = this.#memory.readRef(sp + 8) as object;
      Reflect.deleteProperty(object, this.#memory.readString(sp + 16));
    },
    // valueIndex(array ref, index int) ref
    "syscall/js.valueIndex": (sp) => {
      const array = this.#memory.readRef(sp + 8) as unknown[];
      this.#memory.writeRef(sp + 24, array[this.#memory.readInt64(sp + 16)]);
    },
    // valueSetIndex(array ref, index int, value ref)
    "syscall/js.valueSetIndex": (sp) => {
      const array = this.#memory.readRef(sp + 8) as unknown[];
      array[this.#memory.readInt64(sp + 16)] = this.#memory.readRef(sp + 24);
    },
    // valueCall(object ref, method string, args []ref) (result ref, ok bool)
    "syscall/js.valueCall": (sp) => {
      const name = this.#memory.readString(sp + 16);
      const method = this.#getProperty(this.#memory.readRef(sp + 8), name);
      this.#apply(method, name, { argsAt: sp + 32, resultOffset: 56 });
    },
    // valueInvoke(callee ref, args []ref) (result ref, ok bool)
    "syscall/js.valueInvoke": (sp) => {
      this.#apply(this.#memory.readRef(sp + 8), "function", { argsAt: sp + 16, resultOffset: 40 });
    },
    // valueNew(class ref, args []ref) (result ref, ok bool)
    "syscall/js.valueNew": (sp) => {
      const maker = this.#memory.readRef(sp + 8);
      const make =
        maker instanceof Constructor ? (size: unknown) => maker.make(Number(size ?? 0)) : undefined;
      this.#apply(make, "class", { argsAt: sp + 16, resultOffset: 40 });
    },
    // valueLength(array ref) int
    "syscall/js.valueLength": (sp) => {
      this.#memory.writeInt64(sp + 16, (this.#memory.readRef(sp + 8) as unknown[]).length);
    },
    // valuePrepareString(value ref) (utf8 ref, length int)
    "syscall/js.valuePrepareString": (sp) => {
      const bytes = new TextEncoder().encode(String(this.#memory.readRef(sp + 8)));
      this.#memory.writeRef(sp + 16, bytes);
      this.#memory.writeInt64(sp + 24, bytes.length);
    },
    // valueLoadString(utf8 ref, to []byte)
    "syscall/js.valueLoadString": (sp) => {
      this.#memory.sliceAt(sp + 16).set(this.#memory.readRef(sp + 8) as Uint8Array);
    },
    // valueInstanceOf(value ref, class ref) bool, which is always false here
    "syscall/js.valueInstanceOf": (sp) => {
      this.#memory.view.setUint8(sp + 24, 0);
    },
    // copyBytesToGo(to []byte, from ref) (count int, ok bool)
    "syscall/js.copyBytesToGo": (sp) => {
      this.#copy(sp, this.#memory.sliceAt(sp + 8), this.#memory.readRef(sp + 32));
    },
    // copyBytesToJS(to ref, from []byte) (count int, ok bool)
    "syscall/js.copyBytesToJS": (sp) => {
      this.#copy(sp, this.#memory.readRef(sp + 8), this.#memory.sliceAt(sp + 16));
    },
  };

  #fillRandom(to: Uint8Array): void {
    for (let i = 0; i < to.length; i++) {
      to[i] = threefry(this.#seed, GO_STREAM, this.#node, this.#randomCount++);
    }
  }

  /** Sets the host's alarm for the earliest timeout. One alarm serves many timeouts, which Go may cancel. */
  #setAlarm(): void {
    const due = Math.min(...this.#timeouts.values());
    if (due >= this.#alarmUs) return;
    this.#alarmUs = due;
    this.#hostCalls["set_timer"]!(/* timer id */ 0, due - this.#now());
  }

  #fireTimeouts(): void {
    const now = this.#now();
    if (now >= this.#alarmUs) this.#alarmUs = Infinity;
    // Go clears each timeout that it has handled.
    while ([...this.#timeouts.values()].some((due) => due <= now)) this.#exports.resume();
    this.#setAlarm();
  }

  /** Wraps a Go function as a JavaScript function. It returns when all goroutines wait. */
  #wrapGoFunction(id: unknown): Call {
    return (...args) => {
      const event: Record<string, unknown> = { id, this: undefined, args };
      this.#goObject["_pendingEvent"] = event;
      this.#exports.resume();
      return event["result"];
    };
  }

  /** Reads an own property. A missing method of `fs` becomes one that passes "not implemented" to its callback. */
  #getProperty(object: unknown, name: string): unknown {
    if (Object.hasOwn(Object(object) as object, name)) {
      return (object as Record<string, unknown>)[name];
    }
    if (object !== this.#fs) return undefined;
    return (...args: unknown[]) => (args.at(-1) as Call)(notImplemented(name));
  }

  /**
   * Calls a function for Go, and writes Go's two results: the returned value, and whether the call succeeded. If
   * `callee` is not a function, the value is a "not implemented" error that mentions `name`.
   */
  #apply(callee: unknown, name: string, { argsAt, resultOffset }: CallLayout): void {
    const memory = this.#memory;
    const isCallable = typeof callee === "function";
    const args = memory.readRefs(argsAt);
    const value = isCallable ? (callee as Call)(...args) : notImplemented(name);
    // Reload the stack pointer: the call may have re-entered Go and moved its stack.
    const resultAt = (this.#exports.getsp() >>> 0) + resultOffset;
    memory.writeRef(resultAt, value);
    memory.view.setUint8(resultAt + 8, Number(isCallable));
  }

  /** Copies as many bytes as fit, and writes Go's two results: the count, and whether both sides are byte arrays. */
  #copy(sp: number, to: unknown, from: unknown): void {
    const isBytes = to instanceof Uint8Array && from instanceof Uint8Array;
    this.#memory.view.setUint8(sp + 48, Number(isBytes));
    if (!isBytes) return;
    const part = from.subarray(0, to.length);
    to.set(part);
    this.#memory.writeInt64(sp + 40, part.length);
  }

  /** Adds printed text to the log, line by line. Go reports a panic only by printing it, so this also fills `#panic`. */
  #print(bytes: Uint8Array): void {
    const lines = (this.#partialLine + new TextDecoder().decode(bytes)).split("\n");
    this.#partialLine = lines.pop()!;
    for (const line of lines) {
      const panicLacksFunction = this.#panic !== "" && !this.#panic.includes(" in ");
      if (PANIC_START.test(line)) this.#panic ||= line;
      else if (panicLacksFunction) {
        // The trace starts with the innermost frame, so the first match is the function that panicked.
        const place = PROGRAM_FRAME.exec(line);
        if (place !== null) this.#panic += ` in ${place[1]}`;
      }
      this.#note(line);
    }
  }
}
