/** Bench files are replaced only inside the folder of a commit. */
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { emptyFolder } from "../../../../test/cli/hearsay.js";
import { putFiles } from "../../measures/bench-forms.js";

it("replaces a file of the commit, but none behind a link that leads outside", () => {
  const root = emptyFolder();
  const outside = emptyFolder();
  mkdirSync(join(root, ".git"));
  writeFileSync(join(outside, "a.js"), "mine");
  symlinkSync(outside, join(root, "linked"), "junction");
  const put = (file: string) => putFiles(root, new Map([[file, Buffer.from("new")]]));
  put("bench/a.js");
  expect(readFileSync(join(root, "bench", "a.js"), "utf8")).toBe("new");
  expect(() => put("linked/a.js")).toThrow("linked/a.js resolves to a path outside the repository");
  expect(readFileSync(join(outside, "a.js"), "utf8")).toBe("mine");
});
