/**
 * Stops a process that runs a benchmark file, or its Vite plugins, when it lacks data, settings or access that the project's
 * own run has. It tells the parent and halts, so the file cannot catch an error, and then be timed on other work.
 */
import { subscribe } from "node:diagnostics_channel";
import { errorMonitor } from "node:events";
import { createRequire, syncBuiltinESMExports } from "node:module";
import type { Socket } from "node:net";
import type { WASIOptions } from "node:wasi";
import { BroadcastChannel, isMainThread } from "node:worker_threads";
import { onServiceThread } from "../../../shared/service-thread.js";
import { terminalOnly } from "../../../shared/terminal-only.js";
import { interceptCalls, interceptFs } from "../../sides/copies/intercept.js";
import type { SideGuard } from "../../sides/copies/origins.js";
import { watchMissedFiles, watchPointers } from "../../sides/copies/reads.js";
import { inspection } from "../../project/inspection.js";
import type { Protection } from "../../project/protection.js";
import { watchLinks } from "./links.js";
import type { Stop } from "./stops.js";

/** What a child may send between its replies. */
export interface GuardNotice {
  readonly stop?: Stop;
  /** Set with `stop` if the process waits to be killed. */
  readonly isHalted?: true;
  /** The addresses that an isolated process has tried in vain, and never reached. */
  readonly unreached?: readonly string[];
}

/** The parent kills a halted process at once. Without a parent, the process ends itself after this time. */
const HALT_MS_MAX = 30_000;
/** The words for the scopes of Node's permission model. */
const SCOPES = {
  fs: "a write",
  net: "the network",
  child: "a program",
  worker: "a thread",
  ffi: "a native library",
};
/** The model disables these functions of node:fs, and publishes no refusal. */
const DISABLED = ["fsync", "fdatasync", "fchmod", "fchown", "futimes"];
const UNREACHABLE = /^(ECONNREFUSED|ENETUNREACH|EAI_AGAIN|ENOTFOUND)$/;

const protection = process.env["HEARSAY_PROTECTION"] as Protection | undefined;
export const isIsolated = protection === "isolated";
/** Whether this process has the user's real data, so that its file must run to its end. */
export const isOneAtATime = protection === "one at a time";
// Only the parent acts on Ctrl-C, which a Windows console sends to all of its processes.
if (protection !== undefined) process.on("SIGINT", () => undefined);

let sendToParent: ((message: object, done: () => void) => unknown) | undefined =
  process.send?.bind(process);
/** The parent may have gone, while the file still runs to its end. */
export const send = (message: object): void => void sendToParent?.(message, () => undefined);

/** Only the main thread reaches the parent, so it passes on what the others send. Call it in each. */
export function relayThreads(): void {
  const channel = new BroadcastChannel("hearsay's guard");
  if (isMainThread) channel.onmessage = ({ data }) => send(data as GuardNotice);
  else sendToParent = channel.postMessage.bind(channel);
  channel.unref();
}

let currentSuite: (() => string) | undefined;
let isRestricted = false;

interface Guarded {
  /** Set for a file that hearsay has found, and does not confine. Any other may lack an ignored file. */
  readonly isGuarded?: boolean | undefined;
  readonly guard?: SideGuard | undefined;
}

/** @param suite gives the file for which the process works now */
export function installGuard(suite: () => string, { isGuarded, guard }: Guarded): void {
  if (currentSuite !== undefined) return;
  currentSuite = suite;
  if (isIsolated) watchConnections();
  if (guard === undefined) return;
  watchPointers(guard.trees, (name) => (isOneAtATime ? report : halt)("data", name));
  if (isGuarded && guard.ignored.length > 0) watchMissedFiles(guard, (name) => halt("file", name));
  syncBuiltinESMExports();
}

/** A benchmark may have to try several times to reach a server that it has started, so the parent decides at each reply. */
function watchConnections(): void {
  const unreached = new Map<number | string, string>();
  const reached = new Set<number | string>();
  const tell = (): void => send({ unreached: [...unreached.values()] } satisfies GuardNotice);
  const onError = (error: Error & { errors?: Error[] }): void => {
    const { code, hostname, address, port } = (error.errors?.at(-1) ?? error) as ConnectError;
    const host = hostname ?? address;
    if (!UNREACHABLE.test(code ?? "") || reached.has(port ?? host)) return;
    unreached.set(port ?? host, port === undefined ? host : `${host}:${port}`);
    tell();
  };
  function onConnect(this: Socket): void {
    if (this.remotePort === undefined) return;
    reached.add(this.remotePort);
    if (unreached.delete(this.remotePort)) tell();
  }
  subscribe("net.client.socket", (message) => {
    const { socket } = message as { socket: Socket };
    socket.on(errorMonitor, onError).on("connect", onConnect);
  });
}

interface ConnectError extends NodeJS.ErrnoException {
  readonly hostname?: string;
  /** An IP address, or the path of a Unix socket. */
  readonly address: string;
  readonly port?: number;
}

/** Starts the esbuild of the tool at this path or URL while that is allowed. The tool then reuses its process. */
export async function startEsbuildOf(tool: string, { isSync = false } = {}): Promise<void> {
  const esbuild = createRequire(tool)("esbuild") as Record<
    "transform" | "transformSync",
    (code: string) => unknown
  >;
  if (isSync) esbuild.transformSync("");
  else await esbuild.transform("");
}

/**
 * Under Node's permission model: gives up the rights that only hearsay and the project's compiler have needed, and from
 * then on halts at any refusal. Call it before any other code of the project is loaded.
 */
export function restrict({ isViteServer = false, keepsThreads = false } = {}): void {
  if (protection !== "restricted" || isRestricted) return;
  isRestricted = true;
  // This waits for the start of hearsay's thread, which would otherwise disturb the measuring of memory.
  if (!isViteServer && !keepsThreads) onServiceThread("() => {}");
  for (const scope of ["net", "child"]) process.permission.drop(scope);
  if (!keepsThreads) process.permission.drop("worker");
  const refuse = (what: string, resource?: unknown): void =>
    halt(
      "access",
      typeof resource === "string" && resource ? `${what} (${terminalOnly(resource)})` : what,
    );
  let isOnlyAsking = false;
  for (const [scope, what] of Object.entries(SCOPES))
    subscribe(`node:permission-model:${scope}`, (message) => {
      if (isOnlyAsking) return;
      const { permission, resource } = message as { permission: string; resource: string };
      // Only a link needs the right to all files.
      refuse(permission === "FileSystem" ? "a symbolic link" : what, resource);
    });
  // Node publishes a refusal also for this question.
  const has = process.permission.has.bind(process.permission);
  process.permission.has = (...question) => {
    isOnlyAsking = true;
    try {
      return has(...question);
    } finally {
      isOnlyAsking = false;
    }
  };
  // The model does not see what a WASI program does in a folder.
  const wasi = inspection.asHarnessWork(() => process.getBuiltinModule("node:wasi"));
  wasi.WASI = class extends wasi.WASI {
    constructor(options: WASIOptions) {
      if (Object.keys(options?.preopens ?? {}).length > 0) refuse("a folder for WASI");
      super(options);
    }
  };
  watchLinks((path) => refuse(SCOPES.fs, path));
  for (const name of DISABLED) interceptFs(name, () => refuse(name));
  if (!isViteServer) interceptCalls(process, "dlopen", (_, file) => refuse("an add-on", file));
  syncBuiltinESMExports();
}

export let hasReported = false;

/** Has the file left out, but lets it go on. */
export function report(lacks: Stop["lacks"], name: string): void {
  hasReported = true;
  send({ stop: { suite: currentSuite!(), lacks, name } } satisfies GuardNotice);
}

export function halt(lacks: Stop["lacks"], name: string): void {
  send({ stop: { suite: currentSuite!(), lacks, name }, isHalted: true } satisfies GuardNotice);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, HALT_MS_MAX);
  process.kill(process.pid, "SIGKILL");
}
