/** Starts and stops the Vite processes, one per folder whose benchmarks need Vite. */
import { tmpdir } from "node:os";
import { join } from "node:path";
import { AskedProcess, forkChild } from "../../processes/asked-process.js";
import type { BenchSearch, FoundBenches } from "./messages.js";
import { viteProjectOf } from "./project.js";

/** Tells the server to listen on this socket path. */
interface Listen {
  readonly listen: string;
}
class ViteProcess extends AskedProcess<Listen, { readonly failure?: string }> {}

const SERVER = { file: ["measure", "vite-server.js"], flags: [] };

const servers = new Map<string, { readonly socket: Promise<string>; stop(): void }>();
let startedServers = 0;

/** The socket that serves the suite's modules, or null if Node loads them. */
export async function viteSocket(root: string, suite: string): Promise<string | null> {
  if (viteProjectOf(root, suite) === null) return null;
  if (!servers.has(root)) start(root, startedServers++);
  return servers.get(root)!.socket;
}

/** A configuration is the user's code, so it is loaded in a separate process. */
export async function askForBenchFiles(search: BenchSearch): Promise<FoundBenches> {
  const child = forkChild({ ...SERVER, cwd: search.project.root });
  const server = new AskedProcess<BenchSearch, FoundBenches & { failure?: string }>(child);
  return server.ask(search).finally(() => server.stop());
}

/** Ends the vite of a folder, so that files are read again. */
export function stopVite(root: string): void {
  servers.get(root)?.stop();
  servers.delete(root);
}

function start(root: string, index: number): void {
  const name = `hearsay-vite-${process.pid}-${index}`;
  const listen =
    process.platform === "win32" ? `\\\\.\\pipe\\${name}` : join(tmpdir(), `${name}.sock`);
  const child = forkChild({ ...SERVER, cwd: root });
  // The child ends with this process, and must not keep it alive.
  child.unref();
  child.channel?.unref();
  const socket = new ViteProcess(child).ask({ listen }).then(() => listen);
  servers.set(root, { socket, stop: () => void (child.connected && child.disconnect()) });
}
