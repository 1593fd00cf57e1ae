/**
 * `node bench/programs.ts [MODULE ...]`: the time of a message when the nodes are programs, timer and network included.
 * Without modules, the C program of the tests runs at three sizes, and the Rust program at one.
 */
import { join } from "node:path";
import type { RunRecord } from "../src/records/run/record.js";
import { root, runHearsay, temporaryFolder } from "./built.ts";

const ofTests = (name: string): string => join(root, "test", "programs", `${name}.wasm`);
const given = process.argv.slice(2);
const RUNS: readonly (readonly [file: string, nodes: number])[] =
  given.length > 0
    ? given.map((file) => [file, 1000])
    : [
        [ofTests("node"), 1000],
        [ofTests("node"), 10_000],
        [ofTests("node"), 1_000_000],
        [ofTests("rust"), 1000],
      ];

const out = temporaryFolder("programs");
for (const [file, nodes] of RUNS) {
  const flags = ["--nodes", nodes, "--trials", 1, "--json", "--quiet", "--no-report"];
  const { stdout } = runHearsay(["run", file, ...flags, "--out", out]);
  const { arms: variants, scenario } = JSON.parse(stdout) as RunRecord;
  const { elapsedMs, metrics } = variants[0]!.trials[0]!;
  const messages = metrics["messages"]!;
  const each = ((elapsedMs * 1000) / messages).toFixed(2);
  const seconds = (elapsedMs / 1000).toFixed(1);
  const what = `${scenario.protocol}, ${nodes.toLocaleString("en")} nodes`;
  console.log(`${what}: ${each} µs per message, ${messages.toLocaleString("en")} in ${seconds} s`);
}
