/** With --no-isolate, a file may put the user's data aside. It must run alone, and reach the lines that bring it back. */
import { once } from "node:events";
import { existsSync, globSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { pairEstimate } from "../../../src/records/timing/estimate.js";
import { parseTimingRecord } from "../../../src/records/timing/record.js";
import { packageRoot } from "../../../src/shared/artifacts.js";
import { emptyFolder, startHearsay } from "../../cli/hearsay.js";
import { needsIsolation, Repository } from "../repository.js";
import { onlyInFull } from "../../sample.js";

const BENCH = ["bench", "a.bench.js", "--quick", "--no-report"];
const START = `import { Bench } from "tinybench";
import { execSync } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { work } from "./lib.js";
const bench = new Bench().add("a", () => work()).add("b", () => work());
const aside = () => execSync('mv "$DATA" "$TMPDIR/backup"; echo sample > "$DATA"; printf "(" >> "$DATA.log"');
const back = () => execSync('mv "$TMPDIR/backup" "$DATA"; printf ")" >> "$DATA.log"');`;
const lib = (passes: number) => ({
  "lib.js": `export function work() { let n = 0; for (let i = 0; i < ${passes}; i++) n = (n * 31 + i) | 0; return n === 1; }`,
});

function projectOf(code: string) {
  const data = join(emptyFolder(), "notes");
  const temporary = emptyFolder();
  writeFileSync(data, "mine");
  const repository = new Repository({
    "a.bench.js": `${START}\n${code}`.replaceAll("$DATA", data),
    ...lib(1000),
  });
  repository.env["TMPDIR"] = temporary;
  const read = (file: string): string => (existsSync(file) ? readFileSync(file, "utf8") : "");
  const state = () => ({
    data: read(data).trim(),
    // Each run logs "(" and then ")".
    unclosed: read(`${data}.log`).replaceAll("()", ""),
    backups: globSync(join(temporary, "*", "backup")).map(read),
  });
  return { repository, state, runs: () => read(`${data}.log`).split("(").length - 1 };
}

const KEPT = { data: "mine", unclosed: "", backups: [] };
const RESTORES = "aside(); await bench.run(); back();";

it("runs one process at a time in all stages of a gate, and finds a slowdown", async () => {
  const { repository, state, runs } = projectOf(RESTORES);
  repository.commit(lib(8000));
  const { code, stderr } = await repository.gate("--base=HEAD~1", "--no-isolate");
  expect([code, state(), runs() > 8], stderr).toEqual([1, KEPT, true]);
});

it("gives no interval for one round, and shares no process between pairs", async (context) => {
  onlyInFull(context);
  const { repository, state } = projectOf(`bench.add("c", () => work()); ${RESTORES}`);
  const flags = ["--no-isolate", "--no-report", "--json", "--rounds=2"];
  const { code, stdout } = await repository.hearsay("bench", "a.bench.js", ...flags);
  const [row] = parseTimingRecord("stdout", stdout).rows;
  const { ci95 } = pairEstimate({ ...row!, rounds: row!.rounds.slice(0, 1) })!;
  expect([code, state(), ci95, row!.rounds[0]!.evidence!.order.overlaps]).toEqual([
    0,
    KEPT,
    null,
    0,
  ]);
});

it("calls the file's listeners of exit", async () => {
  const { repository, state } = projectOf('aside(); process.on("exit", back); await bench.run();');
  expect([(await repository.hearsay(...BENCH, "--no-isolate")).code, state()]).toEqual([0, KEPT]);
});

it.for([
  [
    "process.exit runs no catch block",
    "aside(); bench.run().then(() => { back(); process.exit(); }).catch(back);",
  ],
  [
    "a listener of exit may exit",
    'aside(); process.on("exit", () => { back(); process.exit(); }); await bench.run();',
  ],
  [
    "beforeExit comes at the end, and its work is awaited",
    'aside(); process.once("beforeExit", () => sleep(200).then(back)); bench.run();',
  ],
  [
    "a task that the file does not run is not called",
    `${RESTORES} new Bench().add("c", aside).add("d", aside);`,
  ],
] as const)("ends a file as Node does: %s", async ([, code]) => {
  const { repository, state } = projectOf(code);
  const result = await repository.hearsay(...BENCH, "--no-isolate");
  expect([result.code, state()], result.stderr).toEqual([0, KEPT]);
});

it("gates a file that ends with process.exit, and has a task that the base lacks", async (context) => {
  onlyInFull(context);
  const { repository, state } = projectOf(
    `if ((await import("./lib.js")).isNew) bench.add("c", () => work()); ${RESTORES} process.exit();`,
  );
  repository.commit({ "lib.js": `${lib(8000)["lib.js"]} export const isNew = true;` });
  const { code, rows, stderr } = await repository.gate("--base=HEAD~1", "--count", "--no-isolate");
  expect([code, state(), rows["c"]?.status], stderr).toEqual([1, KEPT, "missing-base"]);
});

it("runs no finally block of a file that declines to start", async () => {
  const { repository, state } = projectOf("try { process.exit(1); } finally { aside(); }");
  const { code, stderr } = await repository.hearsay(...BENCH, "--no-isolate");
  expect([code, state(), stderr]).toEqual([2, KEPT, expect.stringContaining("process.exit(1)")]);
});

it.for([
  ["runs all tests", "back", 0, KEPT],
  [
    "repeats no failed test",
    "() => { throw new Error(); }",
    2,
    { data: "sample", unclosed: "(", backups: ["mine"] },
  ],
] as const)("%s of a Vitest file", async ([, last, code, expected]) => {
  const { repository, state } = projectOf(`import { test } from "vitest";
    aside();
    test("read", ({ bench }) => bench.compare(bench("a", () => work()), bench("b", () => work())));
    test("clean up", () => (${last})());`);
  for (const name of ["vite", "vitest"])
    symlinkSync(
      join(packageRoot, "node_modules", name),
      join(repository.folder, "node_modules", name),
    );
  const result = await repository.hearsay(...BENCH, "--no-isolate");
  expect([result.code, state()], result.stderr).toEqual([code, expected]);
});

it("keeps what a failed file has moved into its copy of the project", async () => {
  const { repository } = projectOf(`execSync('mv "$DATA" backup'); throw new Error("no");`);
  const { stderr } = await repository.hearsay(...BENCH, "--no-isolate");
  const kept = /kept (.*): a benchmark/.exec(stderr)![1]!;
  const files = globSync(join(kept, "hearsay-repository-*", "*"));
  expect(files.map((file) => readFileSync(file, "utf8"))).toEqual(["mine"]);
});

it("waits for a slow restore after the last line", async () => {
  const { repository, state } = projectOf(
    "aside(); bench.run().then(() => sleep(6000)).then(back);",
  );
  await repository.hearsay(...BENCH, "--no-isolate", "--only=nothing");
  expect(state()).toEqual(KEPT);
});

it.for([
  ["runSync, before its first line", "aside(); bench.runSync(); back();", 0, "runSync"],
  [
    "a hidden runSync, after one whole run",
    'aside(); bench["run" + "Sync"](); back();',
    1,
    "runSync",
  ],
  ["no run, and calls no task", 'bench.add("c", aside); // bench.runSync()', 0, "runs none"],
] as const)("refuses a file with %s", async ([, text, count, cause]) => {
  const { repository, state, runs } = projectOf(text);
  const { code, stderr } = await repository.hearsay(...BENCH, "--no-isolate");
  expect([code, state(), runs(), stderr]).toEqual([2, KEPT, count, expect.stringContaining(cause)]);
});

it("never repeats a file that has failed, and keeps its temporary folder", async () => {
  const { repository, state } = projectOf('aside(); throw new Error("no");');
  repository.commit({});
  const { code, stderr } = await repository.hearsay("gate", "--base=HEAD~1", "--no-isolate");
  expect([code, state()]).toEqual([2, { data: "sample", unclosed: "(", backups: ["mine"] }]);
  expect(stderr).toMatch(/kept .* hold a backup/);
});

it.for(["SIGINT", "SIGKILL"] as const)("lets the file end after %s", async (signal) => {
  const { repository, state, runs } = projectOf(
    "aside(); await sleep(500); await bench.run(); back();",
  );
  const child = startHearsay([...BENCH, "--no-isolate"], repository.folder, repository.env);
  const exit = once(child, "exit");
  // The first run only lists the tasks.
  await expect.poll(runs, { interval: 20, timeout: 120_000 }).toBeGreaterThan(1);
  child.kill(signal);
  await exit;
  await expect.poll(state, { timeout: 60_000 }).toEqual(KEPT);
});

it("ends after the file, if Ctrl-C comes while it is listed", async () => {
  const { repository, state } = projectOf(
    'aside(); process.kill(process.ppid, "SIGINT"); await sleep(300); await bench.run(); back();',
  );
  const child = startHearsay([...BENCH, "--no-isolate"], repository.folder, repository.env);
  const [code] = (await once(child, "exit")) as [number | null];
  expect([code, state()]).toEqual([130, KEPT]);
});

it("lets the file end after a Ctrl-C that reaches it too, as on Windows", async (context) => {
  onlyInFull(context);
  const { repository, state } = projectOf(
    'aside(); process.kill(process.pid, "SIGINT"); await sleep(20); await bench.run(); back();',
  );
  const { code, stderr } = await repository.hearsay(...BENCH, "--no-isolate");
  expect([code, state()], stderr).toEqual([0, KEPT]);
});

it("names --no-isolate when a program says that its connection was refused", async (context) => {
  needsIsolation(context);
  const { repository } = projectOf('execSync("echo db.sock: Connection refused >&2; exit 1");');
  expect((await repository.hearsay(...BENCH)).stderr).toContain("--no-isolate");
});
