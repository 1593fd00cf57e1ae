/**
 * Simulates a GitLab runner for our job: a clone, variables, its scripts in one shell, its reports.
 * The paths in comments are those of GitLab's repository.
 */
import { cpSync, existsSync, mkdtempSync } from "node:fs";
import { join } from "node:path";
import type { GitlabJob } from "./documents.js";
import { execute, type World } from "./runner.js";
import { gitVariables } from "../git-environment.js";

export interface GitlabRun {
  readonly code: number | null;
  readonly log: string;
  readonly workspace: string;
  /** The existing files that `artifacts: reports` names. */
  readonly reports: readonly string[];
}

/** @param variables the pipeline's variables: CI_... and those of the project */
export async function runGitlab(
  world: World,
  job: GitlabJob,
  variables: Readonly<Record<string, string>>,
): Promise<GitlabRun> {
  const folder = mkdtempSync(join(world.folder, "gitlab-"));
  const workspace = join(folder, "project");
  const { PATH = "", HOME = "", NODE_COMPILE_CACHE = "" } = process.env;
  const env: Record<string, string> = {
    PATH,
    HOME,
    ...gitVariables(),
    NODE_COMPILE_CACHE,
    CI: "true",
    GITLAB_CI: "true",
    ...world.env,
    // doc/ci/variables/_index.md, "CI/CD variable precedence": the project's settings override the job's variables.
    ...job.variables,
    ...variables,
  };
  // doc/ci/pipelines/settings.md: a new project clones 20 commits.
  const depth = env["GIT_DEPTH"] === "0" ? "" : `--depth ${Number(env["GIT_DEPTH"] ?? 20)}`;
  const clone = `git init --quiet "$1" && cd "$1" && git remote add origin "file://$2" && git fetch --quiet ${depth} origin "$3" && git checkout --quiet --detach FETCH_HEAD`;
  const cloned = await execute(
    ["-ec", clone, "clone", workspace, world.origin, world.event.ref],
    folder,
    env,
  );
  if (cloned.code !== 0) throw new Error(cloned.text);
  world.prepare?.(workspace);
  // doc/ci/yaml/_index.md: before_script and script are one shell that ends at the first failure.
  const script = ["set -eo pipefail", ...job.before_script, ...job.script].join("\n");
  const { code, text } = await execute(["-c", script], workspace, env);
  const reports = Object.values(job.artifacts?.reports ?? {}).filter((file) =>
    existsSync(join(workspace, file)),
  );
  return { code, log: text, workspace, reports };
}

/**
 * Runs a job without the tokens, and then the next one with the tokens and only the artifacts (doc/ci/environments/_index.md,
 * "Limit the environment scope of a CI/CD variable").
 */
export async function runGitlabPipeline(
  world: World,
  [gate, comment]: readonly GitlabJob[],
  variables: Readonly<Record<string, string>>,
): Promise<GitlabRun> {
  const run = await runGitlab(world, gate!, {
    ...variables,
    HEARSAY_GITLAB_TOKEN: "",
    HEARSAY_HISTORY_TOKEN: "",
  });
  const folder = mkdtempSync(join(world.folder, "gitlab-"));
  for (const path of gate!.artifacts!.paths.filter((each) =>
    existsSync(join(run.workspace, each)),
  )) {
    cpSync(join(run.workspace, path), join(folder, path), { recursive: true });
  }
  const env = {
    PATH: process.env["PATH"] ?? "",
    TMPDIR: folder,
    CI_PROJECT_DIR: folder,
    ...gitVariables(),
    ...comment!.variables,
    ...variables,
  };
  const { code, text } = await execute(["-ec", comment!.script.join("\n")], folder, env);
  if (code !== 0) throw new Error(text);
  return { ...run, log: run.log + text };
}
