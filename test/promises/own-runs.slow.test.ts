/** A small run of new steps does not wait for WebAssembly. For a script it has both backends, as the releases promised. */
import {
  appendFileSync,
  globSync,
  mkdirSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import type { RunRecord } from "../../src/records/run/record.js";
import { asSmallRun, isForScript } from "../../src/cli/run/small-run.js";
import { loadSteps } from "../../src/runs/own-protocol.js";
import { openSuite } from "../../src/runs/suite.js";
import type { SettingsLayer } from "../../src/simulator/scenario/layer.js";
import { emptyFolder } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";

const HEAD = 'import { defineProtocol, fanout } from "hearsay/protocol";\n';

// Each function has the name of a hook. As hooks they would be refused, skip all turns, or count more.
const NAMES = {
  "protocol.ts": `${HEAD}export default defineProtocol({ summary: "a test", never: { afterMessages: "a law" },
  model: { measuredAs: "own", messages: { ping: {} }, counts: { turns: "turns" }, gauges: { eachTick: "a gauge" } } });`,
  "steps.ts": `import { type Node, count } from "./model.js";
export function hasTurns(): bool { return false; }
export function afterTurns(): void { count.turns++; }
export function beforeMessages(node: Node): void { node.send.ping(node); }
export function afterMessages(node: Node): bool { return false; }
export function eachTick(node: Node): u32 { return 1; }
export function onTurn(node: Node): void { if (hasTurns()) beforeMessages(node); else afterTurns(); }
export function onPing(node: Node): void {}`,
};

const FAST = {
  "protocol.ts": `${HEAD}export default defineProtocol({ summary: "a test", parameters: { fanout }, roundTicks: 1,
  bitRounds: { push: true, pull: false },
  model: { measuredAs: "rumor", messages: { rumor: { hops: "u32" } }, copies: ["rumor"] } });`,
  "steps.ts": `import type { Node, Rumor } from "./model.js";
export function onStart(node: Node): void {}
export function onTurn(node: Node): void { if (node.isInformed) node.gossip.rumor({ hops: node.hops }); }
export function onRumor(node: Node, m: Rumor): void { node.inform(m.hops); }`,
};

// One test: the process of esbuild stays in the first folder.
it("compiles a module only for a run that needs it", async () => {
  const cwd = emptyFolder();
  for (const [name, files] of Object.entries({ names: NAMES, fast: FAST })) {
    mkdirSync(join(cwd, name));
    for (const [file, text] of Object.entries(files)) writeFileSync(join(cwd, name, file), text);
  }
  const env = { XDG_CACHE_HOME: cwd, CI: "" };
  const run = async (line: string): Promise<string> => {
    const args = `run ${line} --nodes 10 --trials 1 --max-rounds 3`.split(" ");
    const { code, stderr } = await hearsayHere(args, cwd, env);
    expect(code, stderr).toBe(0);
    return stderr;
  };
  const read = (pattern: string): string =>
    readFileSync(join(cwd, globSync(pattern, { cwd })[0]!), "utf8");

  await run("./fast --backend ts --no-report --out ts");
  const backendsIn = (out: string): string[] =>
    (JSON.parse(read(`${out}/*.json`)) as RunRecord).arms.map(({ backend }) => backend);
  expect(await run("./names")).not.toContain("compiling names");
  renameSync(join(cwd, "reports"), join(cwd, "small"));
  expect(backendsIn("small")).toEqual(["ts"]);
  expect(read("small/names.html")).toMatch(/Not included: names\. .* --backend both/);
  expect(await run("./names --loss 0,0.1 --no-report")).not.toContain("compiling names");
  renameSync(join(cwd, "reports"), join(cwd, "swept"));
  expect(JSON.parse(read("swept/*.json"))).toMatchObject({ backend: "ts", status: "complete" });

  vi.stubEnv("XDG_CACHE_HOME", cwd);
  const suite = await openSuite(join(cwd, "names"), [], loadSteps);
  const isSmall = (settings: SettingsLayer["settings"]): boolean =>
    asSmallRun(suite, { settings, label: (field) => field }) !== undefined;
  expect(isSmall({ nodes: 10_000 })).toBe(true);
  const others: SettingsLayer["settings"][] = [
    { nodes: 10_001 },
    { nodes: [6000, 6001] },
    { nodes: 100, trials: 501 },
    { nodes: 100, stop: { maxRounds: 200_000 } },
    { nodes: 10, backend: "both" },
    { nodes: 10, goals: ["elapsedMs <= 5 ms"] },
  ];
  expect(others.filter(isSmall)).toEqual([]);

  expect(await run("./names --out both")).toContain("compiling names");
  const { arms: variants, agreement } = JSON.parse(read("both/*.json")) as RunRecord;
  expect(variants.map(({ summary }) => summary["turns"]?.mean)).toEqual([30, 30]);
  expect(agreement.digestsEqual).toBe(true);
  expect(read("both/names.html")).toContain('id="try-run"');
  // Once the module is there, a small run uses it.
  await run("./names");
  expect(backendsIn("reports")).toEqual(["wasm", "ts"]);

  // Only asc can find the error in a portable file, so it is asked at once.
  writeFileSync(join(cwd, "names", "part.ts"), "export function half(): u32 { return 0.5; }");
  appendFileSync(
    join(cwd, "names", "steps.ts"),
    '\nimport { half } from "./part.js";\nexport function onStart(node: Node): void { half(); }',
  );
  const { code, stderr } = await hearsayHere(["run", "./names", "--nodes", "10"], cwd, env);
  expect([code, stderr]).toEqual([2, expect.stringContaining("names/part.ts:1: conversion from")]);
});

it("takes --json, --quiet, --out and CI for a script", () => {
  vi.stubEnv("CI", "");
  const signs = [isForScript({ json: true }, []), isForScript({ quiet: true }, [])];
  signs.push(isForScript({}, ["--out=a"]), isForScript({}, ["--nodes", "9"]));
  expect([["-o", "a"], ["-oa"]].map((args) => isForScript({}, args))).toEqual([true, true]);
  vi.stubEnv("CI", "true");
  expect([...signs, isForScript({}, [])]).toEqual([true, true, true, false, true]);
  vi.unstubAllEnvs();
});
