/** With --no-isolate, a file may put the user's data aside. It must run alone, and reach the lines that bring it back. */
import { once } from "node:events";
import { existsSync, globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { pairEstimate } from "../../../src/records/timing/estimate.js";
import { parseTimingRecord } from "../../../src/records/timing/record.js";
import { emptyFolder, startHearsay } from "../../cli/hearsay.js";
import { needsIsolation, Repository } from "../repository.js";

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

it("gives no interval for one round, and shares no process between pairs", async () => {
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

it("waits for a slow restore after the last line", async () => {
  const { repository, state } = projectOf(
    "aside(); bench.run().then(() => sleep(6000)).then(back);",
  );
  await repository.hearsay(...BENCH, "--no-isolate", "--only=nothing");
  expect(state()).toEqual(KEPT);
});

it("refuses a file with runSync, after one run to its end", async () => {
  const { repository, state, runs } = projectOf("aside(); bench.runSync(); back();");
  const { code, stderr } = await repository.hearsay(...BENCH, "--no-isolate");
  expect([code, state(), runs(), stderr]).toEqual([2, KEPT, 1, expect.stringContaining("runSync")]);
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

it("names --no-isolate when a program says that its connection was refused", async (context) => {
  needsIsolation(context);
  const { repository } = projectOf('execSync("echo db.sock: Connection refused >&2; exit 1");');
  expect((await repository.hearsay(...BENCH)).stderr).toContain("--no-isolate");
});
