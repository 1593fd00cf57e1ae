/**
 * Tests Ctrl-C in every long command except run (see run.slow.test.ts). It prints a note, leaves a
 * valid partial record, and exits with 130.
 */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { builtFolder } from "./built-folder.js";
import { emptyFolder, hearsay, pressCtrlC, startHearsay } from "./hearsay.js";

/** Each would continue long after its first step. */
const COMMANDS = {
  bench: ["bench", "xxhash", "--quick", "--rounds", "1000"],
  validate: ["validate", "--quick"],
  views: ["views", "cyclon", "newscast", "--nodes", "2000", "--trials", "100"],
  wasm: ["wasm", "--only", "boundary", "--quick"],
  compare: ["compare", "a", "a", "--only", "b/one", "--rounds", "300", "--quads", "2"],
} as const;

describe.each(Object.entries(COMMANDS))("Ctrl-C in %s", (_, args) => {
  it("leaves a partial record, prints a note and exits with 130", async () => {
    const cwd = emptyFolder();
    builtFolder(cwd, "a", "same");
    const child = startHearsay([...args, "--out", "out"], cwd);
    let stderr = "";
    const begun = new Promise<void>((resolve) => {
      child.stderr!.on("data", (chunk: Buffer) => {
        stderr += chunk.toString();
        if (/^ {2}1\/\d+ /m.test(stderr)) resolve();
      });
    });
    const exited = new Promise<number | null>((resolve) => child.on("close", resolve));
    await begun;
    pressCtrlC(child);
    expect(await exited, stderr).toBe(130);
    expect(stderr).toContain("Ctrl-C again");
    const records = readdirSync(join(cwd, "out")).filter((name) => /-[0-9a-f]{8}\.json/.test(name));
    expect(records).toHaveLength(1);
    const report = hearsay(["report", join("out", records[0]!), "-o", "page.html"], { cwd });
    expect(report).toMatchObject({ code: 0, stderr: "" });
    const json = hearsay(["report", join("out", records[0]!), "--json"], { cwd }).stdout;
    expect(json).toMatch(/"status": ?"partial"|"interrupted"/);
  });
});
