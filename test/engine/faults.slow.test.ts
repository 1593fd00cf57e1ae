/** A worker that dies mid-trial, or never ends a step: the run ends at once, with a valid partial record. */
import { spawn, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { artifact } from "../../src/shared/artifacts.js";
import { recordSchema } from "../../src/records/run/record.js";
import { HANG_MS } from "../time-limits.js";

describe("a step that never ends", () => {
  it("still ends on SIGTERM, with a valid partial record", async () => {
    const out = mkdtempSync(join(tmpdir(), "hearsay-fault-"));
    onTestFinished(() => rmSync(out, { recursive: true }));
    const args = ["run", "push", "--nodes", "1000", "--backend", "wasm", "--no-report", "-o", out];
    const child = spawn(process.execPath, [artifact("cli", "main.js"), ...args], {
      env: { ...process.env, HEARSAY_FAULT: "hang:0" },
      stdio: ["ignore", "ignore", "pipe"],
    });
    // The name of the scenario is printed when its trials begin.
    child.stderr.once("data", () => setTimeout(() => child.kill("SIGTERM"), 500));
    const code = await new Promise((resolve) => child.on("close", resolve));
    expect(code).toBe(130);
    const [file] = readdirSync(out);
    const record = recordSchema.parse(JSON.parse(readFileSync(join(out, file!), "utf8")));
    expect(record.status).toBe("partial");
  });
});

describe("a worker dies during a trial", () => {
  for (const [backend, victim] of [
    ["wasm", 1],
    ["ts", 0],
  ] as const) {
    it(`${backend}, worker ${victim}: exit 4, one clear line, partial record`, () => {
      const out = mkdtempSync(join(tmpdir(), "hearsay-fault-"));
      try {
        const args = ["run", "push-pull", "--nodes", "3e6", "--workers", "2", "--backend", backend];
        const run = spawnSync(
          process.execPath,
          [artifact("cli", "main.js"), ...args, "--trials", "1", "--no-report", "-o", out],
          {
            env: { ...process.env, HEARSAY_FAULT: `exit:${victim}` },
            timeout: HANG_MS,
            encoding: "utf8",
          },
        );
        expect(run.signal, "the process hangs").toBeNull();
        expect(run.status, run.stderr).toBe(4);
        expect(run.stderr).toContain("a worker died during the trial");
        const [file] = readdirSync(out);
        const record = recordSchema.parse(JSON.parse(readFileSync(join(out, file!), "utf8")));
        expect(record.status).toBe("partial");
        expect(record.arms.flatMap(({ trials }) => trials)).toEqual([]);
      } finally {
        rmSync(out, { recursive: true });
      }
    });
  }
});
