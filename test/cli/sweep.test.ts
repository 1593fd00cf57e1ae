/** Ranges, crashes and goals on the command line: what is printed, stored, refused, and returned. */
import { existsSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { recordSchema } from "../../src/records/run/record.js";
import { sweepRecordSchema, type SweepRecord } from "../../src/records/sweep/record.js";
import { upgradeSweep } from "../../src/records/upgrade/sweep.js";
import { emptyFolder } from "./hearsay.js";
import { hearsayHere } from "./in-process.js";
import { skipOnWindows } from "../windows.js";

const SWEEP = "run push --nodes 100,200 --set fanout=1..3 --loss 0,0.1 --trials 2".split(" ");
const SMALL_SWEEP = "run push --nodes 100 --set fanout=1,2 --trials 2".split(" ");

function sweepIn(cwd: string): { readonly file: string; readonly record: SweepRecord } {
  const [name = ""] = readdirSync(join(cwd, "reports")).filter((each) => each.endsWith(".json"));
  const file = join(cwd, "reports", name);
  return {
    file,
    record: upgradeSweep(sweepRecordSchema.parse(JSON.parse(readFileSync(file, "utf8")))),
  };
}

describe("run with ranges", () => {
  it("names the values first, keeps a summary of each combination, and continues where it was stopped", async () => {
    const cwd = emptyFolder();
    const first = await hearsayHere(SWEEP, cwd);
    expect(first.code, first.stderr).toBe(0);
    expect(first.stderr.split("\n")[0]).toBe(
      "fanout: 1 to 3; loss: 0 and 0.1; nodes: 100 and 200 (12 combinations of 2 trials)",
    );
    const { file, record } = sweepIn(cwd);
    expect(record.settings.map(({ name }) => name)).toEqual(["fanout", "loss", "nodes"]);
    expect(record.runs.map(({ values }) => values)).toHaveLength(12);
    expect(record.runs.at(-1)?.values).toEqual([3, 0.1, 200]);
    expect(record.runs[0]?.summary["timeTo100"]?.count).toBe(2);

    // Seven runs of an interrupted sweep, one of them marked, and a line that was cut off.
    const marked = { ...record.runs[0]!, elapsedMs: 12_345 };
    const lines = [marked, ...record.runs.slice(1, 7)].map((run) => JSON.stringify(run));
    const part = file.replace(/json$/, "part.jsonl");
    writeFileSync(part, `${lines.join("\n")}\n{"key":"ab`);
    const second = await hearsayHere(SWEEP, cwd);
    expect(second.stderr).toContain("continuing: 7 of 12 combinations are already done");
    expect(existsSync(part)).toBe(false);
    const { record: again } = sweepIn(cwd);
    expect(again.runs[0]?.elapsedMs).toBe(12_345);
    expect(again.runs.map(({ summary }) => summary["coverage"])).toEqual(
      record.runs.map(({ summary }) => summary["coverage"]),
    );
  });

  it.each([
    SMALL_SWEEP.join(" "),
    "tune push --nodes 50 --set fanout=1..3 --trials 3 --goal coverage>0.5 --least bytesPerNode",
  ])("keeps the finished record and page of %s when it is stopped later", async (line) => {
    const cwd = emptyFolder();
    expect((await hearsayHere(line.split(" "), cwd)).code).toBe(0);
    const { file } = sweepIn(cwd);
    const texts = () =>
      [file, file.replace(/json$/, "html")].map((each) => readFileSync(each, "utf8"));
    const before = texts();
    const catchInterrupt = () => ({ signal: AbortSignal.abort(), release: () => undefined });
    const stopped = await hearsayHere(line.split(" "), cwd, {}, undefined, { catchInterrupt });
    expect([stopped.code, stopped.stdout]).toEqual([130, expect.stringMatching(/-2\.json/)]);
    expect(texts()).toEqual(before);
  });

  it("prints what it has measured when a write fails", async (context) => {
    skipOnWindows(context, "links");
    const cwd = emptyFolder();
    await hearsayHere(SMALL_SWEEP, cwd);
    symlinkSync("gone/journal", sweepIn(cwd).file.replace(/json$/, "part.jsonl"));
    const { code, stdout, stderr } = await hearsayHere([...SMALL_SWEEP, "--json", "--quiet"], cwd);
    expect([code, stderr]).toEqual([
      2,
      expect.stringMatching(/^hearsay: .* cannot be written \(ENOENT\)\n$/),
    ]);
    expect(upgradeSweep(sweepRecordSchema.parse(JSON.parse(stdout))).runs.length).toBeGreaterThan(
      0,
    );
  });

  it.each([
    ["run push --seed 1,2", /--seed takes one value, got "1,2"/],
    [
      "run push --nodes 100.000",
      /--nodes must be a whole number without a decimal point, got "100.000"/,
    ],
    ["run push --network complete,grid --degree 3", /--degree has no effect/],
    ["run push --network line", /use ring, or a file/],
    ["run push --nodes 5..3", /A\.\.B must be two whole numbers, the smaller first/],
    ["run push --nodes 2..1e9", /at most 10,000 combinations/],
    ["run push --set fanout=1..64 --nodes 100..500", /at most 10,000 combinations, got 25,664/],
    ["run push --nodes 100 --set fanout=1,x", /--set fanout must be a whole number .*got "x"/],
    ["run swim-basic --nodes 50 --goal allKnow<=5s", /allKnow requires a node that crashes/],
    ["run push --nodes 50 --crash 60@5", /--crash 60@5.*must be a whole number from 0 to 49/],
    ["run push --nodes 50 --crash 6", /--crash must be WHO@TIME/],
    [
      "tune push --nodes 50 --set fanout=2..3 --least messagesPerNod",
      /did you mean messagesPerNode/,
    ],
  ])("refuses %s", async (line, message) => {
    const cwd = emptyFolder();
    const { code, stdout, stderr } = await hearsayHere(line.split(" "), cwd);
    expect(stderr).toMatch(message);
    expect({ code, stdout }).toEqual({ code: 2, stdout: "" });
    expect(readdirSync(cwd)).toEqual([]);
  });
});

it("applies --degree to the topologies of a sweep that have one, and reads a share in %", async () => {
  const line =
    "run anti-entropy --nodes 20 --network complete,ring --degree 3 --set initialShare=94% --trials 1 --no-report --json";
  const { stdout } = await hearsayHere(line.split(" "), emptyFolder());
  const { scenario, runs } = upgradeSweep(sweepRecordSchema.parse(JSON.parse(stdout)));
  expect(scenario.parameters["initialShare"]).toBe(0.94);
  expect(scenario.network).not.toHaveProperty("degree");
  expect(runs[1]!.scenario?.network).toMatchObject({ topology: "ring", degree: 3 });
});

describe("goals", () => {
  const run = async (...more: string[]): Promise<{ code: number | null; states: string[] }> => {
    const cwd = emptyFolder();
    const args = "run push --nodes 200 --trials 30 --backend wasm --no-report --json".split(" ");
    const { code, stdout, stderr } = await hearsayHere([...args, "--quiet", ...more], cwd);
    const { goals = [] } = stdout === "" ? {} : recordSchema.parse(JSON.parse(stdout));
    expect(stderr).toBe("");
    return { code, states: goals.map(({ state }) => state) };
  };

  it("exit with 0 when met, 1 when missed, 3 when undecided and --strict", async () => {
    const met = ["--goal", "coverage >= 99.9%"];
    expect(await run(...met, "--strict")).toEqual({ code: 0, states: ["met"] });
    expect(await run(...met, "--goal", "timeTo100 <= 2 rounds")).toEqual({
      code: 1,
      states: ["met", "missed"],
    });
    const open = ["--trials", "1", ...met];
    expect(await run(...open)).toEqual({ code: 0, states: ["undecided"] });
    expect(await run(...open, "--strict")).toEqual({ code: 3, states: ["undecided"] });
  });
});

describe("--crash", () => {
  it("is seen by a failure detector, whichever node crashes", async () => {
    const cwd = emptyFolder();
    const line =
      "run swim-basic --nodes 60 --trials 2 --backend wasm --max-rounds 30 --no-report --json --quiet";
    const { stdout } = await hearsayHere([...line.split(" "), "--crash", "17@5s"], cwd);
    const { arms: variants, scenario } = recordSchema.parse(JSON.parse(stdout));
    expect(scenario.network["outages"]).toBe("nodes 17 to 17 down from 5 s, state kept");
    for (const { metrics } of variants[0]!.trials) expect(metrics["allKnow"]).toBeGreaterThan(0);
  });
});
