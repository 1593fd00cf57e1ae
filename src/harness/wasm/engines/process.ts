/**
 * Runs bundles in a new process of an engine. However that ends, no process, server or folder remains. If hearsay
 * itself is killed, the engine ends too, and a later run removes the folder (`sweepKilled`).
 */
import { spawn, spawnSync, type ChildProcess } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { artifact } from "../../../shared/artifacts.js";
import { browserLaunch, type Launch } from "./browsers.js";
import { isBrowser, type Engine } from "./find.js";
import { MESSAGE_PREFIX, type Files, type Message, type Outcome, type Work } from "./messages.js";
import { serveBundle, type BundleServer } from "./server.js";

/** A process that is silent for this long counts as hung. Its start, and each single call, must take less. */
const SILENCE_MS_MAX = 60_000;
/** The wait for killed processes to close their pipes. Until then they may still write to their folder. */
const CLOSE_MS_MAX = 3000;
const STDERR_CHARS_MAX = 4000;
/**
 * A shell script that becomes the engine ("$@"), and leaves a guard in its process group. The guard reads a pipe from
 * hearsay. The system closes that however hearsay ends, and the guard then kills the group.
 */
const GUARDED = `exec 3<&0 </dev/null
(read -r line <&3; kill -s KILL 0) >/dev/null 2>&1 &
exec "$@" 3<&-`;

interface RunOptions {
  readonly cwd: string;
  readonly signal: AbortSignal;
  readonly silenceMs?: number;
}

/** @returns the outcome of each of `work.bundles` */
export async function runInEngine(
  { engine, program }: Engine,
  files: Files,
  work: Work,
  { cwd, signal, silenceMs = SILENCE_MS_MAX }: RunOptions,
): Promise<Outcome[]> {
  // A bundle's first event settles it: a result, a failure, a timeout or an interruption. Later ones are ignored.
  const outcomes = work.bundles.map(() => Promise.withResolvers<Outcome>());
  const settle = (outcome: Outcome, bundle?: string): void =>
    work.bundles.forEach((name, at) => (bundle ?? name) === name && outcomes[at]!.resolve(outcome));
  const fail = (reason: string): void => settle({ status: "failed", reason });
  const watchdog = setTimeout(
    fail,
    silenceMs,
    `it did not respond for ${silenceMs / 1000} s`,
  ).unref();
  const onMessage = (message: Message): void => {
    if (message.status === "alive") return void watchdog.refresh();
    const { bundle, ...outcome } = message;
    if (bundle !== undefined) watchdog.refresh();
    settle(outcome, bundle);
  };
  const interrupt = (): void => fail("interrupted");
  const folder = mkdtempSync(join(tmpdir(), `hearsay-engine-${process.pid}-`));
  const removeFolder = (): void => rmSync(folder, { recursive: true, force: true, maxRetries: 10 });
  let server: BundleServer | undefined;
  signal.addEventListener("abort", interrupt);
  if (signal.aborted) interrupt();
  // A second Ctrl-C exits at once, without running the `finally` block.
  process.on("exit", removeFolder);
  try {
    if (isBrowser(engine)) server = await serveBundle(files, work, onMessage);
    const launch = server
      ? browserLaunch(engine, server.url, folder)
      : scriptLaunch(files, work, folder);
    const stop = startEngine(program, { ...launch, cwd }, onMessage);
    const settled = await Promise.all(outcomes.map(({ promise }) => promise));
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

function scriptLaunch(files: Files, work: Work, folder: string): Launch {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const folderUrl = `${pathToFileURL(folder).href}/`;
  // Bun would install a missing package, take NODE_ENV from a .env file, cache the bundle and upload a crash report.
  const forBun = {
    BUN_OPTIONS: "--no-install --no-env-file",
    BUN_RUNTIME_TRANSPILER_CACHE_PATH: "0",
    DO_NOT_TRACK: "1",
  };
  return {
    args: [artifact("measure", "engine-process.js")],
    env: { ...forBun, NO_COLOR: "1", HEARSAY_ENGINE_WORK: JSON.stringify({ ...work, folderUrl }) },
  };
}

/** @returns a function that ends the process and all that it has started */
export function startEngine(
  program: string,
  { args, env, cwd }: Launch,
  onMessage: (message: Message) => void,
): () => Promise<void> {
  // Windows has no process groups. There, libuv puts the child into a job object that ends with this process.
  const hasGroups = process.platform !== "win32";
  const guard = hasGroups ? ["/bin/sh", "-c", GUARDED, "hearsay-engine"] : [];
  const [command, ...words] = [...guard, program, ...args];
  const child = spawn(command!, words, {
    cwd,
    env: { ...process.env, ...env },
    // Its own group can be killed as a whole, and does not get the terminal's Ctrl-C.
    detached: hasGroups,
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
    for (const pipe of [child.stdin, child.stdout, child.stderr]) pipe.destroy();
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
