/**
 * Runs nodes written in Go and built with GOOS=js. The simulation implements the imports of Go's runtime, and so
 * controls `time`, `math/rand` and goroutines. A node can reach only its own JavaScript objects. Offsets are relative
 * to Go's stack pointer, and follow the declarations in its runtime and syscall/js.
 */
import { threefry } from "../../shared/kernels/random.js";
import { NodeFault } from "./fault.js";
import { GO_MODULES, HOST_MODULE, type NodeExports } from "./interface.js";

/** The random stream of Go's runtime. The two ids before it belong to calls.ts and mix.ts. */
const GO_STREAM = 0x80000002;
/** The linker leaves these addresses free for arguments. */
const ARGUMENTS_AT = 4096;
const US_PER_S = 1e6;
const NS_PER_US = 1000;
const US_PER_MS = 1000;
/** Clock offsets, because Go's clocks must not start at 0. */
const UPTIME_US = US_PER_S;
const EPOCH_S = 1_700_000_000;
/** Go NaN-boxes JavaScript values: the high word is this pattern plus a type tag, and the low word is the value's id. */
const NAN_HEAD = 0x7ff80000;
const TYPE_TAGS: Readonly<Record<string, number>> = {
  object: 1,
  string: 2,
  symbol: 3,
  function: 4,
};
const WORD = 2 ** 32;
const DECODER = new TextDecoder();
const PANIC_START = /^(panic|fatal error): /;
/** A line of a Go stack trace that names a function outside the runtime, such as "main.(*Node).run(0x1)". */
const PROGRAM_FRAME = /^((?!panic\(|runtime\.|created by)[\w./*()]+\.[\w*().]+)\(.*\)$/;

interface GoExports {
  readonly mem: WebAssembly.Memory;
  run(count: number, at: number): void;
  resume(): void;
  getsp(): number;
}

type Call = (...values: unknown[]) => unknown;
/** The handlers that the program registers with `host.Set`. */
type Handlers = Partial<Record<"buffer" | "start" | "message" | "inform", Call>>;

/** A JavaScript constructor that Go may call. */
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
  /** For a program that runs as a process. */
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
    const call = runtime.calls[name];
    runtimeImports[name] = (sp) => {
      if (call === undefined) throw new NodeFault(`this version of Go needs ${name}`);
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
  /** The host functions of the node interface, by name. */
  readonly #hostCalls: Readonly<Record<string, Call>>;
  readonly #now: () => number;
  readonly #note: (text: string) => void;
  readonly #seed: number;
  readonly #node: number;
  /** Random words that Go itself has used. */
  #randomCount = 0;
  readonly #handlers: Handlers = {};
  #exports!: GoExports;
  #view!: DataView;
  /** The JavaScript values that Go refers to by index. The first seven are predefined. */
  readonly #values: unknown[];
  readonly #ids: Map<unknown, number>;
  readonly #referenceCounts: number[];
  readonly #freeIds: number[] = [];
  /** The counterpart of the `Go` object of wasm_exec.js, through which Go receives calls from JavaScript. */
  readonly #go: Record<string, unknown>;
  /** Go's `fs` object. Without a `System`, it can only print. */
  readonly #files: Record<string, unknown>;
  readonly #system: System | undefined;
  /** Printed text that has no line break yet. */
  #partialLine = "";
  /** The first line of a panic, followed by the function that panicked. */
  #panic = "";
  /** The due time of each pending Go timeout, by id. */
  readonly #timeouts = new Map<number, number>();
  #lastTimeoutId = 0;
  /** When the timer that was requested from the host fires next. */
  #alarmUs = Infinity;

  constructor(host: Host, seed: number, node: number) {
    this.#hostCalls = host.imports[HOST_MODULE] as Readonly<Record<string, Call>>;
    this.#now = host.steadyNow ?? (() => this.#hostCalls["now"]!() as number);
    this.#note = (text) => {
      host.note(text);
    };
    this.#seed = seed;
    this.#node = node;
    this.#go = { _pendingEvent: null, _makeFuncWrapper: (id: unknown) => this.#callback(id) };
    const flags = ["O_WRONLY", "O_RDWR", "O_CREAT", "O_TRUNC", "O_APPEND", "O_EXCL", "O_DIRECTORY"];
    this.#system = host.system;
    this.#files = this.#system?.fs ?? {
      constants: Object.fromEntries(flags.map((name) => [name, -1])),
      write: (_file: unknown, bytes: Uint8Array, ...rest: unknown[]) => {
        this.#print(bytes);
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
      fs: this.#files,
      process: this.#system?.process ?? { pid: 1, ppid: 1 },
      path: this.#system?.path ?? { resolve: (name: string) => name },
    };
    this.#values = [NaN, 0, null, true, false, global, this.#go];
    this.#ids = new Map(this.#values.map((value, id) => [value, id]));
    this.#referenceCounts = this.#values.map(() => Infinity);
  }

  /** Returns the node's exports. `_initialize` runs `main` until it blocks. */
  open(go: GoExports): NodeExports {
    this.#exports = go;
    this.#view = new DataView(go.mem.buffer);
    const call = (name: keyof Handlers, ...values: number[]): unknown => {
      const handler = this.#handlers[name];
      if (handler === undefined) throw new NodeFault("main() does not call hearsay.Run");
      return handler(...values);
    };
    return {
      memory: go.mem,
      _initialize: () => {
        // Write the NUL-terminated argv and env strings, and then the pointers to them: argv, a null pointer, and env.
        // The null pointer after env needs no write, because new memory is zeroed.
        let at = ARGUMENTS_AT;
        const { args = [], env = [] } = this.#system ?? {};
        const writeString = (text: string): number => {
          const place = at;
          const bytes = new TextEncoder().encode(text);
          new Uint8Array(go.mem.buffer).set(bytes, place);
          at += (bytes.length + 8) & ~7; // With its NUL, rounded up to 8 bytes.
          return place;
        };
        const argvPointers = ["go", ...args].map(writeString);
        const nullPointer = 0;
        const pointers = [...argvPointers, nullPointer, ...env.map(writeString)];
        for (const [index, place] of pointers.entries()) this.#writeInt64(at + 8 * index, place);
        go.run(1 + args.length, at);
      },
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

  /** The imports of Go's runtime and syscall/js, by name. */
  readonly calls: Readonly<Record<string, (sp: number) => void>> = {
    "runtime.wasmExit": (sp) => {
      const code = this.#view.getInt32(sp + 8, true);
      const cause = this.#panic || `main() exited with code ${code}`;
      const fault = this.#system?.exit(cause, this.#panic !== "") ?? new NodeFault(cause);
      // Drop the stack, which would point at the exit rather than the panic.
      fault.stack = "";
      throw fault;
    },
    "runtime.wasmWrite": (sp) => {
      const at = this.#readInt64(sp + 16);
      const length = this.#view.getInt32(sp + 24, true);
      this.#print(new Uint8Array(this.#exports.mem.buffer, at, length));
    },
    "runtime.resetMemoryDataView": () => {
      this.#view = new DataView(this.#exports.mem.buffer);
    },
    "runtime.nanotime1": (sp) => {
      this.#writeInt64(sp + 8, (this.#now() + UPTIME_US) * NS_PER_US);
    },
    "runtime.walltime": (sp) => {
      const now = this.#hostCalls["now"]!() as number;
      this.#writeInt64(sp + 8, EPOCH_S + Math.floor(now / US_PER_S));
      // Offset each node by a few nanoseconds, because programs seed random generators from the clock.
      this.#view.setInt32(sp + 16, (now % US_PER_S) * NS_PER_US + (this.#node % NS_PER_US), true);
    },
    "runtime.scheduleTimeoutEvent": (sp) => {
      this.#timeouts.set(++this.#lastTimeoutId, this.#now() + this.#readInt64(sp + 8) * US_PER_MS);
      this.#view.setInt32(sp + 16, this.#lastTimeoutId, true);
      this.#setAlarm();
    },
    "runtime.clearTimeoutEvent": (sp) => {
      this.#timeouts.delete(this.#view.getInt32(sp + 8, true));
    },
    "runtime.getRandomData": (sp) => {
      this.#fillRandom(this.#slice(sp + 8));
    },
    "syscall/js.finalizeRef": (sp) => {
      const id = this.#view.getUint32(sp + 8, true);
      if (--this.#referenceCounts[id]! > 0) return;
      this.#ids.delete(this.#values[id]);
      this.#values[id] = null;
      this.#freeIds.push(id);
    },
    "syscall/js.stringVal": (sp) => {
      this.#store(sp + 24, this.#text(sp + 8));
    },
    "syscall/js.valueGet": (sp) => {
      this.#store(sp + 32, this.#get(this.#load(sp + 8), this.#text(sp + 16)));
    },
    "syscall/js.valueSet": (sp) => {
      const object = this.#load(sp + 8) as Record<string, unknown>;
      object[this.#text(sp + 16)] = this.#load(sp + 32);
    },
    "syscall/js.valueDelete": (sp) => {
      const object = this.#load(sp + 8) as object;
      Reflect.deleteProperty(object, this.#text(sp + 16));
    },
    "syscall/js.valueIndex": (sp) => {
      this.#store(sp + 24, (this.#load(sp + 8) as unknown[])[this.#readInt64(sp + 16)]);
    },
    "syscall/js.valueSetIndex": (sp) => {
      (this.#load(sp + 8) as unknown[])[this.#readInt64(sp + 16)] = this.#load(sp + 24);
    },
    "syscall/js.valueCall": (sp) => {
      const name = this.#text(sp + 16);
      this.#apply(this.#get(this.#load(sp + 8), name), name, { args: sp + 32, result: 56 });
    },
    "syscall/js.valueInvoke": (sp) => {
      this.#apply(this.#load(sp + 8), "function", { args: sp + 16, result: 40 });
    },
    "syscall/js.valueNew": (sp) => {
      const maker = this.#load(sp + 8);
      // Go may construct only a `Constructor`. Otherwise pass 0, for which `#apply` gives Go "not implemented".
      const make =
        maker instanceof Constructor ? (size: unknown) => maker.make(Number(size ?? 0)) : 0;
      this.#apply(make, "class", { args: sp + 16, result: 40 });
    },
    "syscall/js.valueLength": (sp) => {
      this.#writeInt64(sp + 16, (this.#load(sp + 8) as unknown[]).length);
    },
    "syscall/js.valuePrepareString": (sp) => {
      const bytes = new TextEncoder().encode(String(this.#load(sp + 8)));
      this.#store(sp + 16, bytes);
      this.#writeInt64(sp + 24, bytes.length);
    },
    "syscall/js.valueLoadString": (sp) => {
      this.#slice(sp + 16).set(this.#load(sp + 8) as Uint8Array);
    },
    "syscall/js.valueInstanceOf": (sp) => {
      this.#view.setUint8(sp + 24, 0);
    },
    "syscall/js.copyBytesToGo": (sp) => {
      this.#copy(sp, this.#slice(sp + 8), this.#load(sp + 32));
    },
    "syscall/js.copyBytesToJS": (sp) => {
      this.#copy(sp, this.#load(sp + 8), this.#slice(sp + 16));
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
    this.#hostCalls["set_timer"]!(0, due - this.#now());
  }

  #fireTimeouts(): void {
    const now = this.#now();
    if (now >= this.#alarmUs) this.#alarmUs = Infinity;
    // Go clears each timeout that it has handled.
    while ([...this.#timeouts.values()].some((due) => due <= now)) this.#exports.resume();
    this.#setAlarm();
  }

  /** Wraps a Go function as a JavaScript function. It returns when all goroutines wait. */
  #callback(id: unknown): Call {
    return (...args) => {
      const event: Record<string, unknown> = { id, this: undefined, args };
      this.#go["_pendingEvent"] = event;
      this.#exports.resume();
      return event["result"];
    };
  }

  /** Reads an own property. A missing method of `fs` becomes one that passes "not implemented" to its callback. */
  #get(object: unknown, name: string): unknown {
    if (Object.hasOwn(Object(object) as object, name)) {
      return (object as Record<string, unknown>)[name];
    }
    if (object !== this.#files) return undefined;
    return (...args: unknown[]) => (args.at(-1) as Call)(notImplemented(name));
  }

  /**
   * Calls a function, and writes its value and a success flag. If `call` is no function, Go gets "not implemented".
   * @param at `args` is the address of the argument slice, and `result` is an offset from the stack pointer
   */
  #apply(
    call: unknown,
    name: string,
    at: { readonly args: number; readonly result: number },
  ): void {
    const isCallable = typeof call === "function";
    const from = this.#readInt64(at.args);
    const count = this.#readInt64(at.args + 8);
    const args = Array.from({ length: count }, (_, i) => this.#load(from + 8 * i));
    const value = isCallable ? (call as Call)(...args) : notImplemented(name);
    // Reload the stack pointer: the call may have re-entered Go and moved its stack.
    const result = (this.#exports.getsp() >>> 0) + at.result;
    this.#store(result, value);
    this.#view.setUint8(result + 8, Number(isCallable));
  }

  /** Copies as many bytes as fit, and writes Go's two results: the count, and whether both sides are byte arrays. */
  #copy(sp: number, to: unknown, from: unknown): void {
    const isBytes = to instanceof Uint8Array && from instanceof Uint8Array;
    this.#view.setUint8(sp + 48, Number(isBytes));
    if (!isBytes) return;
    const part = from.subarray(0, to.length);
    to.set(part);
    this.#writeInt64(sp + 40, part.length);
  }

  #readInt64(at: number): number {
    return this.#view.getUint32(at, true) + this.#view.getInt32(at + 4, true) * WORD;
  }

  #writeInt64(at: number, value: number): void {
    this.#view.setUint32(at, value % WORD, true);
    this.#view.setUint32(at + 4, Math.floor(value / WORD), true);
  }

  #slice(at: number): Uint8Array {
    return new Uint8Array(this.#exports.mem.buffer, this.#readInt64(at), this.#readInt64(at + 8));
  }

  #text(at: number): string {
    return DECODER.decode(this.#slice(at));
  }

  /** Reads a JavaScript value from Go's memory: 0 for undefined, a plain number, or a NaN-boxed id. */
  #load(at: number): unknown {
    const value = this.#view.getFloat64(at, true);
    if (value === 0) return undefined;
    return Number.isNaN(value) ? this.#values[this.#view.getUint32(at, true)] : value;
  }

  #store(at: number, value: unknown): void {
    // The bits of 0 mean undefined, so 0 and NaN are boxed like objects.
    const isPlainNumber = typeof value === "number" && value !== 0 && !Number.isNaN(value);
    if (value === undefined || isPlainNumber) {
      this.#view.setFloat64(at, value ?? 0, true);
      return;
    }
    let id = this.#ids.get(value);
    if (id === undefined) {
      id = this.#freeIds.pop() ?? this.#values.length;
      this.#values[id] = value;
      this.#referenceCounts[id] = 0;
      this.#ids.set(value, id);
    }
    this.#referenceCounts[id]!++;
    this.#view.setUint32(at, id, true);
    const typeTag = value === null ? 0 : (TYPE_TAGS[typeof value] ?? 0);
    this.#view.setUint32(at + 4, NAN_HEAD | typeTag, true);
  }

  /** What a program prints becomes lines of its log. */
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
