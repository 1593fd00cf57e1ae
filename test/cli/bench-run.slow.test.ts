/** `hearsay bench --run`: its record, its baselines and its refusals. The wording is in test/documents/round.test.ts. */
import { globSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { expect, it } from "vitest";
import type { Host } from "../../src/cli/frame/host.js";
import { openScenario } from "../../src/cli/gate/open-scenario.js";
import { readEnvironment } from "../../src/records/environment.js";
import { roundRecordSchema } from "../../src/records/round/record.js";
import { recordSchema } from "../../src/records/run/record.js";
import { shellWords } from "../../src/shared/shell.js";
import { emptyFolder } from "./hearsay.js";
import { hearsayHere } from "./in-process.js";

const LOAD = "replica-sync --nodes 200 --trials 2 --backend wasm";

const bench = (cwd: string, load: string, flags = "", host: Partial<Host> = {}) =>
  hearsayHere(["bench", "--run", load, "--json", ...shellWords(flags)], cwd, {}, undefined, host);

async function recordOf(...args: Parameters<typeof bench>) {
  const { code, stdout, stderr } = await bench(...args);
  expect(code, stderr).toBe(0);
  return roundRecordSchema.parse(JSON.parse(stdout));
}

const baselineTexts = (cwd: string): string[] =>
  globSync(join(cwd, "reports/baselines/*/*")).map((file) => readFileSync(file, "utf8"));

it("runs the trials of run for each value, and keeps a text that the gate takes", async () => {
  const cwd = emptyFolder();
  const load = "replica-sync --nodes 200,400 --set updates=3 --trials 2 --backend both";
  const { combinations, id } = await recordOf(cwd, load);
  expect(combinations.map(({ values }) => values)).toEqual([[200], [400]]);
  const words = shellWords(combinations[1]!.text!);
  expect(await openScenario(words)).toMatchObject({ nodes: 400, parameters: { updates: 3 } });
  const { stdout } = await hearsayHere(["run", ...words, "--backend", "ts", "--json"], cwd);
  const digestsOf = (run: unknown) =>
    recordSchema.parse(run).arms.map(({ trials }) => trials.map(({ digest }) => digest));
  const [digests] = digestsOf(JSON.parse(stdout));
  expect(digestsOf(combinations[1]!.run)).toEqual([digests, digests]);
  for (const format of ["--md", "--csv", "--junit", "--openmetrics"]) {
    const report = await hearsayHere(["report", `reports/round-${id}.json`, format], cwd);
    expect(report.stdout, format).toContain("replica-sync");
  }
});

it("keeps a text that the gate takes when a scenario file has the values", async () => {
  const cwd = emptyFolder();
  const file = join(cwd, "sizes.yaml");
  writeFileSync(
    file,
    "name: sizes\nprotocol: push\nnodes: [50, 60]\nparameters: { fanout: [2, 3] }\n",
  );
  const { combinations } = await recordOf(cwd, "sizes.yaml --trials 1 --backend wasm");
  const [name, ...args] = shellWords(combinations.at(-1)!.text!);
  expect(name).toBe("sizes.yaml");
  const scenario = await openScenario([file, ...args]);
  expect(scenario).toMatchObject({ nodes: 60, parameters: { fanout: 3 } });
  await expect(openScenario([file, "--nodes", "60"])).rejects.toThrow(
    /sizes\.yaml.*fanout has several values/,
  );
});

it("times a user's TypeScript nodes, whose own clock is simulated", async () => {
  const cwd = emptyFolder();
  await hearsayHere(["new", "node", "counts"], cwd);
  const { combinations } = await recordOf(cwd, "./counts.node.ts --nodes 3 --trials 2");
  const times = combinations[0]!.run.arms[0]!.trials.map(({ elapsedMs }) => elapsedMs);
  expect(times.map((ms) => ms > 0)).toEqual([true, true]);
});

it("compares with the last equal run, or with a baseline that only a complete --save-baseline replaces", async () => {
  const cwd = emptyFolder();
  const saved = await recordOf(cwd, LOAD, "--save-baseline main");
  expect(saved.baseline).toBeUndefined();
  const texts = baselineTexts(cwd);
  expect(texts).toHaveLength(1);

  const otherLoad = `${LOAD} --loss 0.1`;
  expect((await recordOf(cwd, otherLoad)).baseline).toBeUndefined();
  const retyped = "replica-sync --backend wasm --nodes 2e2 --seed 1 --workers 1 --trials 3";
  const second = await recordOf(cwd, retyped);
  expect(second.baseline).toMatchObject({ name: null, createdAt: saved.createdAt });
  const named = await recordOf(cwd, LOAD, "--baseline main");
  expect(named.baseline).toMatchObject({ name: "main", createdAt: saved.createdAt });

  const environment = () => Promise.resolve({ ...readEnvironment(), class: "other" });
  expect((await recordOf(cwd, LOAD, "", { environment })).baseline).toBeUndefined();
  const refusals = [
    [await bench(cwd, otherLoad, "--baseline main"), "another load"],
    [await bench(cwd, LOAD, "--baseline main", { environment }), "another machine"],
    [await bench(cwd, LOAD, "--baseline mian"), "did you mean main"],
  ] as const;
  for (const [outcome, cause] of refusals) {
    expect(outcome.code).toBe(2);
    expect(outcome.stderr).toContain(cause);
  }

  const stopped = new AbortController();
  const catchInterrupt = () => ({ signal: stopped.signal, release: () => undefined });
  const write = (line: string): boolean => (line.includes("trial 2") && stopped.abort(), true);
  let ms = 0;
  const host = { catchInterrupt, stderr: { write } as Host["stderr"], clock: () => (ms += 1e4) };
  const interrupted = await bench(cwd, LOAD, "--save-baseline main", host);
  expect(interrupted.code).toBe(130);
  expect(JSON.parse(interrupted.stdout)).toMatchObject({ status: "partial" });
  expect(baselineTexts(cwd)).toEqual(texts);

  writeFileSync(join(cwd, "reports/round-cut.json"), texts[0]!.slice(0, 5000));
  expect((await recordOf(cwd, LOAD)).baseline?.createdAt).toBe(named.createdAt);
  const { id } = await recordOf(cwd, LOAD, "--save-baseline main");
  expect(baselineTexts(cwd).map((text) => text.includes(id))).toEqual([true]);
});

it("reads a baseline as report does, and names a damaged one", async () => {
  const cwd = emptyFolder();
  const { createdAt } = await recordOf(cwd, LOAD, "--save-baseline main");
  const [file = ""] = globSync(join(cwd, "reports/baselines/main/*"));
  const text = readFileSync(file, "utf8");
  for (const [edited, cause] of [
    [text.slice(0, 5000), "damaged"],
    ["", "damaged"],
    [text.replace('"key": "', '"key": "x'), "damaged"],
    [text.replace('"title"', '"later": 1, "title"'), "newer hearsay"],
  ] as const) {
    writeFileSync(file, edited);
    const { code, stderr } = await bench(cwd, LOAD, "--baseline main");
    expect([code, stderr.includes(cause), stderr.includes(basename(file))]).toEqual([
      2,
      true,
      true,
    ]);
  }
  writeFileSync(join(cwd, "kept.json"), `\uFEFF${text}`);
  rmSync(file);
  symlinkSync(join(cwd, "kept.json"), file);
  // An older record is never opened.
  const older = text.replace(createdAt, "2020-01-01T00:00:00.000Z");
  writeFileSync(join(dirname(file), "round-older.json"), older.slice(0, 5000));
  expect((await recordOf(cwd, LOAD, "--baseline main")).baseline?.createdAt).toBe(createdAt);
});

it.each([
  ["replica-sync --nodes 2e5", "hearsay bench --run 'replica-sync --nodes 2e5'"],
  ["swim-basic", "hearsay bench --run swim-basic"],
  ["--run push --nodes 9 --baseline a", "hearsay bench --run 'push --nodes 9' --baseline a"],
  ["--run push --save-baseline ../a", "not a path"],
  ["--run push --baseline ..", "not a path"],
  ["bloom --baseline a", "needs --run"],
  ["--run push --quick", "cannot be used with"],
  ["--run demo", "needs one"],
])("refuses bench %s", async (line, message) => {
  const cwd = emptyFolder();
  const { code, stderr } = await hearsayHere(["bench", ...shellWords(line)], cwd);
  expect(code).toBe(2);
  expect(stderr.replaceAll('"', "'")).toContain(message);
  expect(globSync("*", { cwd })).toEqual([]);
});

it("reports runs in the order of their dates", async () => {
  const cwd = emptyFolder();
  const run = "run push --nodes 50 --trials 2 --backend ts --json".split(" ");
  const record = recordSchema.parse(JSON.parse((await hearsayHere(run, cwd)).stdout));
  const dates = { "a.json": "2026-02-01T00:00:00.000Z", "b.json": "2026-01-01T00:00:00.000Z" };
  for (const [file, createdAt] of Object.entries(dates))
    writeFileSync(join(cwd, file), JSON.stringify({ ...record, createdAt }));
  const { stdout } = await hearsayHere(["report", "a.json", "b.json", "--json"], cwd);
  const reported = recordSchema.array().parse(JSON.parse(stdout));
  expect(reported.map(({ createdAt }) => createdAt)).toEqual([dates["b.json"], dates["a.json"]]);
});

const textOf = async (args: readonly string[]): Promise<string> =>
  (await hearsayHere(args, emptyFolder())).stdout.replaceAll(/\s+/g, " ");

it("gives a steady load by default, and says what one node pays for it", async () => {
  const text = await textOf(["bench", "--run", `${LOAD} --set updatesPerRound=4`]);
  const [, kibPerS] = /^At 20 updates a second .* a node sends ([\d.]+) KiB\/s, keeps/.exec(text)!;
  // 20 updates a second, each pushed to 3 peers in 308 bytes by the 86 % that did not get it by repair.
  expect(Number(kibPerS) * 1024).toBeGreaterThan(20 * 3 * 308 * 0.86);
  expect(Number(kibPerS) * 1024).toBeLessThan(20 * 3 * 308 * 1.1);
  expect(text).toContain("Only the loaded rounds are timed");
});

it("times a burst as a whole, and misses a goal on its rate", async () => {
  const burst = `${LOAD} --set updates=3 --latency 10`;
  expect(await textOf(["bench", "--run", burst])).toMatch(/^In the whole trial, .* a trial takes/);
  const goal = ["run", ...shellWords(burst), "--goal", "bytesPerNodeSecond <= 1e9"];
  expect(await textOf(goal)).toContain("missed, a burst has no rate; use bytesPerNode");
});

it("says what a node that is up pays for a burst", async () => {
  // Each live node passes 3 updates on to 16 peers, in 308 bytes.
  const burst = `${LOAD} --set updates=3 --set filter=exact --set fanout=16 --set compareEvery=0`;
  const text = await textOf(["bench", "--run", `${burst} --crash 50%@0`]);
  expect(Number(/a node sends ([\d.]+) KiB/.exec(text)![1])).toBeCloseTo((3 * 16 * 308) / 1024, 0);
});

it("shows what a full filter loses, and the setting that mends it", async () => {
  const load = `${LOAD} --set updatesPerRound=20 --set filterBits=512 --set filter=split-block,exact`;
  const text = await textOf(["bench", "--run", load]);
  expect(text).toMatch(/False positives .*split-block .* [4-9]\d(\.\d)? %/);
  const [, bits] = /--set filterBits=(\d+) is enough/.exec(text)!;
  const mended = await textOf(["bench", "--run", load.replace("=512", `=${bits}`)]);
  expect(mended).not.toContain("is enough");
});
