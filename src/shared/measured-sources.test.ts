import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { packageRoot } from "./artifacts.js";
import { SOURCE_LISTS } from "./built-sources.js";
import { isMeasuredSource } from "./measured-sources.js";

it.each(["src/new/file.ts", "src/optional/new/file.ts"])("%s counts as measured", (path) => {
  expect(isMeasuredSource(path)).toBe(true);
});

it("an edit of a twin, a worker or a run makes the build stale, but not one of a command", () => {
  const list = readFileSync(join(packageRoot, SOURCE_LISTS.simulator), "utf8");
  const watched = (JSON.parse(list) as string[][]).map(([path]) => path);
  for (const path of ["src/kernels/bloom.ts", "src/workers/pool.ts", "src/runs/trials.ts"])
    expect(watched).toContain(path);
  expect(watched).not.toContain("src/cli/main.ts");
});
