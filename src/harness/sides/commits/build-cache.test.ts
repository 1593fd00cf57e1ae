/** A commit that is being gated reads the cache of compiled modules, but cannot add to it. */
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { copyBuildCache } from "./packages.js";

it("gives the commit a copy, also where its install has linked the shared folder", () => {
  const folder = mkdtempSync(join(tmpdir(), "hearsay-build-cache-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const shared = join(folder, "shared");
  const repository = join(folder, "repository");
  const root = join(folder, "root");
  const cacheOf = (checkout: string): string => join(checkout, "node_modules/.cache/hearsay-build");
  mkdirSync(join(shared, "key"), { recursive: true });
  writeFileSync(join(shared, "key/a.wasm"), "real");
  for (const cache of [repository, root].map(cacheOf)) {
    mkdirSync(dirname(cache), { recursive: true });
    symlinkSync(shared, cache, "junction");
  }
  copyBuildCache({ repository, root });
  expect(readFileSync(join(cacheOf(root), "key/a.wasm"), "utf8")).toBe("real");
  writeFileSync(join(cacheOf(root), "key/a.wasm"), "planted");
  mkdirSync(join(cacheOf(root), "other-key"));
  expect([readdirSync(shared), readFileSync(join(shared, "key/a.wasm"), "utf8")]).toEqual([
    ["key"],
    "real",
  ]);
});
