/** compare, gate and explain as a user calls them: exit codes, records, one line for bad input. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { builtFolder } from "./built-folder.js";
import { emptyFolder } from "./hearsay.js";
import { hearsayHere } from "./in-process.js";

const FAST = ["--only", "b/one/ts", "--rounds", "2", "--quads", "2", "--out", "out"];

describe("compare", () => {
  it("keeps a record that explain reads", async () => {
    const cwd = emptyFolder();
    builtFolder(cwd, "a", "same");
    const run = ["compare", "a", "a", ...FAST, "--floor", "5", "--also", "usage"];
    const { code, stdout, stderr } = await hearsayHere(run, cwd);
    // The times give no finding, or on a very noisy machine a false one.
    expect([0, 1], stderr).toContain(code);
    expect(Math.max(...stdout.split("\n").map((line) => line.length))).toBeLessThanOrEqual(80);
    expect(readdirSync(join(cwd, "out")).sort()).toEqual([
      expect.stringMatching(/^compare-[0-9a-f]{8}\.html$/),
      expect.stringMatching(/^compare-[0-9a-f]{8}\.jsonl$/),
      "index.html",
    ]);
    const file = readdirSync(join(cwd, "out")).find((name) => name.endsWith(".jsonl"));
    const record = join("out", file!);
    expect(readFileSync(join(cwd, "out", "index.html"), "utf8")).toContain("Compare: a against a");
    const again = await hearsayHere(["report", record, "--json"], cwd);
    expect(again.stdout).toBe(readFileSync(join(cwd, record), "utf8"));
    expect(await hearsayHere(["report", record, "-o", "page.html"], cwd)).toMatchObject({
      code: 0,
    });
    expect(readFileSync(join(cwd, "page.html"), "utf8")).toContain(
      '<p class="ask">Compare: a against a</p>',
    );
    const printed = await hearsayHere(["explain", "b/one/ts", join("out", file!)], cwd);
    expect(printed.code).toBe(0);
    expect(printed.stdout).toMatch(/^b\/one\/ts: (equivalent|inconclusive|improved|regressed)/);
    expect(printed.stdout).toMatch(/the mean of the middle \d+; SE = \d/);
    const cpu = await hearsayHere(["explain", "b/one/ts cpu", join("out", file!)], cwd);
    expect(cpu.stdout).toContain("ns/call, one value per side and round");
    const none = await hearsayHere(["explain", "gone", join("out", file!)], cwd);
    expect(none).toMatchObject({ code: 2, stdout: "" });
  });

  it("exits 4 on different results and 5 on a missing bench, without timing them", async () => {
    const cwd = emptyFolder();
    builtFolder(cwd, "a", "one");
    builtFolder(cwd, "b", "other");
    builtFolder(cwd, "none", "");
    const quick = [...FAST, "--quiet", "--no-report"];
    expect((await hearsayHere(["compare", "a", "b", ...quick], cwd)).code).toBe(4);
    expect((await hearsayHere(["compare", "a", "none", ...quick, "--require-all"], cwd)).code).toBe(
      5,
    );
    const mixed = await hearsayHere(["compare", "a", "ts", ...quick], cwd);
    expect(mixed).toMatchObject({ code: 2, stdout: "" });
    expect(mixed.stderr).toContain("two built folders or two variants");
    expect(readdirSync(join(cwd, "out")).filter((name) => name.endsWith(".html"))).toEqual([]);
  });
});

describe("doctor", () => {
  it("reports what spoils a measurement in 80 columns, and by its exit code when strict", async () => {
    const cwd = emptyFolder();
    const plain = await hearsayHere(["doctor"], cwd, { NO_COLOR: "1" }, 80);
    expect(plain.code).toBe(0);
    for (const name of ["governor", "cores", "clock", "Node"]) expect(plain.stdout).toContain(name);
    for (const line of plain.stdout.split("\n")) expect(line.length).toBeLessThanOrEqual(80);
    const { code, stdout } = await hearsayHere(["doctor", "--strict", "--json"], cwd);
    const { findings } = JSON.parse(stdout) as { findings: { level: string }[] };
    expect(code).toBe(findings.some(({ level }) => level === "bad") ? 3 : 0);
    expect(readdirSync(cwd)).toEqual([]);
  });
});

describe("bad input", () => {
  it.each([
    ["compare a-folder ts", /"a-folder" is not a variant \(wasm, ts\) and has no built/],
    ["compare wasm ts --budget soon", /--budget must be a time from 1s to 24h/],
    ["compare wasm ts --only nothing-so-called", /matches no bench/],
    ["gate", /it is not a git repository/],
    ["gate --base HEAD", /git cannot find commit "HEAD"/],
    ["explain x gone.jsonl", /there is no record "gone.jsonl"/],
    ["compare wasm ts --shard 4/3", /--shard must be I\/N, such as 1\/3, where 1 <= I <= N/],
    ["compare wasm ts --shard 0/3", /--shard must be I\/N/],
    ["compare wasm ts --only raw-words --shard 2/9", /--shard can have .* at most 1,/],
    ["compare wasm ts --only raw --shard 1/1 --accept none.yaml", /there is no file "none.yaml"/],
    ["merge gone.jsonl -o whole.jsonl", /there is no record "gone.jsonl"/],
    ["merge gone.jsonl", /required option '-o, --output <file>' not specified/],
    ["import gone.json", /there is no record "gone.json"/],
    ["export gone.jsonl --bencher", /there is no record "gone.jsonl"/],
  ])("%s", async (command, message) => {
    const cwd = emptyFolder();
    const { code, stdout, stderr } = await hearsayHere(command.split(" "), cwd);
    expect(stderr).toMatch(message);
    expect(stderr.trimEnd()).not.toContain("\n");
    expect({ code, stdout, left: readdirSync(cwd) }).toEqual({ code: 2, stdout: "", left: [] });
  });
});
