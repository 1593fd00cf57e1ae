/** Runs a bundle in a new process of an engine. However it ends, no process, server or folder remains. */
import { spawn, spawnSync, type ChildProcess } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { browserLaunch, type Launch } from "./browsers.js";
import { isBrowser, type Engine } from "./find.js";
import { MESSAGE_PREFIX, type Job, type Message, type Outcome } from "./messages.js";
import { serveBundle, type BundleServer } from "./server.js";

/** A process that is silent for this long counts as hung. Its start, and each single call, must take less. */
const SILENCE_MS_MAX = 60_000;
/** The wait for killed processes to close their pipes. Until then they may still write to their folder. */
const CLOSE_MS_MAX = 3000;
const STDERR_CHARS_MAX = 4000;

interface RunOptions {
  readonly cwd: string;
  readonly signal: AbortSignal;
  readonly silenceMs?: number;
}

export async function runInEngine(
  { engine, program }: Engine,
  bundle: string,
  job: Job,
  { cwd, signal, silenceMs = SILENCE_MS_MAX }: RunOptions,
): Promise<Outcome> {
  // The first event settles the outcome: a result, a failure, a timeout or an interruption. Later ones are ignored.
  const { promise: outcome, resolve } = Promise.withResolvers<Outcome>();
  const fail = (reason: string): void => resolve({ status: "failed", reason });
  const watchdog = setTimeout(
    fail,
    silenceMs,
    `it did not respond for ${silenceMs / 1000} s`,
  ).unref();
  const onMessage = (message: Message): void => {
    if (message.status === "alive") watchdog.refresh();
    else resolve(message);
  };
  const interrupt = (): void => fail("interrupted");
  const folder = mkdtempSync(join(tmpdir(), "hearsay-engine-"));
  const removeFolder = (): void => rmSync(folder, { recursive: true, force: true, maxRetries: 10 });
  let server: BundleServer | undefined;
  signal.addEventListener("abort", interrupt);
  if (signal.aborted) interrupt();
  // A second Ctrl-C exits at once, without running the `finally` block.
  process.on("exit", removeFolder);
  try {
    if (isBrowser(engine)) server = await serveBundle(bundle, job, onMessage);
    const launch = server
      ? browserLaunch(engine, server.url, folder)
      : scriptLaunch(bundle, job, folder);
    const stop = startEngine(program, { ...launch, cwd }, onMessage);
    const settled = await outcome;
    await stop();
    return settled;
  } finally {
    clearTimeout(watchdog);
    signal.removeEventListener("abort", interrupt);
    process.off("exit", removeFolder);
    server?.close();
    removeFolder();
  }
}

function scriptLaunch(bundle: string, job: Job, folder: string): Launch {
  const script = join(folder, "bundle.mjs");
  writeFileSync(script, bundle);
  // Bun would install a missing package, cache the bundle and upload a crash report.
  const forBun = {
    BUN_OPTIONS: "--no-install",
    BUN_RUNTIME_TRANSPILER_CACHE_PATH: "0",
    DO_NOT_TRACK: "1",
  };
  return {
    args: [script],
    env: { ...forBun, NO_COLOR: "1", HEARSAY_ENGINE_JOB: JSON.stringify(job) },
  };
}

/** @returns a function that ends the process and all that it has started */
export function startEngine(
  program: string,
  { args, env, cwd }: Launch,
  onMessage: (message: Message) => void,
): () => Promise<void> {
  const child = spawn(program, args, {
    cwd,
    env: { ...process.env, ...env },
    stdio: ["ignore", "pipe", "pipe"],
    // Its own group can be killed as a whole, and does not get the terminal's Ctrl-C.
    detached: process.platform !== "win32",
  });
  const kill = (): void => killGroup(child);
  const closed = new Promise((resolve) => child.on("close", resolve));
  let stderr = "";
  process.prependListener("exit", kill);
  createInterface({ input: child.stdout }).on("line", (line) => {
    if (line.startsWith(MESSAGE_PREFIX))
      onMessage(JSON.parse(line.slice(MESSAGE_PREFIX.length)) as Message);
  });
  child.stderr.on(
    "data",
    (data: Buffer) => (stderr = (stderr + String(data)).slice(-STDERR_CHARS_MAX)),
  );
  child.on("error", ({ message }) => onMessage({ status: "failed", reason: message }));
  // Processes that the engine has started may outlive it and keep its pipes open.
  child.on("exit", kill);
  // Every end is reported as a failure. The caller ignores it if the result has already arrived.
  child.on("close", (code, signal) => {
    const cause = /^\w*error\b.*|\bfatal\b.*/im.exec(stderr)?.[0];
    const reason = `its process ended (${signal ?? `exit ${code}`})${cause ? `: ${cause}` : ""}`;
    onMessage({ status: "failed", reason });
  });
  return async () => {
    process.off("exit", kill);
    kill();
    await Promise.race([closed, sleep(CLOSE_MS_MAX, undefined, { ref: false })]);
    child.stdout.destroy();
    child.stderr.destroy();
  };
}

function killGroup({ pid, exitCode }: ChildProcess): void {
  if (pid === undefined) return;
  try {
    if (process.platform !== "win32") process.kill(-pid, "SIGKILL");
    else if (exitCode === null) spawnSync("taskkill", ["/pid", String(pid), "/t", "/f"]);
  } catch {
    // The group has already ended.
  }
}
