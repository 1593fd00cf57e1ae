/** The runtime for Go, called as Go calls it: arguments and results lie behind a stack pointer. */
import { describe, expect, it } from "vitest";
import { threefry } from "../../../kernels/random.js";
import { goNode } from "./go.js";

const NAMES = [
  ...["wasmExit", "wasmWrite", "resetMemoryDataView", "nanotime1", "walltime", "getRandomData"]
    .concat("scheduleTimeoutEvent", "clearTimeoutEvent", "future")
    .map((name) => `runtime.${name}`),
  ...["finalizeRef", "stringVal", "valueGet", "valueSet", "valueDelete", "valueIndex", "valueNew"]
    .concat("valueSetIndex", "valueCall", "valueInvoke", "valueLength", "valuePrepareString")
    .concat("valueLoadString", "valueInstanceOf", "copyBytesToGo", "copyBytesToJS")
    .map((name) => `syscall/js.${name}`),
];

/** A module without code: it exports three functions of the test, and puts Go's imports into a table of the test. */
function relayModule(): WebAssembly.Module {
  const sized = (bytes: number[]): number[] => [
    (bytes.length & 127) | 128,
    bytes.length >> 7,
    ...bytes,
  ];
  const text = (name: string): number[] => sized([...Buffer.from(name)]);
  const section = (id: number, items: number[][]): number[] => [
    id,
    ...sized([items.length, ...items.flat()]),
  ];
  const own = ["run", "resume", "getsp"];
  return new WebAssembly.Module(
    Uint8Array.from([
      0,
      0x61,
      0x73,
      0x6d,
      1,
      0,
      0,
      0,
      ...section(1, [[0x60, 2, 0x7f, 0x7f, 1, 0x7f]]),
      ...section(2, [
        ...own.map((name) => [...text("test"), ...text(name), 0, 0]),
        ...NAMES.map((name) => [...text("gojs"), ...text(name), 0, 0]),
        [...text("test"), ...text("table"), 1, 0x70, 0, 0],
      ]),
      ...section(5, [[0, 1]]),
      ...section(7, [
        ...own.map((name, index) => [...text(name), 0, index]),
        [...text("mem"), 2, 0],
      ]),
      ...section(9, [[0, 0x41, 0, 0x0b, NAMES.length, ...NAMES.map((_, index) => 3 + index)]]),
    ]),
  );
}

const MODULE = relayModule();
const SP = 256;
const SEED = 9;
const NODE = 2003;
/** A value of JavaScript as Go stores it: an id, and the bits of NaN with a type. */
const ref = (id: number, type = 0): bigint => (BigInt(0x7ff80000 | type) << 32n) | BigInt(id);
const float = (value: number): bigint => new BigUint64Array(Float64Array.of(value).buffer)[0]!;
const ZERO = ref(1);
const NULL = ref(2);
const GLOBAL = ref(5, 1);
const GO = ref(6, 1);

function started() {
  const world = { us: 0, events: [] as unknown[], resume: (): void => undefined };
  const table = new WebAssembly.Table({ element: "anyfunc", initial: NAMES.length });
  const note = (...parts: unknown[]): void => void world.events.push(parts.join(" "));
  const test = { table, run: note, resume: () => world.resume(), getsp: () => SP };
  const hearsay_1 = {
    now: () => world.us,
    set_timer: note,
    echo: (...args: unknown[]) => args.at(-1),
  };
  const { exports } = goNode(
    MODULE,
    { imports: { test, hearsay_1 }, note },
    { seed: SEED, node: NODE },
  );
  const bytesAt = (at: number | bigint, length: number) =>
    Buffer.from(exports.memory.buffer, Number(at), length);
  let free = 8192;
  /** Copies bytes into Go's memory, and returns their address and their length. */
  const put = (bytes: Uint8Array, length = bytes.length): bigint[] => {
    bytesAt((free += 256), bytes.length).set(bytes);
    return [BigInt(free), BigInt(length)];
  };
  const text = (value: string): bigint[] => put(Buffer.from(value));
  const list = (...values: bigint[]): bigint[] => [
    ...put(new Uint8Array(BigUint64Array.from(values).buffer), values.length),
    0n,
  ];
  /** Returns the two words behind the arguments. */
  const call = (name: string, ...args: bigint[]): bigint[] => {
    const words = () => new BigUint64Array(exports.memory.buffer, SP + 8, 12);
    words().fill(0n).set(args);
    (table.get(NAMES.findIndex((each) => each.endsWith(`.${name}`))) as (sp: number) => void)(SP);
    return [...words().subarray(args.length, args.length + 2)];
  };
  const get = (object: bigint, ...names: string[]): bigint =>
    names.reduce((at, name) => call("valueGet", at, ...text(name))[0]!, object);
  const method = (object: bigint, name: string, ...args: bigint[]) =>
    call("valueCall", object, ...text(name), ...list(...args));
  const made = (name: string, ...args: bigint[]): bigint =>
    call("valueNew", get(GLOBAL, name), ...list(...args))[0]!;
  const read = (value: bigint): string => {
    const [bytes, length] = call("valuePrepareString", value);
    const to = put(new Uint8Array(Number(length)));
    call("valueLoadString", bytes!, ...to);
    return bytesAt(to[0]!, Number(length)).toString();
  };
  return { world, exports, bytesAt, put, text, list, call, get, method, made, read };
}

describe("time in Go", () => {
  it("is simulated time, and the wall clocks of nodes differ by nanoseconds", () => {
    const { world, call, exports } = started();
    world.us = 7_600_001;
    exports.memory.grow(1);
    call("resetMemoryDataView");
    expect(call("nanotime1")).toEqual([8_600_001_000n, 0n]);
    expect(call("walltime")).toEqual([1_700_000_007n, 600_001_003n]);
  });

  it("sets one timer for the earliest timeout, and resumes Go while a timeout is due", () => {
    const { world, call, exports } = started();
    world.us = 500;
    const ids = [5n, 5n, 2n, 2n ** 32n].map((ms) => call("scheduleTimeoutEvent", ms)[0]!);
    expect(ids).toEqual([1n, 2n, 3n, 4n]);
    const due = [3n, 1n, 2n];
    world.resume = () => world.events.push(`resumed ${call("clearTimeoutEvent", due.shift()!)[0]}`);
    for (world.us of [2499, 2500, 5500]) exports.timer(0);
    expect(world.events).toEqual([
      "0 5000",
      "0 2000",
      "resumed 0",
      "0 3000",
      "resumed 0",
      "resumed 0",
      `0 ${2 ** 32 * 1000 - 5000}`,
    ]);
  });
});

describe("values in Go", () => {
  it("have a type, and an id that is used again after the last reference", () => {
    const { call, text, get, method, read } = started();
    const [word] = call("stringVal", ...text("né"));
    expect([word, ...call("stringVal", ...text("né")), read(word!)]).toEqual([
      ref(7, 2),
      word,
      0n,
      "né",
    ]);
    call("finalizeRef", word!);
    expect(call("stringVal", ...text("b"))[0]).toBe(ref(9, 2));
    call("finalizeRef", word!);
    expect([call("stringVal", ...text("c"))[0], call("stringVal", ...text("né"))[0]]).toEqual([
      ref(7, 2),
      ref(10, 2),
    ]);
    const host = get(GLOBAL, "hearsay_1");
    const values = [0n, float(1), float(-2.5), ref(0), ZERO, NULL, ref(3), ref(4), GLOBAL];
    expect(values.map((value) => method(host, "echo", GO, value))).toEqual(
      values.map((value) => [value, 1n]),
    );
    expect([ref(0), ZERO, NULL, ref(3), 0n].map(read).join()).toBe("NaN,0,null,true,undefined");
    expect(get(host, "echo") >> 32n).toBe(0x7ff80004n);
    expect(call("valueInvoke", get(host, "echo"), ...started().list())).toEqual([0n, 1n]);
  });

  it("are objects, lists and bytes of the node alone", () => {
    const { call, text, get, made, method, read, put, bytesAt, list } = started();
    const object = made("Object");
    const array = made("Array", float(3));
    const bytes = made("Uint8Array", float(3));
    call("valueSet", object, ...text("a"), float(4));
    expect([get(object, "a"), get(object, "constructor")]).toEqual([float(4), 0n]);
    call("valueDelete", object, ...text("a"));
    call("valueSetIndex", array, 1n, float(5));
    expect([get(object, "a"), call("valueIndex", array, 1n)[0], read(array)]).toEqual([
      0n,
      float(5),
      ",5,",
    ]);
    expect([array, made("Array")].map((each) => call("valueLength", each)[0])).toEqual([3n, 0n]);
    expect(call("copyBytesToJS", bytes, ...text("abcd"), 0n)).toEqual([3n, 1n]);
    const to = put(Buffer.from("12345"));
    expect([...call("copyBytesToGo", ...to, 0n, bytes), bytesAt(to[0]!, 5).toString()]).toEqual([
      3n,
      1n,
      "abc45",
    ]);
    expect(call("copyBytesToGo", ...to, 0n, array)).toEqual([0n, 0n]);
    call("valueInstanceOf", object, object, 255n);
    expect([...bytesAt(SP + 24, 1)]).toEqual([0]);
    expect(method(made("Date"), "getTimezoneOffset")).toEqual([ZERO, 1n]);
    const facts = [
      get(GLOBAL, "process", "pid"),
      get(GLOBAL, "process", "ppid"),
      get(GLOBAL, "fs", "constants", "O_RDWR"),
    ];
    expect(facts).toEqual([1, 1, -1].map(float));
    const [error, isThere] = call("valueNew", object, ...list());
    expect([read(get(error!, "message")), isThere]).toEqual(["a node has no class", 0n]);
  });

  it("are random by the seed and the node", () => {
    const { call, made, method, get, read, put, bytesAt } = started();
    const to = put(new Uint8Array(2));
    const bytes = made("Uint8Array", float(2));
    call("getRandomData", ...to);
    method(get(GLOBAL, "crypto"), "getRandomValues", bytes);
    const wanted = [0, 1, 2, 3].map((random) => threefry(SEED, 0x80000002, NODE, random) & 255);
    expect([...bytesAt(to[0]!, 2), read(bytes)].join()).toBe(wanted.join());
  });
});

describe("a program in Go", () => {
  it("starts with its name as the only argument", () => {
    const { world, exports, bytesAt } = started();
    exports._initialize!();
    expect(world.events).toEqual(["1 4104"]);
    expect([bytesAt(4096, 3).toString(), bytesAt(4104, 4).readUInt32LE()]).toEqual(["go\0", 4096]);
    expect(() => exports.start(0, 2)).toThrow("main() does not call hearsay.Run");
  });

  it("is called through the functions that it sets, and has no files", () => {
    const { world, exports, call, text, get, method, read, made } = started();
    const wrapped = (id: number): bigint => method(GO, "_makeFuncWrapper", float(id))[0]!;
    world.resume = () => {
      const event = get(GO, "_pendingEvent");
      world.events.push(`${read(get(event, "id"))}: ${read(get(event, "args"))}`);
      call("valueSet", event, ...text("result"), float(64));
    };
    expect(exports.spreads!()).toBe(false);
    for (const [id, name] of ["buffer", "start", "message", "inform"].entries()) {
      call("valueSet", get(GLOBAL, "hearsay_1"), ...text(name), wrapped(id + 1));
    }
    expect([exports.buffer(7), exports.spreads!()]).toEqual([64, true]);
    exports.start(2, 5);
    exports.message(3, 64, 7, 1);
    exports.inform!();
    const bytes = made("Uint8Array", float(3));
    call("copyBytesToJS", bytes, ...text("hi\n"), 0n);
    method(get(GLOBAL, "fs"), "write", float(1), bytes, ZERO, NULL, wrapped(5));
    method(get(GLOBAL, "fs"), "open", ZERO, wrapped(6));
    expect(world.events).toEqual([
      "1: 7",
      "2: 2,5",
      "3: 3,64,7,1",
      "4: ",
      "hi",
      "5: ,3",
      "6: [object Object]",
    ]);
  });

  it("ends with its exit code, or with its panic and the function in it", () => {
    const { world, call, text } = started();
    const print = (part: string) => call("wasmWrite", 2n, ...text(part));
    for (const part of ["main.early(", ")\n"]) print(part);
    expect(() => call("wasmExit", 3n)).toThrow(
      expect.objectContaining({ message: "main() exited with code 3", stack: "" }),
    );
    print(
      "panic: lost\nruntime.gopanic(0x1)\nmain.(*node).ack(0x2)\nmain.main()\nfatal error: next\n",
    );
    expect(() => call("wasmExit", 2n)).toThrow(/^panic: lost in main\.\(\*node\)\.ack$/);
    expect(world.events.slice(0, 2)).toEqual(["main.early()", "panic: lost"]);
    expect(() => call("future")).toThrow("this version of Go needs runtime.future");
  });
});
