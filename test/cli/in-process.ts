/**
 * Runs the command line within the test's process. A hundred commands take a second this way, and a
 * minute as separate processes. Only hearsay.ts shows what Node itself prints, and how it loads a
 * user's file.
 */
import { vi } from "vitest";
import { wantProtection } from "../../src/harness/project/protection.js";
import { main } from "../../src/cli/program.js";
import type { Outcome } from "./hearsay.js";
import type { Host } from "../../src/cli/frame/host.js";
import { readEnvironment } from "../../src/records/environment.js";
import type { Environment } from "../../src/records/head.js";

const environments = new Map<string, Environment>();

/** Reading the environment starts git. Commands with the same variables share one reading. */
function environment(): Promise<Environment> {
  const variables = JSON.stringify(process.env);
  if (!environments.has(variables)) environments.set(variables, readEnvironment());
  return Promise.resolve(structuredClone(environments.get(variables)!));
}

/**
 * Runs one command in `cwd`; nothing else may run or print meanwhile.
 * @param env extra environment variables
 * @param columns the terminal's width; without it stdout is a pipe
 * @param host replaces the clock, git, Ctrl-C and the like
 */
export async function hearsayHere(
  args: readonly string[],
  cwd?: string,
  env: Readonly<Record<string, string>> = {},
  columns?: number,
  host: Partial<Host> = {},
): Promise<Outcome> {
  const texts = { stdout: "", stderr: "" };
  const spies = (["stdout", "stderr"] as const).map((stream) =>
    vi.spyOn(process[stream], "write").mockImplementation((text: unknown) => {
      texts[stream] += String(text);
      return true;
    }),
  );
  const { isTTY, columns: width } = process.stdout;
  if (columns !== undefined) Object.assign(process.stdout, { isTTY: true, columns });
  const streams = [process.stdout, process.stderr];
  const listeners = streams.map((stream) => stream.listeners("error"));
  const before = process.cwd();
  if (cwd !== undefined) process.chdir(cwd);
  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
  try {
    const code = await main(args, { environment, ...host });
    return { code, ...texts };
  } finally {
    Object.assign(process.stdout, { isTTY, columns: width });
    process.chdir(before);
    vi.unstubAllEnvs();
    // A later test may start benchmarks without a command.
    wantProtection("isolated");
    for (const spy of spies) spy.mockRestore();
    // A command listens for closed pipes as long as its process lives.
    streams.forEach((stream, index) => {
      const added = stream.listeners("error").filter((each) => !listeners[index]!.includes(each));
      for (const each of added) stream.off("error", each as () => void);
    });
  }
}
