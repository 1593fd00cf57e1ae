/**
 * `node bench/harness/warm-up.ts [--only PART] [--busy MS]`: how long a variant has to run before its times are those of a
 * warm one. A fresh process of every variant of hearsay takes turns, ABBA, with one that has run for 1.2 s: that one
 * sees the same drift of the machine, so that ln(fresh / warm) is warm-up alone. Bins are the fresh side's own busy time.
 */
import { parseArgs } from "node:util";
import { loadBuilt, median, root } from "../built.ts";
import type * as Kernels from "../kernels/suite.js";
import { Child } from "./child.ts";

const { values } = parseArgs({
  options: { only: { type: "string", default: "" }, busy: { type: "string", default: "700" } },
});
const busyMs = Number(values.busy);
/** The warm-up of that process, in milliseconds. */
const WARM_MS = 1200;
const EDGES = [0, 15, 30, 60, 100, 150, 200, 300, 450, busyMs];

/** ln(fresh / warm), by the edges' bins. */
async function curve(bench: string, variant: string): Promise<number[]> {
  const warm = new Child();
  const fresh = new Child();
  try {
    const source = { root, bench, variant, smallest: false };
    for (const side of [warm, fresh]) await side.ask({ ask: "prepare", source });
    for (const side of [warm, fresh]) side.moveTo(0);
    const { calls } = await warm.ask({ ask: "calibrate" });
    const block = { ask: "block", calls, collects: false } as const;
    for (let ms = 0; ms < WARM_MS;) ms += ((await warm.ask(block)).block.ns * calls) / 1e6;
    const bins = EDGES.map((): number[] => []);
    for (let ms = 0; ms < busyMs;) {
      const before = (await warm.ask(block)).block.ns;
      const ours = [(await fresh.ask(block)).block.ns, (await fresh.ask(block)).block.ns] as const;
      const after = (await warm.ask(block)).block.ns;
      const bin = EDGES.findLastIndex((edge) => edge <= ms);
      bins[bin]!.push((Math.log(ours[0] * ours[1]) - Math.log(before * after)) / 2);
      ms += ((ours[0] + ours[1]) * calls) / 1e6;
    }
    return bins.slice(0, -1).map(median);
  } finally {
    warm.stop();
    fresh.stop();
  }
}

const { kernelBenches } = await loadBuilt<typeof Kernels>("bench/kernels.js");
const curves: number[][] = [];
console.log(
  `% slower than the warm process, from ms of busy time: ${EDGES.slice(0, -1).join(" ")}`,
);
for (const { id } of kernelBenches) {
  for (const variant of ["wasm", "ts"]) {
    if (!`${id}/${variant}`.includes(values.only)) continue;
    const found = await curve(id, variant);
    curves.push(found);
    const cells = found.map((value) => (100 * value).toFixed(1).padStart(7));
    console.log(`${`${id}/${variant}`.padEnd(38)}${cells.join("")}`);
  }
}
for (const [bin, edge] of EDGES.slice(0, -1).entries()) {
  const off = curves.map((found) => Math.abs(found[bin]!)).filter((value) => !Number.isNaN(value));
  const within = (limit: number) =>
    Math.round((100 * off.filter((value) => value < limit).length) / off.length);
  console.log(
    `from ${edge} ms: within 1 %: ${within(0.01)} % of ${off.length} variants; within 2 %: ${within(0.02)} %; ` +
      `median ${(100 * median(off)).toFixed(2)} %`,
  );
}
