/** Checks every kind of generated file with actionlint and shellcheck, which `.ci/full` installs. */
import { execFileSync, spawnSync } from "node:child_process";
import { globSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { load } from "js-yaml";
import { expect, it } from "vitest";
import { SERVICES, writeCi, type CiFlags } from "../../src/cli/new/ci.js";
import { emptyFolder } from "../cli/hearsay.js";
import { readYaml, type Action, type GitlabJob } from "./documents.js";

const hasLinters = ["actionlint", "shellcheck"].every(
  (name) => spawnSync(name, ["--version"]).status === 0,
);
if (!hasLinters)
  console.warn("the linters of CI files are skipped: install actionlint and shellcheck");

/** What the linter reports. */
function lint(program: string, args: readonly string[], cwd: string, input = ""): string {
  const { status, stdout, stderr } = spawnSync(program, args, { cwd, input, encoding: "utf8" });
  return status === 0 ? "" : `exit ${status}: ${stdout}${stderr}`;
}

/** The runners start a script with -e (SC2164), and set variables that it does not assign (SC2153, SC2154). */
const shellcheck = (script: string): string =>
  lint("shellcheck", ["--shell=bash", "--exclude=SC2153,SC2154,SC2164", "-"], ".", script);

const MANIFEST = JSON.stringify({ scripts: { build: "tsc" } });

it.runIf(hasLinters).each<[string, Record<string, string>, CiFlags]>([
  ["", { "package-lock.json": "{}" }, { count: true, failOnSlowdown: true }],
  [
    "packages/my lib",
    { "pnpm-lock.yaml": "", ".gitmodules": "", ".gitattributes": "*.txt filter=lfs" },
    { suite: ["it's/*.js"], hunt: ["a.node.ts", "b.node.ts"] },
  ],
  ["app", { "yarn.lock": "__metadata:\n" }, { action: "owner/hearsay@v1" }],
])("finds no fault in the jobs of the package %j", (folder, files, { action, ...given }) => {
  const top = emptyFolder();
  execFileSync("git", ["init", "--quiet", top]);
  const own = ["package.json", "a.node.ts", "b.node.ts"].map((name) => join(folder, name));
  for (const name of [...own, ...Object.keys(files)]) {
    mkdirSync(dirname(join(top, name)), { recursive: true });
    writeFileSync(join(top, name), files[name] ?? MANIFEST);
  }
  for (const service of SERVICES) {
    const ofGithub = service === "github" && { forks: true as const, ...(action && { action }) };
    writeCi(
      service,
      { history: true, hunt: ["a.node.ts"], ...given, ...ofGithub },
      join(top, folder),
    );
  }
  expect(globSync(".github/workflows/*.yml", { cwd: top })).toHaveLength(4);
  expect(lint("actionlint", [], top)).toBe("");
  const jobs = globSync(".gitlab/*.yml", { cwd: top }).flatMap((file) =>
    Object.values(load(readFileSync(join(top, file), "utf8")) as Record<string, GitlabJob>),
  );
  expect(jobs).toHaveLength(5);
  const scripts = jobs.map((job) => [...job.before_script, ...job.script].join("\n"));
  expect(scripts.map(shellcheck).join("")).toBe("");
});

it.runIf(hasLinters)("finds no fault in the action's scripts, but one in a careless script", () => {
  const { steps } = (readYaml("action.yml") as Action).runs;
  expect(steps.map(({ run = "" }) => shellcheck(run)).join("")).toBe("");
  expect(shellcheck("rm $FILE")).toContain("SC2086");
});
