/** The gap of a trend's step in repositories with merges, and the command that the trend prints to search it. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { describe, expect, it } from "vitest";
import { renderTimingRecord } from "../../src/records/timing/record.js";
import { gateRepository } from "./gate-repository.js";
import { emptyFolder } from "./hearsay.js";
import { hearsayHere } from "./in-process.js";
import { randomRecord, withMessages } from "./measured.js";

interface Step {
  /** The change of the time, from the fifth of eight measured commits on. */
  readonly percent?: number;
  /** The value of an exact figure from then on. It is 1,000 before. */
  readonly messages?: number;
  /** The gap is the merge of a branch with three commits, or else three commits of the main line. */
  readonly isMerge?: boolean;
  readonly command?: string;
  readonly store?: string;
}

/** Makes a repository and its history. The branch forks one commit before the gap. */
async function historyWith(step: Step) {
  const { percent = 0, messages = 1000, isMerge = false } = step;
  const { command = "hearsay history measure", store = "reports/history" } = step;
  const cwd = emptyFolder();
  const { git, commits } = gateRepository(cwd);
  const commit = (subject: string): string => {
    git("commit", "--quiet", "--allow-empty", "-m", subject);
    return git("rev-parse", "HEAD");
  };
  const heads = ["a", "b", "c", "d"].map(commit);
  if (isMerge) git("checkout", "--quiet", "-b", "topic", heads[2]!);
  for (const subject of ["x", "y", "z"]) commit(subject);
  if (isMerge) {
    git("checkout", "--quiet", "-");
    git("merge", "--quiet", "--no-ff", "topic", "-m", "Merge the topic");
  }
  heads.push(git("rev-parse", "HEAD"), ...["e", "f", "g"].map(commit));
  for (const [index, head] of heads.entries()) {
    const createdAt = new Date(Date.UTC(2026, 0, 1 + index)).toISOString();
    const record = randomRecord(
      [{ id: "a/ts", percent: index < 4 ? 0 : percent }],
      {
        purpose: "history",
        id: `r${index}`,
        commits: { base: commits[0], head },
        createdAt,
        command,
      },
      index + 1,
    );
    const sent = withMessages(record, "protocol/swim", [1000, index < 4 ? 1000 : messages]);
    writeFileSync(join(cwd, `${index}.jsonl`), renderTimingRecord(sent));
  }
  const files = heads.map((_, index) => `${index}.jsonl`);
  await hearsayHere(["history", "add", ...files, "--store", store], cwd);
  return { cwd, git, from: short(heads[3]!), to: short(heads[4]!) };
}

const short = (hash: string): string => hash.slice(0, 12);

/** @returns the output in one line, its commands, and the page */
async function trendIn(cwd: string, ...flags: string[]) {
  const { stdout } = await hearsayHere(["history", "trend", "-o", "trend.html", ...flags], cwd);
  const commands = [...stdout.matchAll(/^ {2}hearsay (.*)/gm)].map(([, words]) => words);
  const page = readFileSync(join(cwd, "trend.html"), "utf8");
  return { text: stdout.replaceAll(/\s+/g, " "), commands, page };
}

describe("the gap of a step", () => {
  it("names the merge of a speed-up, and offers no command that would measure nothing", async () => {
    const { cwd, to } = await historyWith({ percent: -8, isMerge: true });
    const { text, commands, page } = await trendIn(cwd);
    expect(text).toContain(`starting at the merge ${to.slice(0, 7)}.`);
    expect(text).toContain(`merge ${to.slice(0, 7)} (4 commits)`);
    expect(commands).toEqual([]);
    expect(page).toContain(`at the merge ${to.slice(0, 7)} &quot;Merge the topic&quot;`);
  });

  it("leaves a merged slowdown to bisect", async () => {
    const { cwd, from, to } = await historyWith({ percent: 8, isMerge: true });
    expect((await trendIn(cwd)).commands).toEqual([`bisect a/ts --good ${from} --bad ${to}`]);
  });

  it("has no count if a shallow clone has both ends, but not the whole branch", async () => {
    const { cwd, git, from, to } = await historyWith({ percent: 8, isMerge: true });
    const clone = emptyFolder();
    git("clone", "--quiet", "--depth", "6", pathToFileURL(cwd).href, clone);
    const { text } = await trendIn(clone, "--store", join(cwd, "reports/history"));
    expect(text).toContain(`since a commit in ${from.slice(0, 7)}..${to.slice(0, 7)} (`);
    expect(text).toContain("git fetch --unshallow");
  });

  it("is the same after a force-push has dropped a measured commit", async () => {
    const { cwd, git, from, to } = await historyWith({ percent: 8, messages: 1200 });
    git("reset", "--quiet", "--hard", "HEAD~");
    const clone = emptyFolder();
    git("clone", "--quiet", pathToFileURL(cwd).href, clone);
    const { text, commands } = await trendIn(clone, "--store", join(cwd, "reports/history"));
    expect(commands[0]).toBe(`bisect a/ts --good ${from} --bad ${to}`);
    expect(text).toContain("Left out 2 points");
  });

  it("is measured into the same store, with the flags of its record", async () => {
    const flags = "--suite a.js --node-flag=--no-opt --no-build";
    const command = `hearsay history measure --last 8 --only a/ ${flags} --store elsewhere`;
    const { cwd, from, to } = await historyWith({ percent: -8, command, store: "perf" });
    expect((await trendIn(cwd, "--store", "perf")).commands).toEqual([
      `history measure ${from}..${to} ${flags} --only a/ --store perf`,
    ]);
  });

  it("has a command for an exact figure too, in the terminal and on the page", async () => {
    const command = "hearsay history measure --count";
    const { cwd, from, to } = await historyWith({ messages: 1200, command });
    const { commands, page } = await trendIn(cwd);
    expect(commands).toEqual([`history measure ${from}..${to} --count`]);
    expect(page).toContain(`hearsay ${commands[0]}`);
  });
});
