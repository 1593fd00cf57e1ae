/** Failures that version 1.3.0 kept, and that need two processes to start in the same millisecond, still reproduce. */
import { copyFileSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import type { HuntResult } from "../../src/optional/hunt/records/record.js";
import { emptyFolder } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";

it.each([
  ["oldest-leads", "after one crash"],
  ["step-down", "by their supervisors"],
])("the nodes of %s restart together %s", async (name) => {
  const cwd = emptyFolder();
  const node = `${name}.node.mjs`;
  const kept = `${name}.node.failures.json`;
  for (const file of [node, kept])
    copyFileSync(join(import.meta.dirname, "written", `${file}.txt`), join(cwd, file));
  const released = readFileSync(join(cwd, kept), "utf8");
  const run = async (...args: string[]) => {
    const { code, stdout } = await hearsayHere([...args, "--json", "--no-report", "--quiet"], cwd);
    return { code, ...(JSON.parse(stdout) as HuntResult) };
  };

  const { code, failures } = await run("hunt", node, "--cases", "0", "--workers", "1");
  const { seed } = (JSON.parse(released) as { failures: [{ seed: number }] }).failures[0];
  expect(code).toBe(4);
  expect(failures).toMatchObject([{ kind: "stuck", law: "one leader", case: { seed } }]);

  // Its repeat command fails too, and keeps it in the same form. With today's timing, it passes.
  const { repeat } = failures[0]!;
  rmSync(join(cwd, kept));
  expect((await run(...repeat, "--keep")).code).toBe(4);
  expect(readFileSync(join(cwd, kept), "utf8")).toBe(released);
  expect((await run(...repeat.toSpliced(repeat.indexOf("--with"), 2))).code).toBe(0);
});
