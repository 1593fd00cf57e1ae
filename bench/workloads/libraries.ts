/**
 * `node bench/workloads/libraries.ts [--write] [--nodes 25,100] [NAME ...]`: five libraries under the workload `broadcast`. --write puts
 * the table into docs/optional/workloads.md. First: npm ci --ignore-scripts --prefix bench/workloads/libraries
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import type { RunRecord } from "../../src/records/run/record.js";
import { withPart } from "../../tools/docs/generated.ts";
import { root, runHearsay, temporaryFolder } from "../built.ts";

const LIBRARIES = ["flood", "Yjs", "Loro", "Automerge", "gossipsub"];
/** The mesh of gossipsub needs some seconds to form. */
const LOAD = "--rate 40 --time-limit 8 --set warmup=8 --set recovery=5";
const SHARED = `--workload broadcast --topology tree4 --latency 100 ${LOAD} --trials 1 --no-observe --json --no-report`;
const HEAD = `| nodes | partition | library | messages | bytes | median ms | longest ms | CPU ms |
|--:|---|---|--:|--:|--:|--:|--:|`;

const { values, positionals } = parseArgs({
  options: { write: { type: "boolean" }, nodes: { type: "string", default: "25,100" } },
  allowPositionals: true,
});
const out = temporaryFolder("libraries");
const figure = (value: number): string => Number(value.toPrecision(3)).toLocaleString("en-US");

function figuresOf(library: string, nodes: number, isCut: boolean): string[] {
  const file = join(import.meta.dirname, "libraries", `${library.toLowerCase()}.node.ts`);
  const cut = isCut ? ["--partition", `${0.6 * nodes}..${nodes - 1}@9s..11s`] : [];
  const args = ["run", file, "--nodes", nodes, ...cut, ...SHARED.split(" "), "--out", out];
  const { code, stdout, stderr } = runHearsay(args);
  if (stderr.includes('"no value is lost" was violated')) return ["loses values", "", "", "", ""];
  if (code !== 0) throw new Error(`${library} has no valid result: ${stderr}`);
  const { metrics, cpuMsPerNode } = (JSON.parse(stdout) as RunRecord).arms[0]!.trials[0]!;
  const traffic = ["messagesPerOperation", "bytesPerOperation"].map((name) =>
    figure(metrics[name]!),
  );
  const bound = metrics["withoutProbes"] === 1 ? "at least " : "";
  const times = ["spreadMsP50", "spreadMsMax"].map((name) => bound + figure(metrics[name]!));
  const cpuMs = (cpuMsPerNode! * nodes) / metrics["operations"]!;
  return [...traffic, ...times, figure(cpuMs)];
}

const rows = [HEAD];
console.log(HEAD);
for (const nodes of values.nodes.split(",").map(Number)) {
  for (const isCut of [false, true]) {
    for (const library of positionals.length > 0 ? positionals : LIBRARIES) {
      const cells = [nodes, isCut ? "2 s" : "none", library, ...figuresOf(library, nodes, isCut)];
      rows.push(`| ${cells.join(" | ")} |`);
      console.log(rows.at(-1));
    }
  }
}
if (values.write === true) {
  const page = join(root, "docs", "optional", "workloads.md");
  const name = "node bench/workloads/libraries.ts --write";
  writeFileSync(page, withPart(readFileSync(page, "utf8"), name, rows.join("\n")));
}
