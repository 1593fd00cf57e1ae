/** Runs one install or build in the folder of a commit. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { stripVTControlCharacters } from "node:util";
import { shownMessage } from "../copies/origins.js";

export interface StepOptions {
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  /** If undefined, `program` is a shell command. */
  readonly args: readonly string[] | undefined;
  readonly signal: AbortSignal | undefined;
  /** If set, `signal` first interrupts the step as Ctrl-C does, and kills it only after this time. */
  readonly graceMs?: number;
}

/**
 * The step runs in a process group of its own, so that its compilers end with it.
 * @throws Error with its output
 */
export async function runStep(program: string, options: StepOptions): Promise<void> {
  const { cwd, env, args, signal, graceMs } = options;
  signal?.throwIfAborted();
  const child = spawn(program, args ?? [], {
    cwd,
    env,
    shell: args === undefined,
    stdio: ["ignore", "pipe", "pipe"],
    detached: process.platform !== "win32",
  });
  const sendToStep = (name: NodeJS.Signals): void => {
    try {
      // The process never started.
      if (child.pid === undefined) return;
      // Ending the shell alone would leave npm and its compilers running. A negative pid ends the whole process group.
      // Windows has no groups, so there `taskkill /t` ends the tree of processes.
      if (process.platform !== "win32") process.kill(-child.pid, name);
      else execFileSync("taskkill", ["/pid", String(child.pid), "/t", "/f"], { stdio: "ignore" });
    } catch {
      // If that fails, end at least the process itself.
      child.kill("SIGKILL");
    }
  };
  const killStep = (): void => sendToStep("SIGKILL");
  let grace: NodeJS.Timeout | undefined;
  const stopStep = (): void => {
    if (graceMs === undefined) return killStep();
    // Windows can only kill a process, but there the console has passed Ctrl-C on.
    if (process.platform !== "win32") sendToStep("SIGINT");
    grace = setTimeout(killStep, graceMs);
  };
  signal?.addEventListener("abort", stopStep);
  // The build also ends when this process ends suddenly. Otherwise it would write into a removed folder.
  process.prependOnceListener("exit", killStep);
  const releaseGroup = killGroupIfOrphaned(child.pid);
  let output = "";
  // Some compilers print errors on stdout.
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding("utf8").on("data", (chunk: string) => {
      output = (output + chunk).slice(-OUTPUT_CHARS);
    });
  }
  try {
    if (signal?.aborted === true) killStep();
    const [code, killedBy] = (await once(child, "close")) as [number | null, string | null];
    if (code === 0) return;
    const text = shownMessage(stripVTControlCharacters(output)).trim();
    throw new Error(text || `no output, and ${killedBy ?? `exit code ${code}`}`);
  } finally {
    // A program in the background ignores Ctrl-C.
    if (grace !== undefined) killStep();
    clearTimeout(grace);
    signal?.removeEventListener("abort", stopStep);
    process.off("exit", killStep);
    releaseGroup();
  }
}

/**
 * Ends a process group if this process is killed, which runs no handler. A shell waits for a line from us, and notices
 * when the pipe closes without one.
 * @returns the function that sends that line
 */
function killGroupIfOrphaned(group: number | undefined): () => void {
  if (group === undefined || process.platform === "win32") return () => undefined;
  const shell = spawn("/bin/sh", ["-c", `read line || kill -s KILL -- -${group}`], {
    stdio: ["pipe", "ignore", "ignore"],
    detached: true,
  });
  // The step can do without it.
  for (const emitter of [shell, shell.stdin]) emitter.on("error", () => undefined);
  return () => void shell.stdin.end("\n");
}

/** The end of a build's output is the most useful part. */
const OUTPUT_CHARS = 10_000;

/**
 * The first output line that mentions an error, ignoring file names such as errors.js, and quoted code such as
 * `new Error(`. The last line is only a fallback, because Node ends with its version and compilers with an error count.
 */
export function errorLineOf(output: string): string {
  const lines = stripVTControlCharacters(output)
    .replaceAll(/^npm notice.*\n?|^npm error Lifecycle script[^]*/gm, "")
    .trim()
    .split("\n");
  const error = lines.find((line) => /error\b(?!\()|\bERR_PNPM/i.test(line));
  return (error ?? lines.at(-1)!).trim();
}
