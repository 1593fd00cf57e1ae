/** Runs the examples of docs/optional/typescript-nodes.md with their real packages, at small sizes. */
import { readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, type TestContext } from "vitest";
import type { RunRecord } from "../../src/records/run/record.js";
import { commandsOf, words } from "../cli/examples.js";
import { emptyFolder, hearsay } from "../cli/hearsay.js";
import { EXAMPLES, installExamples, recordOf, valuesOf } from "./project.js";
import { onlyInFull } from "../sample.js";

const COMMANDS = commandsOf("docs/optional/typescript-nodes.md");

/** A folder with the packages, and the file that the page's `new node` writes for this example. */
function folderOf(example: string, { skip }: TestContext): string {
  const installed = installExamples();
  if ("failure" in installed) return skip(`npm ci of docs/nodes failed: ${installed.failure}`);
  const cwd = emptyFolder();
  symlinkSync(installed.modules, join(cwd, "node_modules"), "junction");
  const line = COMMANDS.find((each) => each.endsWith(`--from ${example}`))!;
  expect(hearsay(words(line), { cwd }).stdout).toContain(`${example}@`);
  return cwd;
}

/** The arguments of the page's first run of a file. */
function runOf(file: string): string {
  return COMMANDS.find((each) => each.startsWith(`run ${file}`))!.slice("run ".length);
}

it("swim finds a crash after its timeouts", async (context) => {
  onlyInFull(context);
  const small = "--nodes 18 --trials 1 --max-rounds 45";
  const record = await recordOf(
    folderOf("swim", context),
    `${runOf("./members.node.ts")} ${small}`,
  );
  const [ms] = valuesOf(record, "allKnow");
  // Two timeouts of a probe, and that of the suspicion.
  expect(ms).toBeGreaterThan(300 + 600 + 5000);
  expect(valuesOf(record, "allListsAreRightAfterFault")[0]).toBeGreaterThan(5900);
  expect(valuesOf(record, "diedNodes")).toEqual([0]);
});

it("gossipsub reaches all nodes in as many hops as the model, give or take one", async (context) => {
  onlyInFull(context);
  const cwd = folderOf("gossipsub", context);
  const page = readFileSync(join(EXAMPLES, "../optional/typescript-nodes.md"), "utf8");
  writeFileSync(join(cwd, "beside.yaml"), /^```yaml\n(.*?)^```$/ms.exec(page)![1]!);
  const records = await recordOf<RunRecord[]>(cwd, `${runOf("beside.yaml")} --nodes 12 --trials 1`);
  const [library, model] = records.map((record) => valuesOf(record, "timeTo100")[0]!);
  expect([50, 100, 150]).toContain(library);
  expect(Math.abs(library! - model!)).toBeLessThanOrEqual(50);
});

it("Yjs has one text after a partition, and not during it", async (context) => {
  onlyInFull(context);
  const record = await recordOf(folderOf("yjs", context), `${runOf("./text.node.ts")} --trials 2`);
  for (const ms of valuesOf(record, "allHaveTheFinalText")) expect(ms).toBeGreaterThan(30_000);
  expect(valuesOf(record, "allHaveTheFinalTextAfterFault")).not.toContain(null);
  expect(valuesOf(record, "diedNodes")).toEqual([0, 0]);
});

it("the log over WebSocket keeps its entries through a loss of power, but only with fsync", async (context) => {
  // In src/optional/own-code/nodes, files.test.ts has fsync, and web.test.ts has WebSocket.
  onlyInFull(context);
  const cwd = folderOf("ws", context);
  const run = `${runOf("./log.node.ts")} --trials 2`;
  const record = await recordOf(cwd, run);
  for (const ms of valuesOf(record, "allEntriesAreAcknowledged"))
    expect(ms).toBeGreaterThan(13_000);
  expect(valuesOf(record, "diedNodes")).toEqual([0, 0]);
  const { code, stderr } = hearsay(["run", ...words(run), "--set", "fsync=0"], { cwd });
  expect([code, stderr]).toEqual([4, expect.stringContaining("each acknowledged entry is stored")]);
});
