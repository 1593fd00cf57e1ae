/** `--profile` on the Node that the generated jobs install. Its V8 hides inlined functions from the profiler. */
import { spawnSync } from "node:child_process";
import { delimiter, join } from "node:path";
import { expect, it } from "vitest";
import { artifact } from "../../src/shared/artifacts.js";
import { projectWith } from "../gate/project.js";
import { readYaml, type Workflow } from "./documents.js";

const { jobs } = readYaml(".github/workflows/hearsay.yml") as Workflow;
const [major] = jobs["hearsay"]!.steps.flatMap((step) => step.with?.["node-version"] ?? []);

it(`names an inlined function on Node ${major}`, ({ skip }) => {
  const node = (process.env["PATH"] ?? "")
    .split(delimiter)
    .map((folder) => join(folder, "node"))
    .find((file) => String(spawnSync(file, ["--version"]).stdout).startsWith(`v${major}.`));
  if (node === undefined) return skip(`no folder of PATH has Node ${major}`);
  const cwd = projectWith(["tinybench"], {
    "hash.js": `export function hash(bytes) {
      let sum = 7;
      for (let i = 0; i < bytes.length; i++) sum = Math.imul(sum ^ bytes[i], 16777619);
      return sum;
    }`,
    "a.bench.js": `import { Bench } from "tinybench"; import { hash } from "./hash.js";
      const inputs = Array.from({ length: 64 }, (_, at) => new Uint8Array(64).fill(at));
      let at = 0;
      await new Bench().add("task", () => hash(inputs[at++ & 63])).run();`,
  });
  const args = [artifact("cli", "main.js"), "bench", "a.bench.js", "--quick", "--profile"];
  const { stdout, stderr } = spawnSync(node, args, { cwd, encoding: "utf8" });
  // The table begins with the function that has the most samples.
  expect(/hash\.js|\(harness\)/.exec(stdout)?.[0], stdout + stderr).toBe("hash.js");
});
