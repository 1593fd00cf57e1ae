/** The generated history job, through what happens to a team in a year. Nobody ever touches the history. */
import { existsSync } from "node:fs";
import { execSync } from "node:child_process";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import type { Fact } from "../../src/report/facts.js";
import type { Trend } from "../../src/report/documents/history/trend.js";
import { emptyFolder } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";
import type { Files } from "../gate/repository.js";
import { onlyInFull } from "../sample.js";
import { filesOf, Team, type Code, type Job } from "./team.js";

const withScript = (name: string): Files => ({
  "package.json": JSON.stringify({ type: "module", scripts: { [name]: "true" } }),
});

/** The annotations that the runner would act on: those after the commands have resumed. */
function warningsOf({ log }: Job): string[] {
  const token = /::stop-commands::(\S+)/.exec(log)![1]!;
  return log.split(`\n::${token}::\n`)[1]!.match(/^::warning .*/gm) ?? [];
}

it("names the slowdowns of a year, and nothing else", async (context) => {
  onlyInFull(context);
  const code: Record<string, Code> = { parse: { turns: 1000 }, scan: { turns: 1000 } };
  const tasks = ["parse", "scan"];
  const team = new Team(filesOf(code));
  team.outliers = 0.03;
  const { repository } = team;
  onTestFinished(() => void vi.unstubAllEnvs());
  let commits = 0;
  const commit = (files: Files = {}): string => {
    const day = ++commits * 6;
    vi.stubEnv("GIT_COMMITTER_DATE", new Date(Date.UTC(2026, 0, day)).toISOString());
    return repository.commit({ ...filesOf(code, tasks), "notes.md": String(commits), ...files });
  };
  const warnings: string[][] = [];
  const run = async (...starts: (() => Promise<Job>)[]): Promise<void> => {
    for (const job of await team.run(...starts)) {
      expect(job.isFine, job.log).toBe(true);
      const own = warningsOf(job);
      expect(job.summary.startsWith("# This push is slower")).toBe(own.length > 0);
      if (own.length > 0) warnings.push(own);
    }
  };
  const pushed = async (files: Files = {}): Promise<string> => {
    const made = commit(files);
    await run(team.push());
    return made;
  };
  const quietWeeks = async (): Promise<void> => {
    for (let week = 0; week < 6; week++) await pushed();
  };

  // The first two jobs overlap.
  const first = team.push();
  commit();
  await run(first, team.push());
  await quietWeeks();

  code["print"] = { turns: 1000 };
  tasks.push("print");
  await pushed();
  await quietWeeks();

  // The job of an innocent push overlaps with that of the slow one.
  code["parse"] = { turns: 1300 };
  const slowParse = commit();
  const slowJob = team.push();
  commit();
  await run(slowJob, team.push());

  tasks[0] = "parse large";
  await pushed();
  await quietWeeks();

  // The changed result makes this commit the reference. A force-push then replaces it, and brings a slowdown.
  code["scan"] = { turns: 3000, result: 2 };
  const otherScan = await pushed();
  repository.git("reset", "--quiet", "--hard", "HEAD~");
  code["print"] = { turns: 2000 };
  const slowPrint = await pushed();
  await quietWeeks();

  // From now on the job runs a script that the reference lacks.
  await pushed(withScript("build"));
  await quietWeeks();
  code["scan"] = { turns: 3600, result: 2 };
  const slowScan = await pushed();
  await quietWeeks();

  const planted = [
    ["a/parse", slowParse, 1.3],
    ["a/print", slowPrint, 2],
    ["a/scan", slowScan, 1.2],
  ] as const;
  const takes = ([row, at]: (typeof planted)[number]) => `${row} takes .* since ${at.slice(0, 7)}`;
  // A changed result does not hide that the work has grown, in the dropped commit and in its replacement.
  const works = (at: string) => `a/scan does 3 times as much work since ${at.slice(0, 7)}`;
  const expected = [
    takes(planted[0]),
    works(otherScan),
    `${takes(planted[1])}.*${works(slowPrint)}`,
    takes(planted[2]),
  ];
  expect(warnings).toEqual(expected.map((text): unknown => [expect.stringMatching(text)]));
  expect(existsSync(join(team.latestRun, "artifacts/hearsay-trend/trend.html"))).toBe(true);

  const clone = emptyFolder();
  repository.git("clone", "--quiet", "--branch=main", `file://${team.origin}`, clone);
  const { stderr } = await hearsayHere(["history", "trend"], clone);
  execSync(/run: (git .*)/.exec(stderr)![1]!, { cwd: clone, stdio: "ignore" });
  const { stdout } = await hearsayHere(["history", "trend", "--json"], clone);
  const { series, figures, facts } = JSON.parse(stdout) as Trend & { facts: Fact[] };
  const steps = series.flatMap(({ row, breaks }) =>
    breaks.map(({ firstBad, size }) => [row.replace(" large", ""), firstBad, Math.exp(size)]),
  );
  expect(steps).toEqual(
    planted.map(([row, at, ratio]): unknown => [row, at, expect.closeTo(ratio, 1)]),
  );
  expect(facts[0]).toMatchObject({ name: "a/scan", verdict: "worse" });
  // The rename keeps its series.
  expect(series.map(({ row }) => row)).not.toContain("a/parse");
  const counted = figures.flatMap(({ points, changes }) => changes.map((at) => points[at]!.commit));
  expect(new Set(counted)).toEqual(new Set(planted.map(([, at]) => at)));
});

it("fails a slow push on request, on GitLab too, and follows a tag", async (context) => {
  onlyInFull(context);
  const team = new Team(filesOf({ parse: { turns: 1000 } }));
  const { repository } = team;
  const pushed = async (service: "github" | "gitlab", files: Files): Promise<Job> => {
    repository.commit(files);
    return (await team.run(team.push(service, true)))[0]!;
  };
  const tag = (): string =>
    repository.git("push", "-qf", team.origin, "HEAD:refs/tags/hearsay-reference");
  tag();
  const slow = await pushed("github", filesOf({ parse: { turns: 2000 } }));
  expect([slow.isFine, warningsOf(slow).length]).toEqual([false, 1]);
  const innocent = await pushed("gitlab", { "notes.md": "" });
  expect(innocent.isFine, innocent.log).toBe(true);
  // A tagged reference stays, so another result fails until the tag moves.
  const changed = await pushed("github", filesOf({ parse: { turns: 2000, result: 2 } }));
  expect(changed.isFine).toBe(false);
  expect(changed.log).toContain("move or delete the tag hearsay-reference");
  tag();
  const slower = await pushed("github", filesOf({ parse: { turns: 3000, result: 2 } }));
  expect(warningsOf(slower), slower.log).toHaveLength(1);
});

it("warns again of a slowdown that comes back, unless its push accepts it", async (context) => {
  onlyInFull(context);
  const team = new Team(filesOf({ parse: { turns: 1000 } }));
  const pushed = async (turns: number, files: Files = {}): Promise<[boolean, number]> => {
    team.repository.commit({ ...filesOf({ parse: { turns } }), ...files });
    const [job] = await team.run(team.push("github", true));
    return [job!.isFine, warningsOf(job!).length];
  };
  const accept = "accept: [{ benchmark: a/parse, limit: 60, reason: checks its input }]";
  expect(await pushed(1000, { "notes.md": "" })).toEqual([true, 0]);
  expect(await pushed(1500, { "hearsay.accept.yaml": accept })).toEqual([true, 0]);
  expect(await pushed(1000)).toEqual([true, 0]);
  // The entry belongs to an earlier push.
  expect(await pushed(1500)).toEqual([false, 1]);
  expect(await pushed(3000, { "hearsay.accept.yaml": accept.replace("60", "70") })).toEqual([
    false,
    1,
  ]);
});

it("leaves a reference in which a benchmark crashes", async (context) => {
  onlyInFull(context);
  const files = filesOf({ parse: { turns: 1000 }, scan: { turns: 1000 } });
  const crashing = String(files["lib.js"]).replace("return 1; }", 'throw new Error("broken"); }');
  const team = new Team({ ...files, "lib.js": crashing });
  const [broken] = await team.run(team.push());
  // The reference has the same fault, and the other benchmark runs. So the job only warns.
  expect([broken!.isFine, broken!.log]).toEqual([true, expect.stringMatching(/a\/parse.*broken/)]);
  team.repository.commit(files);
  const [repaired] = await team.run(team.push());
  expect(repaired!.isFine, repaired!.log).toBe(true);
  expect(repaired!.log).toMatch(/cannot run a\/parse, so \w+ is the reference now/);
});

it("moves a reference that nobody has named, and anchor leaves one that is gone", async (context) => {
  onlyInFull(context);
  const parse = { turns: 1000 };
  const team = new Team(filesOf({ parse }));
  const { repository } = team;
  const reference = async (): Promise<string> => {
    const { stdout } = await team.hearsay("history", "trend", "--json");
    return (JSON.parse(stdout) as Trend).references.at(-1)!.commit;
  };
  await team.hearsay("history", "measure", "--last", "1");
  const added = repository.commit(filesOf({ parse, print: parse }));
  await team.hearsay("history", "measure");
  expect(await reference()).toBe(added);

  const named = repository.commit({});
  await team.hearsay("history", "anchor", "HEAD");
  repository.commit(filesOf({ parse, print: parse, scan: parse }));
  expect((await team.hearsay("history", "measure")).stderr).toContain("history anchor HEAD");
  expect(await reference()).toBe(named);

  repository.git("reset", "--quiet", "--hard", added);
  repository.git("update-ref", "-d", "ORIG_HEAD");
  repository.git("reflog", "expire", "--expire=now", "--all");
  repository.git("gc", "--quiet", "--prune=now");
  const next = repository.commit({ "notes.md": "" });
  expect((await team.hearsay("history", "measure")).code).toBe(2);
  expect((await team.hearsay("history", "anchor", "HEAD")).code).toBe(0);
  expect(await reference()).toBe(next);
});
