/** A node's simulated `process`, `console` and node:os. They hide the real machine, so trials are the same everywhere. */
import { Console } from "node:console";
import { EventEmitter } from "node:events";
import type * as Fs from "node:fs";
import { constants } from "node:os";
import real from "node:process";
import { format, parseEnv } from "node:util";
import { MS_PER_S } from "../../shared/units.js";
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
  real.nextTick(() => running().events?.emit("warning", error));
}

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
  versions: real.versions,
  release: real.release,
  features: real.features,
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
  version: real.version,
  cwd: () => "/",
  umask: () => 0o22,
  nextTick: (callback: Callback, ...values: unknown[]) => real.nextTick(callback, ...values),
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
  emitWarning,
  exit,
  abort: () => exit(134), // 128 + SIGABRT
  kill: refused("process.kill", "call process.exit(), or use --kill"),
  chdir: refused("process.chdir", "use absolute paths"),
  binding: refused("process.binding", INSTEAD.none),
  dlopen: refused("a native add-on", "use a JavaScript or WebAssembly package"),
  [Symbol.toStringTag]: "process",
};

/** Defines a lazy property that the node may overwrite. */
const onDemand = (name: string, get: () => unknown): [string, PropertyDescriptor] => {
  function set(this: object, value: unknown): void {
    Object.defineProperty(this, name, { value, writable: true });
  }
  return [name, { get, set, enumerable: true, configurable: true }];
};

/** Lazily created members of `process`. The getters are own properties, so that `import { stdout }` finds them. */
const ON_DEMAND = Object.fromEntries([
  ...(["stdin", "stdout", "stderr"] as const).map((name) => onDemand(name, () => ownStdio()[name])),
  ...Object.entries(COPIED_PER_NODE).map(([name, value]) =>
    onDemand(name, () => ownCopy(name, value)),
  ),
]);

/** The environment variables that the node read while they were unset. */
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
  const events = new EventEmitter();
  running().events = events;
  const argv = [SHARED_PROCESS_MEMBERS.execPath, "/node.js"];
  const env = new Proxy({}, ENV);
  const loadEnvFile = (path = ".env"): void => {
    const text = (getBuiltinModule("fs") as typeof Fs).readFileSync(path, "utf8");
    Object.assign(env, { ...parseEnv(text), ...env });
  };
  const perProcess = { env, argv, execArgv: [], getBuiltinModule, loadEnvFile };
  return Object.defineProperties(
    Object.assign(events, SHARED_PROCESS_MEMBERS, perProcess),
    ON_DEMAND,
  );
}

/** Created on demand: a Console and its streams cost 10 kB and make logging much slower, and most nodes need neither. */
const realConsole = perNode(() => {
  const { stdout, stderr } = ownStdio();
  return new Console({ stdout, stderr, colorMode: false });
});
const consoleTimers = perNode(() => new Map<string, number>());

function printTime(label = "default"): void {
  const startMs = consoleTimers().get(label);
  if (startMs !== undefined) print(`${label}: ${uptimeMs() - startMs}ms\n`);
}

/** Methods that always go to the real Console. They are typed as "log" so that they accept any arguments. */
const DELEGATED_METHODS =
  "dir dirxml table assert count countReset group groupCollapsed groupEnd clear".split(
    " ",
  ) as "log"[];
const FD_BY_METHOD = { log: 1, info: 1, warn: 2, error: 2, debug: 1 } as const;

/**
 * Prints a line, bypassing the slow Console until the node has an output stream. Until then, the node cannot have
 * patched `write` or started a console group.
 */
function printLine(name: keyof typeof FD_BY_METHOD, values: unknown[]): void {
  const stdio = ownStdio();
  if (stdio.hasOutputStream) realConsole()[name](...values);
  else stdio.writeText(FD_BY_METHOD[name], `${format(...values).toWellFormed()}\n`);
}

const CONSOLE = {
  ...Object.fromEntries(
    (Object.keys(FD_BY_METHOD) as "log"[]).map((name) => [
      name,
      (...values: unknown[]) => printLine(name, values),
    ]),
  ),
  ...Object.fromEntries(
    DELEGATED_METHODS.map((name) => [
      name,
      (...values: unknown[]) => realConsole()[name](...values),
    ]),
  ),
  trace: (...values: unknown[]) => realConsole().error(new Error(values.join(" "))),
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
