/** Runs one install or build in the folder of a commit. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";

export interface StepOptions {
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  /** undefined: `program` is a line for the shell. */
  readonly args: readonly string[] | undefined;
  readonly signal: AbortSignal | undefined;
}

/**
 * The step runs in a process group of its own, so that its compilers end with it.
 * @throws Error with its output
 */
export async function runStep(program: string, options: StepOptions): Promise<void> {
  const { cwd, env, args, signal } = options;
  const child = spawn(program, args ?? [], {
    cwd,
    env,
    shell: args === undefined,
    stdio: ["ignore", "pipe", "pipe"],
    detached: process.platform !== "win32",
  });
  const end = (): void => {
    try {
      // Without a process there was nothing to end.
      if (child.pid === undefined) return;
      // Windows has no process groups. Ending the shell alone would leave npm and its compilers running.
      if (process.platform !== "win32") process.kill(-child.pid, "SIGKILL");
      else execFileSync("taskkill", ["/pid", String(child.pid), "/t", "/f"], { stdio: "ignore" });
    } catch {
      child.kill("SIGKILL");
    }
  };
  signal?.addEventListener("abort", end);
  // The build also ends when this process ends suddenly. Otherwise it would write into a removed folder.
  process.prependOnceListener("exit", end);
  let text = "";
  // Some compilers print errors on stdout.
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding("utf8").on("data", (chunk: string) => {
      text = (text + chunk).slice(-OUTPUT_CHARS);
    });
  }
  try {
    if (signal?.aborted === true) end();
    const [code] = (await once(child, "close")) as [number | null];
    if (code !== 0) throw new Error(text);
  } finally {
    signal?.removeEventListener("abort", end);
    process.off("exit", end);
  }
}

/** The end of a build's output is the most useful part. */
const OUTPUT_CHARS = 10_000;

/**
 * The first line with an error. Names of files such as errors.js do not count. The last lines do not help: Node ends
 * with its version, and compilers end with a number of errors.
 */
export function errorLineOf(text: string): string {
  const lines = text.trim().split("\n");
  return (lines.find((line) => /error\b|\bERR_PNPM/i.test(line)) ?? lines.at(-1) ?? "").trim();
}
