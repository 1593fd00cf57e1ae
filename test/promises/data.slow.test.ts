/** As in 1.2.0, a benchmark's time and disk space do not depend on data that it never touches. */
import fs from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { withWorkingCopies } from "../../src/gate/copies/working-copies.js";
import { listedBenches } from "../../src/gate/suites/list.js";
import { sum } from "../../src/shared/statistics/sum.js";
import { projectWith } from "../gate/project.js";
import { times } from "../random.js";
import { isFull } from "../sample.js";

const MIB = 2 ** 20;
const BENCHES = {
  tinybench: 'import { Bench } from "tinybench"; await new Bench().add("a", () => 1).run();',
  "vitest@4": 'import { bench } from "vitest"; bench("a", () => 1);',
};

/** What a folder holds, without following links. */
function entriesIn(folder: string): fs.Stats[] {
  return fs.readdirSync(folder).flatMap((name) => {
    const stats = fs.lstatSync(join(folder, name));
    return stats.isDirectory() ? entriesIn(join(folder, name)) : [stats];
  });
}

it.each([
  ["one huge file", "tinybench", ["dump.bin"], 1024 * MIB],
  ["a huge file beside scripts", "vitest@4", ["src/dump.bin"], 1024 * MIB],
  ["many medium files", "tinybench", times(50, (at) => `data/${at}.bin`), 20 * MIB],
  ["many small files", "tinybench", times(isFull ? 40_000 : 1500, (at) => `data/${at}.txt`), 10],
  ["a hidden build", "tinybench", times(40, (at) => `.next/${at}.js`), MIB],
] as const)("nothing is copied of %s", async (_, tool, files, bytes) => {
  const cwd = projectWith([tool], {
    "a.bench.js": BENCHES[tool],
    "src/code.js": "",
    ...Object.fromEntries(files.map((file) => [file, ""])),
  });
  // A sparse file takes no space.
  for (const file of files) fs.truncateSync(join(cwd, file), bytes);
  await withWorkingCopies([cwd], ["a.bench.js"], async ([root]) => {
    expect(await listedBenches(root!, ["a.bench.js"])).toHaveLength(1);
    const entries = entriesIn(root!);
    expect(entries.length).toBeLessThan(20);
    expect(sum(entries, ({ size }) => size)).toBeLessThan(MIB);
    expect(fs.statSync(join(root!, files[0])).size).toBe(bytes);
  });
});
