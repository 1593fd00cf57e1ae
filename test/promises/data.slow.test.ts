/** Data that is long to copy, and that a benchmark never touches, is copied once, and not in every run. */
import fs from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, expect, it, vi } from "vitest";
import { withWorkingCopies } from "../../src/harness/sides/working-copies.js";
import { listedBenches } from "../../src/harness/tasks/suites/list.js";
import { withWaits } from "../../src/shared/waits.js";
import { emptyFolder } from "../cli/hearsay.js";
import { projectWith } from "../gate/project.js";
import { times } from "../random.js";
import { isFull } from "../sample.js";

const MIB = 2 ** 20;
const BENCHES = {
  tinybench: 'import { Bench } from "tinybench"; await new Bench().add("a", () => 1).run();',
  "vitest@4": 'import { bench } from "vitest"; bench("a", () => 1);',
};

afterEach(() => void vi.unstubAllEnvs());

it.each([
  ["one huge file", "tinybench", ["data/dump.bin"], 300 * MIB],
  ["a large file beside scripts", "vitest@4", ["src/dump.bin"], 140 * MIB],
  ["many small files", "tinybench", times(isFull ? 40_000 : 2600, (at) => `data/${at}.txt`), 10],
  ["a hidden build", "tinybench", times(40, (at) => `.next/${at}.js`), 4 * MIB],
] as const)("a second run copies nothing of %s", async (_, tool, files, bytes) => {
  const cwd = projectWith([tool], {
    "a.bench.js": BENCHES[tool],
    "src/code.js": "",
    ...Object.fromEntries(files.map((file) => [file, ""])),
  });
  for (const file of files) fs.truncateSync(join(cwd, file), bytes);
  vi.stubEnv("TMPDIR", emptyFolder());
  const lines: string[] = [];
  const run = async (): Promise<number[]> => {
    // A file of the last milliseconds is copied again, and the processes of the last run must have ended.
    await sleep(tool === "tinybench" ? 500 : 2000);
    return withWorkingCopies([cwd], ["a.bench.js"], async ([root]) => {
      expect(await listedBenches(root!, ["a.bench.js"])).toHaveLength(1);
      const copies = files.map((file) => fs.lstatSync(join(root!, file)));
      expect(copies.every(({ size, nlink }) => size === bytes && nlink === 1)).toBe(true);
      return copies.map(({ ctimeMs }) => ctimeMs);
    });
  };
  const first = await withWaits((line) => lines.push(line), run);
  const folder = files[0].split("/")[0]!;
  expect(lines.join("\n")).toMatch(new RegExp(`copying .*\n.*largest.*${folder} \\(`));
  expect(lines.at(-1)).toMatch(/^kept for the next run: .* in .*hearsay-copies-/);
  expect(await run()).toEqual(first);
});
