/**
 * Tests the search of bisect, with random culprits, commits that cannot be measured, and Ctrl-C.
 */
import { fc, test } from "@fast-check/vitest";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { execFileSync } from "node:child_process";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { packageRoot } from "../../shared/artifacts.js";
import { bisect, measureStep, type Finding, type Step } from "./bisect.js";
import { createContext } from "../frame/context.js";
import { SYSTEM } from "../frame/host.js";

function names(count: number): string[] {
  return Array.from({ length: count }, (_, index) => `c${index}`);
}

/** A measurement of a repository in which commits from `culprit` on are slow. */
function measurer(culprit: number, unknown: ReadonlySet<number> = new Set()) {
  const asked: [against: string, commit: string][] = [];
  const measure = (against: string, commit: string): Promise<Step> => {
    asked.push([against, commit]);
    const at = Number(commit.slice(1));
    const lost: Finding = at % 2 === 0 ? "unknown" : "skipped";
    const finding: Finding = unknown.has(at) ? lost : at >= culprit ? "slow" : "good";
    return Promise.resolve({ commit, against, finding, told: finding, delta: null, file: null });
  };
  return { asked, measure };
}

describe("bisect", () => {
  test.prop([fc.integer({ min: 1, max: 300 }), fc.nat()])(
    "finds the culprit in about log2 of the commits, each compared with the last good one",
    async (count, place) => {
      const culprit = place % count;
      const { asked, measure } = measurer(culprit);
      const found = await bisect("good", names(count), measure);
      expect(found).toMatchObject({ status: "found", suspects: [`c${culprit}`] });
      expect(found.lastGood).toBe(culprit === 0 ? "good" : `c${culprit - 1}`);
      expect(asked.length).toBeLessThanOrEqual(Math.ceil(Math.log2(count)) + 1);
      for (const [against] of asked.slice(1)) {
        expect(against === "good" || Number(against.slice(1)) < culprit).toBe(true);
      }
    },
  );

  test.prop([
    fc.integer({ min: 2, max: 60 }),
    fc.nat(),
    fc.uniqueArray(fc.nat({ max: 58 }), { maxLength: 30 }),
  ])(
    "leaves a range that contains the culprit when commits are undecided",
    async (count, place, bad) => {
      const culprit = place % count;
      const unknown = new Set(bad.filter((at) => at < count - 1));
      const { measure } = measurer(culprit, unknown);
      const found = await bisect("good", names(count), measure);
      expect(found.suspects).toContain(`c${culprit}`);
      expect(found.status).toBe(found.suspects.length === 1 ? "found" : "open");
      // All but the last suspect were tried without a verdict.
      for (const name of found.suspects.slice(0, -1)) {
        expect(unknown.has(Number(name.slice(1)))).toBe(true);
      }
    },
  );

  it("measures the last commit first, and stops if it is not slower or is undecided", async () => {
    expect(await bisect("good", names(9), measurer(99).measure)).toMatchObject({
      status: "not-slower",
      steps: [{ commit: "c8", against: "good" }],
    });
    const lost = await bisect("good", names(9), measurer(3, new Set([8])).measure);
    expect(lost).toMatchObject({ status: "open", steps: [{ commit: "c8" }] });
    expect(lost.suspects).toHaveLength(9);
  });

  it("keeps its results when it is interrupted", async () => {
    const { measure } = measurer(3);
    let count = 0;
    const found = await bisect("good", names(16), (against, commit) =>
      ++count === 3 ? Promise.resolve("interrupted") : measure(against, commit),
    );
    expect(found.status).toBe("interrupted");
    expect(found.steps).toHaveLength(2);
    expect(found.suspects).toContain("c3");
  });
});

describe("a commit of a bisection", () => {
  const here = process.cwd();
  afterEach(() => process.chdir(here));

  /** Makes a repository with these commits, in order. Each maps file names to their text. */
  function repository(commits: readonly Readonly<Record<string, string>>[]): string[] {
    const cwd = mkdtempSync(join(tmpdir(), "hearsay-bisect-"));
    onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
    process.chdir(cwd);
    const git = (...args: string[]): string =>
      execFileSync("git", ["-c", "user.name=t", "-c", "user.email=t@t", ...args], {
        encoding: "utf8",
      }).trim();
    git("init", "--quiet");
    mkdirSync("node_modules");
    const tinybench = join("node_modules", "tinybench");
    symlinkSync(join(packageRoot, tinybench), tinybench, "junction");
    writeFileSync(".gitignore", "node_modules\nreports\n");
    mkdirSync("bench");
    return commits.map((files, index) => {
      for (const [name, text] of Object.entries(files)) writeFileSync(name, text);
      git("add", "--all");
      git("commit", "--quiet", "-m", `commit ${index}`);
      return git("rev-parse", "HEAD");
    });
  }

  it("that does not build, or whose benches cannot be loaded, is skipped with its reason", async () => {
    vi.spyOn(process.stderr, "write").mockReturnValue(true);
    onTestFinished(() => void vi.restoreAllMocks());
    const [good, unloadable, unbuildable] = repository([
      {
        "package.json": '{"type":"module"}',
        "work.js": "export const work = () => 1;",
        "bench/x.bench.js": `import { Bench } from "tinybench"; import { work } from "../work.js";
          new Bench().add("a", work);`,
      },
      { "work.js": "export const renamed = () => 1;" },
      { fails: "" },
    ]) as [string, string, string];
    const suite = {
      suite: ["bench/x.bench.js"],
      build: "test ! -e fails || (echo error: no; exit 1)",
    };
    const flags = { only: "", row: "bench/x/a", quads: 1, floor: 2, seed: 1, out: "reports" };
    const all = { ...flags, ...suite, report: false, quiet: true } as const;
    const step = (...commits: [string, string]): ReturnType<typeof measureStep> =>
      measureStep(
        "bench/x/a",
        commits,
        all,
        { ...suite, added: [], automatic: null },
        createContext(SYSTEM, [], true),
      );
    expect(await step(good, unloadable)).toMatchObject({
      finding: "skipped",
      told: expect.stringMatching(/^"bench\/x.bench.js" cannot be loaded: .*work/) as string,
    });
    expect(await step(good, unbuildable)).toMatchObject({
      finding: "skipped",
      told: `commit ${unbuildable.slice(0, 12)} does not build: error: no`,
    });
    // The good commit must be measurable, because the others are compared with it.
    await expect(step(unbuildable, good)).rejects.toThrow("does not build");
  });
});
