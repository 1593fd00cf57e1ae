/** What users wrote for version 1.1.0 still runs: a node, its file of kept failures, and a protocol with `until`. */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { check, HuntFailure, type CheckOptions } from "../../src/index.js";
import type { RunRecord } from "../../src/records/run/record.js";
import { hearsayHere } from "../cli/in-process.js";
import { expectPromisedOutput } from "./outputs.js";
import { copyWritten } from "./written.js";

// One folder: the process of esbuild stays in the first.
const cwd = mkdtempSync(join(tmpdir(), "hearsay-promises-"));
copyWritten(cwd);
afterAll(() => rmSync(cwd, { recursive: true, force: true }));

async function meansOf(line: string): Promise<Record<string, number | null | undefined>> {
  const args = `run ${line} --seed 1 --trials 1 --json --quiet --no-report`.split(" ");
  const { code, stdout, stderr } = await hearsayHere(args, cwd, { XDG_CACHE_HOME: cwd });
  expect(code, stderr).toBe(0);
  const { summary } = (JSON.parse(stdout) as RunRecord).arms[0]!;
  return Object.fromEntries(Object.entries(summary).map(([name, { mean }]) => [name, mean]));
}

const hunted = (name: string, options: CheckOptions) =>
  check(join(cwd, name), options).catch((error: unknown) => {
    if (error instanceof HuntFailure) return error;
    throw error;
  }) as Promise<HuntFailure>;

it("a node has the measures of its conditions", async () => {
  const means = await meansOf("./lead.node.ts --set timeoutMs=4000");
  expect(means["allHearAll"]).toBeGreaterThan(500);
  expect(means["allHearAllLasting"]).toBe(means["allHearAll"]);
});

it("a protocol has the measures of `until`", async () => {
  const means = await meansOf("./my-majority --nodes 200 --set red=0.8 --backend ts");
  expect(means).toMatchObject({ colours: 1, blank: 0, doneLost: 0, doneLasting: means["done"] });
  expect(means["won"]).toBeGreaterThan(0);
  expect(means["done"]).toBeGreaterThanOrEqual(means["won"]!);
});

it("a kept case that no longer applies leaves a hunt undecided", async () => {
  const read = (name: string): string => readFileSync(join(cwd, name), "utf8");
  const kept = JSON.parse(read("lead.node.failures.json")) as { failures: object[] };
  const calm = { ...kept.failures[0], faults: [] };
  const keep = (...failures: object[]): void =>
    writeFileSync(join(cwd, "old.node.failures.json"), JSON.stringify({ ...kept, failures }));
  writeFileSync(join(cwd, "old.node.ts"), read("lead.node.ts"));
  keep(calm, { ...calm, settings: { parameters: { gone: 1 } } });
  const { result, message } = await hunted("old.node.ts", { cases: 0 });
  expect(result).toMatchObject({
    verdict: "undecided",
    doubts: [{ kind: "kept case", number: 2 }],
  });
  expect(message).toMatch(/Kept case 2, for "at most one leader", no longer applies[^]*gone/);
  keep({ ...calm, settings: { netwrk: {} } });
  await expect(hunted("old.node.ts", {})).rejects.toThrow(/failures\[0\].settings.*netwrk/);
});

/** The outcome of a kept case that was not refused. */
const RAN = { outcome: expect.stringMatching(/passes|fails/) as string };

it.each(["down", "paused"])(
  "a kept case with the effect %s of 1.10.0 still runs",
  async (effect) => {
    const kept = JSON.parse(readFileSync(join(cwd, "lead.node.failures.json"), "utf8")) as {
      failures: object[];
    };
    const outages = [{ from: "1 s", until: "2 s", first: 0, count: 1, effect }];
    const failures = [{ ...kept.failures[0], faults: [], settings: { environment: { outages } } }];
    writeFileSync(join(cwd, "effect.node.failures.json"), JSON.stringify({ ...kept, failures }));
    cpSync(join(cwd, "lead.node.ts"), join(cwd, "effect.node.ts"));
    const { stdout, stderr } = await hearsayHere(
      "hunt ./effect.node.ts --cases 0 --json --no-report".split(" "),
      cwd,
    );
    expect(stdout, stderr).not.toBe("");
    expect(JSON.parse(stdout)).toMatchObject({
      kept: [RAN],
    });
  },
);

it("a kept case of 1.10.0 with a period on a round clock still runs", async () => {
  const kept = { law: "any", nodes: 4, seed: 1, unit: "rounds", faults: [] };
  const failures = [{ ...kept, settings: { clock: { periodMs: 5 } } }];
  cpSync(join(cwd, "my-majority"), join(cwd, "in-rounds"), { recursive: true });
  writeFileSync(
    join(cwd, "in-rounds.failures.json"),
    JSON.stringify({ schema: "hearsay.failures/1", failures }),
  );
  const { stdout } = await hearsayHere(
    "hunt ./in-rounds --cases 0 --json --no-report".split(" "),
    cwd,
  );
  expect(JSON.parse(stdout)).toMatchObject({ kept: [RAN] });
});

it.each([
  [{ case: 1 }, "did you mean cases?"],
  [{ cases: -1 }, "cases must be"],
  [{ faults: "crash" }, "faults must be"],
  [{ settings: { nodes: 3 } }, "settings must not have nodes"],
])("check refuses %j", (options, text) =>
  expect(check("push", options as CheckOptions)).rejects.toThrow(text),
);

it.each([
  { name: "hunt", command: "hunt ./lead.node.ts --fail-fast", codes: [4] },
  { name: "replay", command: "replay ./lead.node.ts --compare --nodes 2 --pause 1@1s..2s" },
  { name: "check", command: "check push --cases 1 --seed 1", depth: 1 },
])("$name --json keeps its fields", (output) =>
  expectPromisedOutput({ ...output, command: `${output.command} --no-report --quiet` }, cwd),
);
