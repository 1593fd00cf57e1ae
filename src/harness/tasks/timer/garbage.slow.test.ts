import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";

/** Prints how many collections fall between 200 blocks of various sizes. */
const SCRIPT = `
import { setTimeout } from "node:timers/promises";
import { GCProfiler } from "node:v8";
import { collectOnlyWhenFull } from ${JSON.stringify(new URL("garbage.ts", import.meta.url).href)};
if (process.argv[1] === "on") collectOnlyWhenFull();
const kept = [];
let between = 0;
for (let block = 0; block < 200; block++) {
  for (let i = 0; i < 20000 + 137 * block; i++) kept[i & 7] = [i, { i }];
  const profiler = new GCProfiler();
  profiler.start();
  await setTimeout(1);
  between += profiler.stop().statistics.length;
}
process.stdout.write(String(between));`;

function collectionsBetweenBlocks(mode: "on" | "off"): number {
  const flags = ["--max-semi-space-size=1", "--input-type=module"];
  return Number(execFileSync(process.execPath, [...flags, "-e", SCRIPT, mode]));
}

it("leaves the collection of a task's garbage to its timed blocks", () => {
  expect(collectionsBetweenBlocks("off")).toBeGreaterThan(20);
  expect(collectionsBetweenBlocks("on")).toBeLessThan(8);
});
