/**
 * Starts and stops the servers: child processes that run the user's Vite, one per project folder. A process that times
 * a suite gets its transformed modules from the server, through a local socket.
 */
import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { guardOf, writableIn, type SideGuard } from "../../../sides/copies/origins.js";
import { AskedProcess, forkChild } from "../../processes/asked-process.js";
import { untilChanged } from "../../../sides/caches.js";
import type { BenchSearch, FoundBenches } from "./messages.js";
import { parentsOf, realPath } from "../../../project/disk.js";
import { PACKAGES } from "../../../project/manifests.js";
import { viteProjectOf, type ViteConfig } from "../../../project/vite.js";

/** Tells the server to listen on a socket. */
export interface Listen {
  readonly listens: true;
  readonly guard: SideGuard | undefined;
  readonly isGuarded?: boolean;
  readonly config?: ViteConfig | undefined;
  /** The values of Vitest's --project. */
  readonly projects?: readonly string[] | undefined;
}

/** What the project's script sets. A configuration may read its variables. */
interface Scripted extends Pick<Listen, "config" | "projects" | "isGuarded"> {
  readonly env: NodeJS.ProcessEnv;
}

/** A server's IPC channel: `ask` sends a request and awaits the reply. */
class ViteProcess extends AskedProcess<
  Listen,
  { readonly failure?: string; readonly socket: string }
> {}

/** The server's script, as path segments within hearsay's build output, and its Node flags. */
const SERVER = { file: ["measure", "vite-server.js"], flags: [], isViteServer: true } as const;

interface Server {
  /** Resolves to the socket's path once the server listens. */
  readonly socket: Promise<string>;
  /** True once the guard has stopped it. */
  isKilled(): boolean;
  stop(): void;
}

/** The running servers, by project folder and then by what their script sets. */
const servers = new Map<string, Map<string, Server>>();

/** The path of the socket that serves the suite's modules, or null if Node loads them. Starts the server if needed. */
export async function viteSocket(
  root: string,
  suite: string,
  scripted: Scripted,
): Promise<string | null> {
  if (viteProjectOf(root, suite) === null) return null;
  if (!servers.has(root)) untilChanged(root, () => stopVite(root));
  const ofFolder = servers.getOrInsert(root, new Map<string, Server>());
  const key = JSON.stringify(scripted);
  if (ofFolder.get(key)?.isKilled() !== false) ofFolder.set(key, start(root, suite, scripted));
  return ofFolder.get(key)!.socket;
}

/**
 * Finds the files that `vitest bench` would run. The configuration is the user's code, so a temporary server loads it.
 */
export async function askForBenchFiles(search: BenchSearch): Promise<FoundBenches> {
  const configs = search.scripts.filter((file) => /vite.*\.(config|workspace)/.test(file));
  const writable = [search.project.config ?? [], configs].flat().flatMap(bundleFolderOf);
  const child = forkChild({
    ...SERVER,
    cwd: search.project.root,
    writable: [...new Set(writable)],
  });
  const server = new AskedProcess<BenchSearch, FoundBenches & { failure?: string }>(child);
  return server.ask(search).finally(() => server.stop());
}

/** Vite bundles a configuration into this folder of the nearest node_modules, which may lie outside a copy. */
function bundleFolderOf(config: string): string[] {
  const packages = parentsOf(config)
    .map((folder) => join(folder, PACKAGES))
    .findLast(existsSync);
  if (packages === undefined) return [];
  const folder = join(packages, ".vite-temp");
  try {
    mkdirSync(folder, { recursive: true });
    return [realPath(folder)];
  } catch {
    // The user's own Vite cannot write there either.
    return [];
  }
}

/** Stops a folder's server. Vite caches modules, so only a new server sees changed files. */
function stopVite(root: string): void {
  for (const server of servers.get(root)?.values() ?? []) server.stop();
  servers.delete(root);
}

function start(root: string, suite: string, { env, ...named }: Scripted): Server {
  const writable = writableIn(root)?.concat(bundleFolderOf(join(root, suite)));
  const child = forkChild({ ...SERVER, cwd: root, env: { ...process.env, ...env }, writable });
  // The child ends with this process, and must not keep it alive.
  child.unref();
  child.channel?.unref();
  const server = new ViteProcess(child);
  const socket = guardOf(root, env)
    .then((guard) => server.ask({ listens: true, guard, ...named }))
    .then((reply) => reply.socket);
  // The server exits when its IPC channel closes.
  const stop = (): void => {
    if (child.connected) child.disconnect();
  };
  return { socket, stop, isKilled: () => child.killed };
}
