/** Ctrl-C while gate builds its commits and while it measures them: no folder stays, and the exit code is 130. */
import { once } from "node:events";
import { existsSync, globSync, readdirSync, readFileSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { gateRepository } from "./gate-repository.js";
import { emptyFolder, hearsay, leftProcesses, startHearsay } from "./hearsay.js";

const GATE = [
  "gate",
  "--base",
  "HEAD~1",
  "--only",
  "one",
  "--rounds",
  "2",
  "--quads",
  "2",
  "--out",
  "out",
];

interface Running {
  readonly child: ReturnType<typeof startHearsay>;
  /** Folders of the commits. */
  readonly tmp: string;
  readonly exited: Promise<unknown[]>;
  readonly text: () => string;
}

function startGate(cwd: string, env: Readonly<Record<string, string>>): Running {
  const tmp = emptyFolder();
  const child = startHearsay(GATE, cwd, { TMPDIR: tmp, ...env });
  let text = "";
  child.stderr?.on("data", (chunk: Buffer) => (text += chunk.toString()));
  child.stdout?.resume();
  return { child, tmp, exited: once(child, "close"), text: () => text };
}

/** All that the gate has put there, except the empty folder for its copies. */
function foldersIn(tmp: string): string[] {
  return readdirSync(tmp).flatMap((name) =>
    name.startsWith("hearsay-copies-") ? readdirSync(join(tmp, name)) : name,
  );
}

/** Waits for something that another process does. If it never happens, the test times out. */
async function until(isSo: () => boolean): Promise<void> {
  while (!isSo()) await sleep(20);
}

function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    // A killed process stays in the table until its parent, or init, has reaped it.
    return !/^State:\s*Z/m.test(readFileSync(`/proc/${pid}/status`, "utf8"));
  } catch {
    return false;
  }
}

/** Waits until both builds hang. A build can write only to its copy, so its mark lies there. @returns their process ids */
async function hangingCompilers(tmp: string, cwd: string): Promise<number[]> {
  const marks = join(tmp, "hearsay-copies-*", "*", "0", realpathSync(cwd), "compiler");
  const pids = (): number[] => globSync(marks).map((file) => Number(readFileSync(file, "utf8")));
  await until(() => pids().length === 2 && !pids().includes(0));
  return pids();
}

describe("Ctrl-C", () => {
  it.each(["SIGINT", "SIGTERM", "SIGHUP"] as const)(
    "while commits are built ends their compilers and removes their folders: %s",
    async (signal) => {
      const cwd = emptyFolder();
      gateRepository(cwd);
      const { child, tmp, exited, text } = startGate(cwd, { BUILD_HANGS: "compiler" });
      const compilers = await hangingCompilers(tmp, cwd);
      expect(compilers.every(isRunning)).toBe(true);
      expect(foldersIn(tmp)).toHaveLength(2);
      child.kill(signal);
      expect(await exited).toEqual([130, null]);
      expect(text()).toMatch(/\nhearsay: stopped before anything was measured\n$/);
      expect(foldersIn(tmp)).toEqual([]);
      await until(() => !compilers.some(isRunning));
      expect(readdirSync(cwd)).not.toContain("out");
    },
  );

  it("twice, at once, while rows are measured removes them too and leaves a partial record", async () => {
    const cwd = emptyFolder();
    // The gate lists the benches first, and makes the folder when it begins to measure.
    const isMeasuring = `(await import("node:fs")).existsSync(${JSON.stringify(join(cwd, "out"))})`;
    gateRepository(cwd, {
      prepare: `if (${isMeasuring}) await new Promise((done) => setTimeout(done, 50_000))`,
    });
    const { child, tmp, exited, text } = startGate(cwd, {});
    await until(() => readdirSync(cwd).includes("out"));
    // The two commits, and the cache of bytecode, which comes with the first timing process.
    await expect.poll(() => foldersIn(tmp)).toHaveLength(3);
    child.kill("SIGINT");
    await until(() => text().includes("stopping after this round"));
    child.kill("SIGINT");
    expect(await exited).toEqual([130, null]);
    expect(foldersIn(tmp)).toEqual([]);
    const [record] = readdirSync(join(cwd, "out"));
    expect(readFileSync(join(cwd, "out", record!), "utf8")).toContain('"status":"partial"');
  });

  it("is not needed for cleanup: a finished gate and a failed build leave nothing behind", () => {
    const cwd = emptyFolder();
    const tmp = emptyFolder();
    const { git } = gateRepository(cwd, { digest: "other" });
    const run = (): ReturnType<typeof hearsay> =>
      hearsay([...GATE, "--no-report"], { cwd, env: { TMPDIR: tmp } });
    expect(run().code).toBe(4);
    expect(foldersIn(tmp)).toEqual([]);
    git("rm", "--quiet", "kernels.js");
    git("commit", "--quiet", "-m", "nothing to build");
    expect(run()).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(/hearsay: commit \w{12} does not build: .+\n$/) as string,
    });
    expect(foldersIn(tmp)).toEqual([]);
  });
});

describe.runIf(existsSync("/proc/self/environ"))("a gate whose builds hang", () => {
  async function hangingGate() {
    const cwd = emptyFolder();
    gateRepository(cwd);
    const gate = startGate(cwd, { BUILD_HANGS: "compiler" });
    await hangingCompilers(gate.tmp, cwd);
    expect(leftProcesses().length).toBeGreaterThan(2);
    return gate;
  }

  it("takes them along when it is killed", async () => {
    (await hangingGate()).child.kill("SIGKILL");
    await expect.poll(leftProcesses).toEqual([]);
  });

  it("may outlast a test", async () => {
    await hangingGate();
  });

  it("does not outlast the end of that test", () => {
    expect(leftProcesses()).toEqual([]);
  });
});
