/** Runs the built command line as a user's shell would: a process of its own in an empty folder. */
import { spawn, spawnSync, type ChildProcess } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { artifact } from "../../src/shared/artifacts.js";
import { gitVariables } from "../git-environment.js";
import { HANG_MS } from "../time-limits.js";

export interface Outcome {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

const MAIN = artifact("cli", "main.js");

/** An empty folder that is removed when the test is over. */
export function emptyFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "hearsay-cli-"));
  onTestFinished(() =>
    rmSync(folder, { recursive: true, force: true, maxRetries: 20, retryDelay: 100 }),
  );
  return folder;
}

/** Runs to the end; `input` goes to stdin. */
export function hearsay(
  args: readonly string[],
  options: { readonly cwd: string; readonly input?: string; readonly env?: NodeJS.ProcessEnv },
): Outcome {
  const { status, signal, stdout, stderr, error } = spawnSync(process.execPath, [MAIN, ...args], {
    cwd: options.cwd,
    env: { ...plainEnvironment(), ...options.env, ...MARK },
    encoding: "utf8",
    maxBuffer: 1 << 28,
    timeout: HANG_MS,
    ...(options.input === undefined ? {} : { input: options.input }),
  });
  const isLate = (error as NodeJS.ErrnoException | undefined)?.code === "ETIMEDOUT";
  if (signal !== null || isLate) endProcesses();
  // All its output is lost, and its exit code is meaningless.
  if (isLate) throw error!;
  return { code: status, stdout, stderr };
}

/** Starts the command without waiting, so that a test can interrupt it. */
export function startHearsay(
  args: readonly string[],
  cwd: string,
  env: NodeJS.ProcessEnv = {},
): ChildProcess {
  const child = spawn(process.execPath, [MAIN, ...args], {
    cwd,
    env: { ...plainEnvironment(), ...env, ...MARK },
    detached: true,
  });
  onTestFinished(() => {
    child.kill("SIGKILL");
    endProcesses();
  });
  return child;
}

/** All processes that a file of tests starts inherit it; vitest runs each file in a process of its own. */
const MARK = { HEARSAY_TEST_MARK: randomUUID() };

/** The processes of this file's commands that still run. It finds none without /proc. */
export function leftProcesses(): number[] {
  const text = `HEARSAY_TEST_MARK=${MARK.HEARSAY_TEST_MARK}`;
  try {
    return readdirSync("/proc")
      .filter((name) => /^\d+$/.test(name) && environmentOf(name).split("\0").includes(text))
      .map(Number);
  } catch {
    return [];
  }
}

/** Empty for a process that is gone, or another user's. */
function environmentOf(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/environ`, "latin1");
  } catch {
    return "";
  }
}

/**
 * Builds and measured sides have process groups of their own, and outlive a command that is killed.
 * Repeat until none is left, because one may start another meanwhile.
 */
function endProcesses(): void {
  for (let pids = leftProcesses(); pids.length > 0; pids = leftProcesses()) {
    for (const pid of pids) {
      try {
        process.kill(pid, "SIGKILL");
      } catch {
        // It has already exited.
      }
    }
  }
}

/** As a terminal does it: to all processes of the foreground group. */
export function pressCtrlC(child: ChildProcess): void {
  process.kill(-child.pid!, "SIGINT");
}

/**
 * The environment without the test runner's own variables, which would change colours and warnings.
 */
function plainEnvironment(): NodeJS.ProcessEnv {
  const { PATH, HOME, NODE_COMPILE_CACHE } = process.env;
  return { PATH, HOME, NODE_COMPILE_CACHE, ...gitVariables() };
}
