/** Reports name a choice parameter by its choice, although a record holds its index. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import type { RunRecord } from "../../src/records/run/record.js";
import { emptyFolder } from "./hearsay.js";
import { hearsayHere } from "./in-process.js";

it("names the choices of a scenario file, also in stored and old records", async () => {
  const folder = emptyFolder();
  const hearsay = async (line: string): Promise<string> =>
    (await hearsayHere(line.split(" "), folder)).stdout.replace(/\s+/g, " ");
  const scenarios = ["exact", "rotating"].map((filter) => ({
    name: filter,
    protocol: "replica-sync",
    parameters: { filter },
    nodes: 20,
    trials: 1,
    backend: "wasm",
  }));
  writeFileSync(join(folder, "two.json"), JSON.stringify({ title: "Two", scenarios }));
  const ofRun = await hearsay("run two.json --no-report --out out");
  // Only the second run changes the filter, and so puts its errors first.
  expect(ofRun).not.toContain("not compared");
  const files = readdirSync(join(folder, "out")).map((name) => `out/${name}`);
  const record = JSON.parse(readFileSync(join(folder, files[1]!), "utf8")) as RunRecord;
  const { choices, ...old } = record.scenario;
  expect([choices, old.parameters["filter"]]).toEqual([
    { filter: "rotating", leafCost: "ids", sampling: "network", treeHash: "sum" },
    2,
  ]);

  writeFileSync(join(folder, "old.json"), JSON.stringify({ ...record, scenario: old }));
  const reportOf = async (file: string): Promise<string> => {
    await hearsay(`report ${file} old.json -o report.md`);
    return readFileSync(join(folder, "report.md"), "utf8");
  };
  const ofDifferent = await reportOf(files[0]!);
  for (const text of [ofRun, ofDifferent]) expect(text).toContain("filter rotating");
  for (const text of [ofRun, ofDifferent, await reportOf(files[1]!)])
    expect(text).not.toMatch(/filter \d/);
});
