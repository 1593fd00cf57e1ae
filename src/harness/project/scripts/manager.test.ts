import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { emptyFolder } from "../../../../test/cli/hearsay.js";
import { missingManager } from "./manager.js";

it.each([
  ["pnpm build && node a.js", "pnpm@10.1.0+sha512.ab", "pnpm@10.1.0"],
  ["yarn build", undefined, "yarn"],
  ["yarn build", "yarn@1.22.22", "yarn@1.22.22"],
  ["yarn build", "yarn@4.1.0", "@yarnpkg/cli-dist@4.1.0"],
  ["node a.js pnpm-lock.yaml", "pnpm@10.1.0", null],
])("%s with %s needs %s, unless that is installed", (bench, packageManager, needed) => {
  const root = emptyFolder();
  writeFileSync(join(root, "package.json"), JSON.stringify({ scripts: { bench }, packageManager }));
  expect(missingManager(root, [bench], root)).toBe(needed);
  for (const program of ["pnpm", "yarn.cmd"]) writeFileSync(join(root, program), "");
  expect(missingManager(root, [bench], root)).toBeNull();
});
