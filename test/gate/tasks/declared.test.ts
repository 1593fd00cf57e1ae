/** Which benches the suites of two folders declare, and the tasks of a Bench. Listings of files are passed in. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { Bench } from "tinybench";
import { afterAll, expect, it } from "vitest";
import type { Batch } from "../../../src/harness/tasks/suites/collector.js";
import { uniqueNames } from "../../../src/harness/tasks/suites/file.js";
import { declaredSuites, type ReadSuite } from "../../../src/harness/tasks/suites/list.js";
import { prepareTask } from "../../../src/harness/tasks/suites/task.js";
import { reportingBench } from "../../../src/harness/tasks/suites/tools/tinybench.js";
import type { BenchClass } from "../../../src/harness/tasks/suites/tools/tinybench-task.js";
import { suiteFiles } from "../../../src/harness/project/split.js";

const root = mkdtempSync(join(tmpdir(), "hearsay-declared-"));
afterAll(() => rmSync(root, { recursive: true }));
const base = join(root, "base");
const head = join(root, "head");
const FILES = "base/a base/old base/broken head/a head/new head/app/[id]/b head/app/i/b";
for (const file of FILES.split(" ")) {
  mkdirSync(dirname(join(root, file)), { recursive: true });
  writeFileSync(join(root, `${file}.js`), "");
}

const read: ReadSuite = (side, suite) =>
  suite === "broken.js"
    ? Promise.reject(new Error("no module\nat line 1"))
    : Promise.resolve({
        benches: [{ id: suite, path: [], batches: [["both"], [basename(side)]] }],
        notes: suite === "new.js" ? ["ignored: now"] : [],
        neverEnds: false,
      });

it("benches of both sides are listed, and a broken file of the base is a note", async () => {
  const notes: string[] = [];
  const found = await declaredSuites(base, head, ["*.js"], (line) => notes.push(line), read);
  expect(found.map(({ variants, suites }) => [variants.join(), suites.base, suites.head])).toEqual([
    ["both,head,base", "a.js", "a.js"],
    ["both,head", null, "new.js"],
    ["both,base", "old.js", null],
  ]);
  expect(notes).toEqual([
    '"broken.js" cannot be loaded in the base: no module',
    '"new.js": ignored: now',
  ]);
});

it("an existing file name is taken literally, and a pattern without a match is named", async () => {
  expect(suiteFiles(head, ["./a.js", "app/[id]/b.js", "a.*"])).toEqual(["a.js", "app/[id]/b.js"]);
  expect(suiteFiles(head, ["app/[hi]/b.js"])).toEqual(["app/i/b.js"]);
  const notes: string[] = [];
  const declared = (...patterns: string[]): Promise<unknown> =>
    declaredSuites(base, head, patterns, (line) => void notes.push(line), read);
  expect(await declared("a.js", "b*.ts")).toEqual(await declared("a.js"));
  expect(notes).toEqual(['"b*.ts" matches no file']);
  await expect(declared("b*.ts", "c.ts")).rejects.toThrow('"b*.ts" matches no file');
});

it("a repeated name gets a number", () => {
  const named = uniqueNames();
  const batches = ["g:a b", "g:c", "g:a a", ":x", ":x"].map((text) => {
    const [group, names] = text.split(":") as [string, string];
    const tasks = names.split(" ").map((name) => ({ name, run: () => 0, options: {} }));
    const { path, tasks: renamed } = named({ path: group === "" ? [] : [group], tasks });
    return `${path.join()}:${renamed.map(({ name }) => name).join()}`;
  });
  expect(batches).toEqual(["g:a,b", "g:c", "g (2):a,a (2)", ":x", "(2):x"]);
});

it("a Bench reports its tasks when it runs, notes its options, and makes one call per phase", async () => {
  const log: string[] = [];
  const batches: Batch[] = [];
  const collector = {
    async visit(batch: Batch): Promise<void> {
      batches.push(batch);
      const variant = await prepareTask(batch.tasks[0]!);
      log.push("timed");
      await variant.dispose();
    },
    note: (line: string) => void log.push(line.split(" (")[0]!),
    wants: () => false,
    touch: () => undefined,
  };
  const hook = (name: string) => () => void log.push(name);
  const Reporting = reportingBench(Bench as BenchClass, collector, []);
  const options = { setup: hook("setup"), teardown: hook("teardown"), time: 500, threshold: 1 };
  const bench = new Reporting({ ...options, name: "g", subtractTimerOverhead: true });
  expect(log.splice(0)).toEqual(["ignored: time", "ignored: subtractTimerOverhead"]);
  bench.add("t", hook("run"), { beforeAll: hook("before"), afterAll: hook("after"), async: false });
  bench.add("removed", hook("removed"));
  (bench as unknown as Bench).remove("removed");
  await bench.run();
  expect(log.join(" ")).toBe(
    "setup before run after teardown setup before run timed run after teardown",
  );
  expect(batches.map(({ path, tasks }) => [...path, tasks.length])).toEqual([["g", 1]]);
});
