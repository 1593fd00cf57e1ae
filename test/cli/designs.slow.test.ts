/** A verdict on designs names what the best one costs, and a filter that forgets too early. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { sweepRecordSchema } from "../../src/records/sweep/record.js";
import { upgradeSweep } from "../../src/records/upgrade/sweep.js";
import { sweepContent } from "../../src/report/documents/sweep/document.js";
import { emptyFolder } from "./hearsay.js";
import { hearsayHere } from "./in-process.js";

describe.each([
  "replica-sync --set updates=32 --set updatesPerRound=4",
  "rumor-stream --set rumors=32 --set rumorsPerRound=4",
])("rotating filters of %s", (model) => {
  const run = async (rounds: string): Promise<string> => {
    const filter = `--set filter=rotating --set filterBits=4096 --set rotateRounds=${rounds}`;
    const line = `run ${model} ${filter} --nodes 100 --trials 5 --backend wasm --no-report`;
    return (await hearsayHere(line.split(" "), emptyFolder())).stdout;
  };

  it("are compared by their traffic too, and one that forgets is named and not better", async () => {
    const record = upgradeSweep(sweepRecordSchema.parse(JSON.parse(await run("2,30 --json"))));
    const { answer, facts = [], notes } = sweepContent([record]);
    expect(answer).toMatch(/ cuts .*\. It costs .*traffic/);
    expect(facts.find(({ measure }) => measure === "bytesPerNode")?.verdict).toBe("worse");
    expect(facts.map(({ verdict }) => verdict)).not.toContain("better");
    expect(facts[0]).toMatchObject({ verdict: "changed", isGain: true });
    expect(notes.join(" ")).toMatch(/With rotateRounds\s2, the filter forgets too early/);
  });

  it("get the note in a single run too, but only if they forget", async () => {
    expect(await run("2")).toMatch(/forgets\stoo\searly/);
    expect(await run("30")).not.toContain("forgets");
  });
});

it("compares designs that differ in one setting, and gives each its whole price", async () => {
  const line =
    "run replica-sync --nodes 300 --trials 5 --set updates=16 --set keys=256 --set filter=split-block,rotating,exact --set leaves=16,256 --json --no-report";
  const { stdout } = await hearsayHere(line.split(" "), emptyFolder());
  const record = upgradeSweep(sweepRecordSchema.parse(JSON.parse(stdout)));
  const { answer, facts = [], csv } = sweepContent([record]);
  expect(answer).toMatch(
    /^With leaves\s\d+, exact cuts false positives.* 2\.5 times the memory per node/,
  );
  expect([facts[0]!.of, facts[0]!.before!.of]).toEqual([
    "exact",
    expect.stringMatching(/^[a-z-]+$/),
  ]);

  const { columns, rows } = csv();
  const column = (name: string) => [...rows].map((row) => row[columns.indexOf(name)]);
  // A filter of 512 bits, or 16 ids of 16 bytes. A tree of 1 + 16, or 1 + 16 + 256, hashes of 4 bytes.
  const trees = [4 * 17, 4 * 273];
  expect(column("memoryBytesPerNode")).toEqual(
    [64, 64, 256].flatMap((filter) => trees.map((tree) => filter + tree)),
  );
  // A loaded round has one write, and so a sixteenth of the trial's traffic, less that of the rounds after the last.
  const share = (column("bytesPerNodeRound")[0] as number) / (column("bytesPerNode")[0] as number);
  expect(16 * share).toBeGreaterThan(0.8);
  expect(16 * share).toBeLessThan(1.1);
});

it("prints the change of each part when two designs are reported", async () => {
  const cwd = emptyFolder();
  for (const filter of ["exact", "rotating"]) {
    const line = `run replica-sync --nodes 300 --backend wasm --set filter=${filter} --json --no-report`;
    writeFileSync(join(cwd, `${filter}.json`), (await hearsayHere(line.split(" "), cwd)).stdout);
  }
  const { stdout } = await hearsayHere(["report", "exact.json", "rotating.json"], cwd);
  expect(stdout).toMatch(/Time of a trial( +[\d-]{10} [\d:]{5,8}){2} +Change\nWASM\n/);
  expect(stdout.match(/Bloom dedup.* %/g)).toHaveLength(1);
});

it("prints the answer when runs on different backends are reported", async () => {
  const cwd = emptyFolder();
  for (const backend of ["wasm", "ts"]) {
    const line = `run replica-sync --nodes 100 --trials 1 --backend ${backend} --json --no-report`;
    writeFileSync(join(cwd, `${backend}.json`), (await hearsayHere(line.split(" "), cwd)).stdout);
  }
  const { stdout } = await hearsayHere(["report", "wasm.json", "ts.json"], cwd);
  expect(stdout).toContain("WASM and TypeScript give the same results");
});
