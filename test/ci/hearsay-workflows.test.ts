/** The workflows of this repository. `vitest -u` regenerates those of `hearsay new ci github --history`. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { historyFile, pullRequestFile } from "../../src/cli/new/ci/github.js";
import { readProject } from "../../src/cli/new/ci/project.js";
import { packageRoot } from "../../src/shared/artifacts.js";
import { readYaml, tokenFaults, type Workflow } from "./documents.js";

it("are those that new ci writes", async () => {
  // A clone in CI may not know its default branch.
  const project = { ...readProject(packageRoot), branch: "main" };
  expect(project.warnings).toEqual([]);
  for (const { path, text } of [pullRequestFile(project, undefined), historyFile(project)]) {
    // The gate refuses this flag for its own kernels.
    expect(text).not.toContain("--build");
    await expect(text).toMatchFileSnapshot(join(packageRoot, path));
  }
});

it("never run the project's code with a token that can write", () => {
  const read = (name: string) => readYaml(`.github/workflows/${name}`) as Workflow;
  const workflows = readdirSync(join(packageRoot, ".github/workflows")).map(read);
  expect(workflows.flatMap(tokenFaults)).toEqual([]);
  const careless = { ...read("test.yml"), permissions: { contents: "write" } };
  expect(tokenFaults(careless)).toContain("job linux has code and a write token");
});
