/** What a job must never give away: a token in a build's command line, and its rights to a dependency's code. */
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { findBenches } from "../../src/cli/new/ci.js";
import { wantProtection } from "../../src/harness/project/protection.js";
import { packageRoot } from "../../src/shared/artifacts.js";
import { emptyFolder } from "../cli/hearsay.js";
import { benchOf, Repository, skipStages } from "../gate/repository.js";

skipStages("usage", "check");

it("keeps a token out of the comment and the record, even if a failing build prints it", async () => {
  const made = new Repository({
    "a.bench.js": benchOf({ run: "() => lib.run()" }),
    "lib.js": "export const run = () => 1;",
    "build.js": "console.error(`error: ${process.env.NPM_TOKEN} is refused`); process.exit(1);",
  });
  made.commit({ "build.js": "" });
  const comment = join(emptyFolder(), "comment.md");
  const flags = ["--count", "--build", "NPM_TOKEN=s3cr3t node build.js", "--markdown", comment];
  const { stderr, ...result } = await made.gate("--base", "HEAD~1", ...flags);
  expect(stderr).toContain("s3cr3t is refused");
  const stored = JSON.stringify(result) + readFileSync(comment, "utf8");
  expect(stored).toMatch(/does not build.*--build '…'/s);
  expect(stored).not.toContain("s3cr3t");
});

it("new ci runs no configuration of a dependency that git does not ignore", async () => {
  const top = emptyFolder();
  execFileSync("git", ["init", "--quiet", top]);
  mkdirSync(join(top, "node_modules", "dep"), { recursive: true });
  for (const name of ["vite", "vitest"])
    symlinkSync(join(packageRoot, "node_modules", name), join(top, "node_modules", name));
  const mark = join(top, "ran");
  writeFileSync(join(top, "package.json"), '{ "type": "module" }');
  writeFileSync(
    join(top, "node_modules", "dep", "vitest.config.mjs"),
    `import fs from "node:fs"; fs.writeFileSync(${JSON.stringify(mark)}, ""); export default { test: { benchmark: {} } };`,
  );
  // Confinement would hide the mark.
  wantProtection("one at a time");
  onTestFinished(() => wantProtection("isolated"));
  await findBenches({}, top);
  expect(existsSync(mark)).toBe(false);
});
