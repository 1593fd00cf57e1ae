/** Which differences between two builds need their code to be parsed. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { areSameBuilds } from "./files.js";

function buildWith(files: Readonly<Record<string, string>>): string {
  const root = mkdtempSync(join(tmpdir(), "hearsay-build-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [file, text] of Object.entries({ "dist/index.js": "", "data/a.csv": "", ...files })) {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), text);
  }
  return root;
}

it.each([
  ["README.md", true],
  ["src/a.ts", true],
  ["dist/index.js.map", true],
  ["dist/.built/bundles", true],
  ["dist/index.js", false],
  ["dist/hearsay.wasm", false],
  ["data/a.csv", false],
  ["package-lock.json", false],
  ["node_modules/late/package.json", false],
  ["node_modules/@scope/late/package.json", false],
])("after an edit of %s the builds are the same: %s", (file, isSame) => {
  expect(areSameBuilds(buildWith({}), buildWith({ [file]: "edited" }))).toBe(isSame);
});
