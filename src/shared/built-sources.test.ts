/** A build is stale when the content of a listed source has changed. */
import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { readSourceStates, staleBuildReason, storeSourceStates } from "./built-sources.js";

it("names an edited or deleted source, but not a touched one", () => {
  const root = mkdtempSync(join(tmpdir(), "hearsay-stale-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const file = join(root, "kernel.ts");
  const reasonAfter = (text: string, seconds: number): string | undefined => {
    writeFileSync(file, text);
    utimesSync(file, seconds, seconds);
    return staleBuildReason(root);
  };
  for (const folder of ["dist/.built", "tools/build"])
    mkdirSync(join(root, folder), { recursive: true });
  expect(reasonAfter("a", 100)).toBeUndefined();
  storeSourceStates(root, "simulator", readSourceStates(root, ["kernel.ts"]));
  expect(reasonAfter("b", 50)).toMatch(/^kernel.ts has changed .* npm run build/);
  expect(reasonAfter("a", 200)).toBeUndefined();
  // A build of the library alone leaves the simulator stale.
  writeFileSync(file, "c");
  storeSourceStates(root, "library", readSourceStates(root, ["kernel.ts"]));
  expect(staleBuildReason(root, "library")).toBeUndefined();
  expect(staleBuildReason(root, "simulator")).toContain("kernel.ts");
  rmSync(file);
  expect(staleBuildReason(root, "library")).toContain("kernel.ts");
  expect(staleBuildReason(root)).toContain("kernel.ts");
});
