/**
 * `node plain-loop.ts BASE HEAD` prints the processor time of the head's task divided by the base's. It uses nothing
 * of hearsay. Work that a call leaves for later is included.
 */
import { fork, spawnSync } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { loadFile } from "../built.ts";

const BLOCK_US = 15_000;
const BLOCKS = 41;
const execArgv = [
  // Without this, equal code runs four times as slowly in some processes, for seconds.
  "--no-maglev-inlining",
  `--random-seed=${process.pid}`,
  "--expose-gc",
];

/** Times one block for each message. */
async function serve(): Promise<void> {
  const { task } = await loadFile<{ task: () => unknown }>(join(process.cwd(), "task.js"));
  const waits = task() instanceof Promise;
  const kept: unknown[] = [];
  const timeOf = async (calls: number): Promise<number> => {
    const start = process.cpuUsage();
    for (let i = 0; i < calls; i++) kept[i & 7] = waits ? await task() : task();
    await nextTurn();
    const { user, system } = process.cpuUsage(start);
    return user + system;
  };
  let calls = 1;
  process.on("message", () => {
    void (async () => {
      // Otherwise `kept` stays young on the side that makes less garbage, and storing a result costs less there.
      globalThis.gc!({ type: "minor" });
      globalThis.gc!({ type: "minor" });
      let us = await timeOf(calls);
      while (us < BLOCK_US) us = await timeOf((calls *= 2));
      process.send!(us / calls);
    })();
  });
  process.send!(0);
}

/** The sides take turns, and the median of their ratios counts. */
async function compare(folders: readonly string[]): Promise<number> {
  const sides = folders.map((cwd) => fork(import.meta.filename, [], { cwd, execArgv }));
  await Promise.all(sides.map((side) => once(side, "message")));
  // Cores differ in their load. Without taskset, this does nothing.
  for (const { pid } of sides) spawnSync("taskset", ["-pc", "0", String(pid)]);
  const ratios: number[] = [];
  for (let block = 0; block < BLOCKS; block++) {
    const times: number[] = [];
    for (const at of block % 2 === 0 ? [0, 1] : [1, 0]) {
      sides[at]!.send("block");
      times[at] = (await once(sides[at]!, "message"))[0] as number;
    }
    ratios.push(times[1]! / times[0]!);
  }
  for (const side of sides) side.kill();
  return ratios.sort((a, b) => a - b)[BLOCKS >> 1]!;
}

if (process.argv.length > 2) console.log(await compare(process.argv.slice(2)));
else await serve();
