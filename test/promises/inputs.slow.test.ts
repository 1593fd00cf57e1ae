/** Rare inputs that 1.1.0 accepted. */
import { appendFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import type { RunRecord } from "../../src/records/run/record.js";
import { emptyFolder } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";
import { isFull } from "../sample.js";
import { copyWritten } from "./written.js";

async function recordOf(cwd: string, line: string): Promise<RunRecord> {
  const args = ["run", ...line.split(" "), "--trials", "1", "--json", "--no-report"];
  const { code, stdout, stderr } = await hearsayHere(args, cwd, { XDG_CACHE_HOME: cwd });
  expect(code, stderr).toBe(0);
  return JSON.parse(stdout) as RunRecord;
}

it("1e3 is a number in YAML 1.1", async () => {
  const cwd = emptyFolder();
  writeFileSync(
    join(cwd, "a.yaml"),
    "%YAML 1.1\n---\nname: a\nprotocol: push\nnodes: 1e3\nseed: 1_0\n",
  );
  expect((await recordOf(cwd, "a.yaml")).scenario).toMatchObject({ nodes: 1000, seed: 10 });
});

it("steps may export a name of their model", async () => {
  const cwd = emptyFolder();
  copyWritten(cwd);
  appendFileSync(join(cwd, "my-majority/steps.ts"), "export { Colour };\n");
  const record = await recordOf(
    cwd,
    `./my-majority --nodes 20 --backend ${isFull ? "both" : "ts"}`,
  );
  expect(record.status).toBe("complete");
});
