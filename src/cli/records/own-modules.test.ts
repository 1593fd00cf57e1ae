import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import type { RunRecord } from "../../records/run/record.js";
import { ownModules } from "./own-modules.js";

it("has no module for a built-in protocol, even if the current folder has a hearsay.wasm", () => {
  const before = process.cwd();
  const folder = mkdtempSync(join(tmpdir(), "hearsay-own-"));
  onTestFinished(() => {
    process.chdir(before);
    rmSync(folder, { recursive: true });
  });
  writeFileSync(join(folder, "hearsay.wasm"), "");
  process.chdir(folder);
  expect(ownModules([{ scenario: { protocol: "push" } } as RunRecord])).toEqual([]);
});
