/** --markdown, --junit, --openmetrics and --csv of gate, compare and merge, and the summary of a GitHub step. */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { COMMENT_MARKER } from "../../src/report/documents/timing/comment.js";
import { gateRepository } from "./gate-repository.js";
import { emptyFolder, type Outcome } from "./hearsay.js";
import { hearsayHere } from "./in-process.js";
import { randomText } from "./measured.js";

const FILES = {
  "--markdown": "ci/comment.md",
  "--junit": "ci/junit.xml",
  "--openmetrics": "ci/metrics.txt",
  "--csv": "ci/rows.csv",
};
const EXPORTS = Object.entries(FILES).flat();
const SAMPLED = [
  { id: "a/ts", percent: 5 },
  { id: "b/ts", percent: 0 },
];

function merge(cwd: string, ...args: string[]): Promise<Outcome> {
  writeFileSync(join(cwd, "run.jsonl"), randomText(SAMPLED));
  return hearsayHere(["merge", "run.jsonl", "-o", "whole.jsonl", ...args], cwd);
}

it("dates the page of a stored record by its run", async () => {
  const cwd = emptyFolder();
  const text = randomText(SAMPLED);
  writeFileSync(join(cwd, "run.jsonl"), text);
  await hearsayHere(["report", "run.jsonl", "-o", "page.html"], cwd);
  const { createdAt } = JSON.parse(text.split("\n")[0]!) as { createdAt: string };
  expect(readFileSync(join(cwd, "page.html"), "utf8")).toContain(`<time datetime="${createdAt}">`);
});

describe("merge", () => {
  it("writes every file, keeps the exit code, and prints their names", async () => {
    const cwd = emptyFolder();
    const { code, stdout } = await merge(cwd, ...EXPORTS);
    expect(code).toBe(1);
    const read = (name: string): string => readFileSync(join(cwd, name), "utf8");
    expect(read("ci/comment.md").startsWith(`${COMMENT_MARKER}\n\n### ▲ Regression`)).toBe(true);
    expect(read("ci/junit.xml")).toMatch(/<testsuites .*failures="1" errors="0"/);
    expect(read("ci/metrics.txt").endsWith("# EOF\n")).toBe(true);
    expect(read("ci/rows.csv").split("\r\n")[1]).toContain(",a/ts,wall,");
    for (const file of Object.values(FILES)) expect(stdout).toContain(`wrote ${file}\n`);
    for (const [flag, name] of [
      ["--md", "ci/comment.md"],
      ["--junit", "ci/junit.xml"],
      ["--openmetrics", "ci/metrics.txt"],
      ["--csv", "ci/rows.csv"],
    ] as const) {
      expect((await hearsayHere(["report", "whole.jsonl", flag], cwd)).stdout).toBe(read(name));
    }
  });

  it("appends the comment to the summary of a step, and does not fail when that write fails", async () => {
    const cwd = emptyFolder();
    writeFileSync(join(cwd, "run.jsonl"), randomText(SAMPLED));
    writeFileSync(join(cwd, "summary.md"), "before\n");
    const run = (file: string): Promise<Outcome> =>
      hearsayHere(["merge", "run.jsonl", "-o", "whole.jsonl", "--quiet"], cwd, {
        GITHUB_STEP_SUMMARY: file,
      });
    expect(await run(join(cwd, "summary.md"))).toEqual({ code: 1, stdout: "", stderr: "" });
    expect(readFileSync(join(cwd, "summary.md"), "utf8")).toMatch(
      /^before\n<!-- hearsay[^]*To reproduce/,
    );
    const { code, stderr } = await run(cwd);
    expect(code).toBe(1);
    expect(stderr).toMatch(/^GITHUB_STEP_SUMMARY ".*" was not written \(EISDIR\)\n$/);
  });

  it("writes all or nothing, and no file twice", async () => {
    const cwd = emptyFolder();
    writeFileSync(join(cwd, "file"), "");
    mkdirSync(join(cwd, "folder"));
    const refused = async (message: RegExp, ...args: string[]): Promise<void> => {
      const { code, stdout, stderr } = await merge(cwd, ...args);
      expect(stderr).toMatch(message);
      expect(stderr.trimEnd()).not.toContain("\n");
      expect({ code, stdout }).toEqual({ code: 2, stdout: "" });
      expect(readdirSync(cwd).sort()).toEqual(["file", "folder", "run.jsonl"]);
    };
    const good = ["--markdown", "good.md"];
    await refused(/--csv: its folder must be a writable folder/, ...good, "--csv", "file/rows.csv");
    await refused(/--junit must be a file, got the folder/, ...good, "--junit", "folder");
    await refused(/--junit and --markdown cannot both write to/, ...good, "--junit", "./good.md");
    await refused(/--markdown needs a record, but --split writes none/, ...good, "--split", "2");
  });
});

describe("gate", () => {
  it("checks the files before it builds", async () => {
    const cwd = emptyFolder();
    gateRepository(cwd);
    writeFileSync(join(cwd, "file"), "");
    const gate = ["gate", "--base", "HEAD~1", "--only", "one", "--junit", "file/junit.xml"];
    const { code, stdout, stderr } = await hearsayHere(gate, cwd);
    expect({ code, stdout }).toEqual({ code: 2, stdout: "" });
    expect(stderr).toMatch(/^hearsay: --junit: its folder must be .*\n$/);
    expect(existsSync(join(cwd, "reports"))).toBe(false);
  });
});

describe("compare of other tools' results", () => {
  it("makes no record, and reports it", async () => {
    const cwd = emptyFolder();
    const task = { name: "x", result: { latency: { samples: [1, 2, 3], mean: 2, sd: 1 } } };
    writeFileSync(join(cwd, "a.json"), JSON.stringify([task]));
    const { code, stderr } = await hearsayHere(
      ["compare", "a.json", "a.json", "--csv", "c.csv"],
      cwd,
    );
    expect(stderr).toMatch(
      /--csv needs a record, but comparing results of other tools writes none\n$/,
    );
    expect(code).toBe(2);
    expect(readdirSync(cwd)).toEqual(["a.json"]);
  });
});
