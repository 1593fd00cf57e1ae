/**
 * A node's simulated `process`, `console` and node:os. They hide the real machine, so trials are the same everywhere.
 * `running()` is the event loop of the node whose code is executing, and `running().events` is that node's `process`.
 */
import { Console } from "node:console";
import { EventEmitter } from "node:events";
import type * as Fs from "node:fs";
import { constants } from "node:os";
import realProcess from "node:process";
import { format, parseEnv } from "node:util";
import { MS_PER_S } from "../../../shared/units.js";
import { addressOf, hostnameOf, LOOPBACK } from "./addresses.js";
import { hrtime, uptimeMs } from "./clock.js";
import { INSTEAD, refused } from "./errors.js";
import { perNode, running, type Callback } from "./loop.js";
import { ownCopy } from "./stand-ins.js";
import { ownStdio, print } from "./stdio.js";

const MACHINE_MEMORY_BYTES = 2 ** 32;
/** The uid and gid of every node. */
export const USER = 1000;

/**
 * Logs a warning. Kinds that Node emits only once per thread are dropped, so that logs do not depend on earlier trials.
 */
export function emitWarning(warning: string | Error, kind?: string | { type?: string }): void {
  const kindName = typeof kind === "object" ? kind.type : kind;
  const name = typeof warning === "string" ? (kindName ?? "Warning") : warning.name;
  if (name === "DeprecationWarning" || name === "ExperimentalWarning") return;
  const error = typeof warning === "string" ? Object.assign(new Error(warning), { name }) : warning;
  print(`${name}: ${error.message}\n`);
  realProcess.nextTick(() => running().events?.emit("warning", error));
}

/** Replaces `process.exit`. It ends the node, and then throws to stop the code that called it. */
function exit(requestedCode?: number): never {
  const code = requestedCode ?? running().events?.exitCode ?? 0;
  const error = new Error(`the node called process.exit(${code})`);
  running().exit(error, code);
  throw error;
}

/** The memory use of an idle process. Real figures would differ between runs. */
const MEMORY_USAGE = {
  rss: 2 ** 26,
  heapTotal: 2 ** 24,
  heapUsed: 2 ** 23,
  external: 0,
  arrayBuffers: 0,
};
const userId = (): number => USER;

/** The members of `process` of which each node gets its own copy on first use. */
const COPIED_PER_NODE = {
  versions: realProcess.versions,
  release: realProcess.release,
  features: realProcess.features,
  config: { target_defaults: {}, variables: {} },
  hrtime,
};

/** The members of `process` that are the same for all nodes. */
const SHARED_PROCESS_MEMBERS = {
  title: "node",
  platform: "linux",
  arch: "x64",
  pid: 1,
  ppid: 0,
  execPath: "/usr/bin/node",
  version: realProcess.version,
  cwd: () => "/",
  umask: () => 0o22,
  nextTick: (callback: Callback, ...values: unknown[]) => realProcess.nextTick(callback, ...values),
  uptime: () => uptimeMs() / MS_PER_S,
  memoryUsage: Object.assign(() => ({ ...MEMORY_USAGE }), { rss: () => MEMORY_USAGE.rss }),
  constrainedMemory: () => 0,
  availableMemory: () => MACHINE_MEMORY_BYTES,
  getuid: userId,
  geteuid: userId,
  getgid: userId,
  getegid: userId,
  getgroups: () => [USER],
  argv0: "node",
  exitCode: undefined,
  // Packages with native add-ons use this to detect the C library.
  report: { getReport: () => ({ header: {}, sharedObjects: [] }) },
  ...Object.fromEntries(
    "resourceUsage getActiveResourcesInfo setuid setgid setUncaughtExceptionCaptureCallback"
      .split(" ")
      .map((name) => [name, refused(`process.${name}`, INSTEAD.none)]),
  ),
  cpuUsage: () => ({ user: 0, system: 0 }),
  threadCpuUsage: () => ({ user: 0, system: 0 }),
  emitWarning,
  exit,
  abort: () => exit(134), // 128 + SIGABRT
  kill: refused("process.kill", "call process.exit(), or use --kill"),
  chdir: refused("process.chdir", "use absolute paths"),
  binding: refused("process.binding", INSTEAD.none),
  dlopen: refused("a native add-on", "use a JavaScript or WebAssembly package"),
  [Symbol.toStringTag]: "process",
};

/** Describes a property that `get` computes when it is read, until the node overwrites it. */
function lazyProperty(name: string, get: () => unknown): PropertyDescriptor {
  function set(this: object, value: unknown): void {
    Object.defineProperty(this, name, { value, writable: true });
  }
  return { get, set, enumerable: true, configurable: true };
}

/** Lazily created members of `process`. The getters are own properties, so that `import { stdout }` finds them. */
const LAZY_MEMBERS: PropertyDescriptorMap = {};
for (const name of ["stdin", "stdout", "stderr"] as const)
  LAZY_MEMBERS[name] = lazyProperty(name, () => ownStdio()[name]);
for (const [name, value] of Object.entries(COPIED_PER_NODE))
  LAZY_MEMBERS[name] = lazyProperty(name, () => ownCopy(name, value));

/** The environment variables that the node read while they were unset, for a warning if they are set too late. */
export const unsetVariables = perNode(() => new Set<PropertyKey>());

/** The handler behind `process.env`. It records reads of unset variables and, as Node does, stores only strings. */
const ENV: ProxyHandler<Record<PropertyKey, unknown>> = {
  get: (values, name) => {
    const value = values[name];
    if (value !== undefined && value !== null) return value;
    unsetVariables().add(name);
    return undefined;
  },
  set: (values, name, value) => Reflect.set(values, name, String(value)),
};

/** A new `process` for the running node. */
export function newProcess(getBuiltinModule: (name: string) => unknown): object {
  const process = new EventEmitter();
  running().events = process;
  const argv = [SHARED_PROCESS_MEMBERS.execPath, "/node.js"];
  const env = new Proxy({}, ENV);
  const loadEnvFile = (path = ".env"): void => {
    const text = (getBuiltinModule("fs") as typeof Fs).readFileSync(path, "utf8");
    // As in Node, variables that are already set take precedence over the file.
    Object.assign(env, { ...parseEnv(text), ...env });
  };
  const perProcess = { env, argv, execArgv: [], getBuiltinModule, loadEnvFile };
  Object.assign(process, SHARED_PROCESS_MEMBERS, perProcess);
  return Object.defineProperties(process, LAZY_MEMBERS);
}

/**
 * An instance of Node's `Console` on the running node's streams. It is created only when needed, because it and its
 * streams cost 10 kB and make logging much slower.
 */
const fullConsole = perNode(() => {
  const { stdout, stderr } = ownStdio();
  return new Console({ stdout, stderr, colorMode: false });
});
const consoleTimers = perNode(() => new Map<string, number>());

function printTime(label = "default"): void {
  const startMs = consoleTimers().get(label);
  if (startMs !== undefined) print(`${label}: ${uptimeMs() - startMs}ms\n`);
}

/** The methods that print one line, each with its file descriptor: 1 for stdout, 2 for stderr. */
const FD_BY_METHOD = { log: 1, info: 1, warn: 2, error: 2, debug: 1 } as const;
type LineMethodName = keyof typeof FD_BY_METHOD;

/**
 * Prints a line, bypassing the slow Console until the node has an output stream. Until then, the node cannot have
 * patched `write` or started a console group.
 */
function printLine(name: LineMethodName, values: unknown[]): void {
  const stdio = ownStdio();
  if (stdio.hasOutputStream) fullConsole()[name](...values);
  else stdio.writeText(FD_BY_METHOD[name], `${format(...values).toWellFormed()}\n`);
}

type ConsoleMethod = (...values: unknown[]) => void;

function lineMethod(name: LineMethodName): ConsoleMethod {
  return (...values) => printLine(name, values);
}

/** A method that always uses the node's `Console`. */
function delegatedMethod(name: keyof Console): ConsoleMethod {
  return (...values) => (fullConsole()[name] as ConsoleMethod)(...values);
}

const CONSOLE = {
  log: lineMethod("log"),
  info: lineMethod("info"),
  warn: lineMethod("warn"),
  error: lineMethod("error"),
  debug: lineMethod("debug"),
  dir: delegatedMethod("dir"),
  dirxml: delegatedMethod("dirxml"),
  table: delegatedMethod("table"),
  assert: delegatedMethod("assert"),
  count: delegatedMethod("count"),
  countReset: delegatedMethod("countReset"),
  group: delegatedMethod("group"),
  groupCollapsed: delegatedMethod("groupCollapsed"),
  groupEnd: delegatedMethod("groupEnd"),
  clear: delegatedMethod("clear"),
  trace: (...values: unknown[]) => fullConsole().error(new Error(values.join(" "))),
  time: (label = "default") => void consoleTimers().set(label, uptimeMs()),
  timeLog: printTime,
  timeEnd: (label = "default") => {
    printTime(label);
    consoleTimers().delete(label);
  },
  timeStamp: () => undefined,
  Console,
};

/** Objects that are shallow-copied for each node, so their functions are shared. */
export const SHARED_BY_NODES = [SHARED_PROCESS_MEMBERS, CONSOLE];

/** The `console` of the running node. */
export const ownConsole = perNode(() => ({ ...CONSOLE }));

function networkInterfaces(): object {
  const entry = (address: string, netmask: string, bits: number) => ({
    address,
    netmask,
    family: "IPv4",
    mac: "00:00:00:00:00:00",
    internal: address === LOOPBACK,
    cidr: `${address}/${bits}`,
  });
  return {
    lo: [entry(LOOPBACK, "255.0.0.0", 8)],
    eth0: [entry(addressOf(running().id), "255.254.0.0", 15)],
  };
}

export const os = {
  EOL: "\n",
  devNull: "/dev/null",
  constants,
  hostname: () => hostnameOf(running().id),
  networkInterfaces,
  platform: () => SHARED_PROCESS_MEMBERS.platform,
  arch: () => SHARED_PROCESS_MEMBERS.arch,
  type: () => "Linux",
  machine: () => "x86_64",
  release: () => "6.0.0",
  version: () => "simulated",
  endianness: () => "LE",
  homedir: () => "/",
  tmpdir: () => "/tmp",
  userInfo: () => ({ uid: USER, gid: USER, username: "node", homedir: "/", shell: null }),
  availableParallelism: () => 1,
  cpus: () => [
    { model: "simulated", speed: 0, times: { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 } },
  ],
  loadavg: () => [0, 0, 0],
  totalmem: () => MACHINE_MEMORY_BYTES,
  freemem: () => MACHINE_MEMORY_BYTES,
  uptime: SHARED_PROCESS_MEMBERS.uptime,
};
