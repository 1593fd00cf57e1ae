/**
 * Records as earlier versions wrote them, one of each format version: every command that reads records reads them, and
 * writes them again without loss. A file is named by kind and version; its environment names the commit that wrote it.
 */
import { copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { formatsOf, type Kind } from "../../src/cli/records/kinds.js";
import type { TimingRow } from "../../src/records/timing/record.js";
import { emptyFolder } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";

const FOLDER = join(import.meta.dirname, "stored");
const stored = (name: string): string => join(FOLDER, name);
const records = readdirSync(FOLDER).filter((name) => /\.jsonl?$/.test(name));
const MEASURE = "measure-1.jsonl";
const COUNTED = "measure-1-counted.jsonl";

const jsonLines = (text: string): unknown[] =>
  text
    .trimEnd()
    .split("\n")
    .map((line): unknown => JSON.parse(line));

/** What a command prints on success. */
async function output(args: readonly string[], cwd: string): Promise<string> {
  const { code, stdout, stderr } = await hearsayHere(args, cwd);
  expect({ args, code, stderr }).toEqual({ args, code: 0, stderr: "" });
  return stdout;
}

it("there is a stored record of each kind", () => {
  expect(records).toEqual([
    "advise-2.json",
    "bench-1.json",
    "import-1.json",
    COUNTED,
    MEASURE,
    "messages-1.jsonl",
    "round-2.json",
    "run-1.json",
    "run-2.json",
    "sweep-1.json",
    "tune-1.json",
    "validate-1.json",
    "views-2.json",
    "wasm-2.json",
  ]);
});

it.each(records)("%s becomes a report in every format, and the same record again", async (name) => {
  const cwd = emptyFolder();
  const text = readFileSync(stored(name), "utf8");
  const first = name.endsWith(".jsonl") ? text.slice(0, text.indexOf("\n")) : text;
  const { kind } = JSON.parse(first) as { kind: Kind };
  for (const format of formatsOf(kind)) {
    await output(["report", stored(name), `--${format}`, "-o", `made.${format}`, "--quiet"], cwd);
    const made = readFileSync(join(cwd, `made.${format}`), "utf8");
    if (format !== "json") expect(made.length, format).toBeGreaterThan(100);
    else if (kind === "measure") expect(made).toBe(text);
    else if (kind === "messages") expect(jsonLines(made)).toEqual(jsonLines(text));
    else expect(JSON.parse(made)).toEqual([JSON.parse(text)]);
  }
});

describe("a measured record", () => {
  it("is explained, merged, exported and compared", async () => {
    const cwd = emptyFolder();
    const file = stored(MEASURE);
    expect(await output(["explain", "random/raw-words/ts-over-ts", file], cwd)).toContain(
      "round 2: 1 quads",
    );
    await output(["merge", file, "-o", "merged.jsonl", "--accept", stored("accept.yaml")], cwd);
    expect(readFileSync(join(cwd, "merged.jsonl"), "utf8").split("\n")).toHaveLength(
      readFileSync(file, "utf8").split("\n").length,
    );
    expect(await output(["export", file, "--bencher"], cwd)).toContain(
      '"random/raw-words/ts-over-ts"',
    );
    expect(await output(["compare", file, file], cwd)).toMatch(/17,317 +17,317 +0 %/);
  });

  it("is added to a history, and is found in the histories of earlier versions", async () => {
    const cwd = emptyFolder();
    const text = readFileSync(stored(MEASURE), "utf8");
    const added = await output(["history", "add", stored(MEASURE), "--store", "new"], cwd);
    const key = /^added (\w{16}) /.exec(added)![1]!;
    for (const version of [1, 2]) {
      const store = `version-${version}`;
      mkdirSync(join(cwd, store, "records"), { recursive: true });
      copyFileSync(stored(MEASURE), join(cwd, store, "records", `${key}.jsonl`));
      const index = new DatabaseSync(join(cwd, store, "index.sqlite"));
      index.exec(readFileSync(stored(`history-${version}.sql`), "utf8"));
      index.close();
    }
    const listed = await output(["history", "list", "--store", "new", "--json"], cwd);
    for (const store of ["new", "version-1", "version-2"]) {
      expect(await output(["history", "show", key, "--store", store, "--json"], cwd)).toBe(text);
      expect(await output(["history", "list", "--store", store, "--json"], cwd)).toBe(listed);
      expect(await output(["history", "export", "--store", store], cwd)).toBe(text);
    }
  });
});

it("stored advice still shows its change, and the time that the change gives", async () => {
  const cwd = emptyFolder();
  await output(["report", stored("advise-2.json"), "--md", "-o", "made.md", "--quiet"], cwd);
  const text = readFileSync(join(cwd, "made.md"), "utf8");
  expect(text).toMatch(/cluster-node-timeout\W+15,?000/);
  expect(text).toMatch(/cluster-node-timeout\b.*\b5,?000/);
  expect(text).toMatch(/7\.9\d* s|7,925/);
});

it("stored counted work keeps its counts, its function and its verdict", async () => {
  const cwd = emptyFolder();
  const explained = await output(["explain", "a/sum", stored(COUNTED)], cwd);
  for (const part of [/2,?017/, /5,?417/, /lib\.js/, /regressed/]) expect(explained).toMatch(part);
  const exported = await output(["export", stored(COUNTED), "--bencher"], cwd);
  expect(exported).toContain('"a/sum"');
  expect(exported).toContain("5417");
  const merged = await hearsayHere(["merge", stored(COUNTED), "-o", "merged.jsonl"], cwd);
  expect(merged.code, merged.stderr).toBe(1);
  expect(jsonLines(readFileSync(join(cwd, "merged.jsonl"), "utf8"))[1]).toMatchObject({
    exact: { base: 2017, head: 5417 },
    verdict: { state: "regressed" },
    work: { base: 2017, head: 5417, changedFiles: ["lib.js"], functions: [{ name: "sum" }] },
  });
});

it("a record whose rows all do the same work is exported with its counts, and a warning", async () => {
  const cwd = emptyFolder();
  const [header, row] = jsonLines(readFileSync(stored(COUNTED), "utf8")) as [object, TimingRow];
  const work = { ...row.work, head: 2017, isEqual: true, changedFileCount: 0, changedFiles: [] };
  const verdict = { ...row.verdict, state: "equivalent", reason: "same-work", delta: null };
  const same = {
    ...row,
    kind: "wall",
    metric: "wall",
    unit: "ns/call",
    exact: null,
    work,
    verdict,
  };
  writeFileSync(join(cwd, "same.jsonl"), `${JSON.stringify(header)}\n${JSON.stringify(same)}\n`);
  const { code, stdout, stderr } = await hearsayHere(["export", "same.jsonl", "--bencher"], cwd);
  expect([code, stderr]).toEqual([0, expect.stringContaining("--no-count")]);
  expect(JSON.parse(stdout)).toEqual({ "a/sum": [{ measures: { work: { value: 2017 } } }] });
});
