/**
 * `node bench/workloads/speed.ts [--js FILE] [--go FOLDER]`: the CPU time of one trial of `broadcast`. The aims are for
 * Maelstrom's demo/js/gossip.js and a public solution in Go, which are not in this repository. Exit code 1: one was missed.
 */
import { join } from "node:path";
import { parseArgs } from "node:util";
import type { RunRecord } from "../../src/records/run/record.js";
import { printRow, root, runHearsay, temporaryFolder } from "../built.ts";

const { js, go } = parseArgs({
  options: {
    js: { type: "string", default: join(root, "docs/nodes/broadcast.mjs") },
    go: { type: "string" },
  },
}).values;

const CASES = [
  ["JavaScript, 25 nodes", js, "--nodes 25 --rate 100", 2],
  ["Go, 25 nodes", go, "--nodes 25 --rate 100", 10],
  ["JavaScript, 1,000 nodes", js, "--nodes 1000 --rate 10 --topology tree4", 60],
] as const;
const SHARED =
  "--workload broadcast --time-limit 20 --latency 100 --set probeReads=off --trials 1 --no-observe --json --no-report";

const out = temporaryFolder("workloads");
printRow("", "CPU s", "aim", "messages");
for (const [name, file, flags, aim] of CASES) {
  if (file === undefined) {
    console.log(`${name}: skipped; name a package with --go`);
    continue;
  }
  const { stdout } = runHearsay(["run", file, ...`${flags} ${SHARED}`.split(" "), "--out", out]);
  const { scenario, arms } = JSON.parse(stdout) as RunRecord;
  const { cpuMsPerNode, metrics } = arms[0]!.trials[0]!;
  const seconds = (cpuMsPerNode! * scenario.nodes) / 1000;
  if (seconds > aim) process.exitCode = 1;
  printRow(name, seconds.toFixed(1), String(aim), String(metrics["messages"]));
}
