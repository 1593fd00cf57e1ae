/**
 * Prints the table of engines in docs/wasm.md: `node bench/wasm/engines-table.ts [--write] [--rounds N] [NAME...]`. It
 * runs `hearsay wasm --quick --engine` for each kernel and each function of ports.ts.
 */
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { availableParallelism, cpus } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import type { EngineRow, FunctionInEngines, WasmRecord } from "../../src/records/wasm/record.js";
import { withPart } from "../../tools/docs/generated.ts";
import { root, runHearsay, temporaryFolder } from "../built.ts";
import { filesOfPort, PORTS, ratioText } from "./ports.ts";

const KERNELS = ["peer-sampling", "bloom-dedup", "merkle-diff"];
const FLAGS = "--engine node,bun,chromium,firefox --quick --json --no-report --quiet".split(" ");
/** With the default runtime every port loses, which would hide the differences between engines. */
const TUNED = `export const ascFlags = ["--runtime", "minimal", "--uncheckedBehavior", "always"];
export const afterCall = "__collect";
`;

function measure(name: string, rounds: string): FunctionInEngines {
  const port = PORTS[name];
  if (port !== undefined) {
    mkdirSync(name);
    for (const [file, text] of Object.entries(filesOfPort(port)))
      writeFileSync(join(name, file), text);
    appendFileSync(join(name, "wasm-inputs.ts"), TUNED);
  }
  const record = JSON.parse(
    runHearsay(["wasm", name, "--rounds", rounds, ...FLAGS]).stdout,
  ) as WasmRecord;
  const found = { ...record.engines![0]!, name: port?.kind ?? `\`${name}\`` };
  console.error(lineOf(found), ...found.rows.flatMap(({ reason }) => reason ?? []));
  return found;
}

function cellOf({ status, points: [point], caveat }: EngineRow): string {
  if (point === undefined) return status === "timed" ? "unsettled" : status;
  return ratioText(point.tsOverWasm) + (caveat === undefined ? "" : " \\*");
}

function lineOf({ name, sizes, unit, rows }: FunctionInEngines): string {
  return `| ${name}, ${sizes[0]!.toLocaleString("en")} ${unit} | ${rows.map(cellOf).join(" | ")} |`;
}

const options = { write: { type: "boolean" }, rounds: { type: "string", default: "3" } } as const;
const { values, positionals } = parseArgs({ options, allowPositionals: true });
const names = positionals.length > 0 ? positionals : [...KERNELS, ...Object.keys(PORTS)];
process.chdir(temporaryFolder("engines"));
writeFileSync("package.json", '{ "type": "module" }');
const functions = names.map((name) => measure(name, values.rounds));
const labels = functions[0]!.rows.map(({ label }) => label);
const caveats = new Set(
  functions.flatMap(({ rows }) => rows.flatMap(({ caveat }) => caveat ?? [])),
);
const table = [
  `WASM speed-up over TypeScript, with 95 % intervals over ${values.rounds} processes.`,
  `Measured on ${availableParallelism()} cores of ${cpus()[0]?.model} in ${Math.round(process.uptime())} s.`,
  "",
  `| function | ${labels.join(" | ")} |`,
  `|---|${"--:|".repeat(labels.length)}`,
  ...functions.map(lineOf),
  ...[...caveats].map((caveat) => `\n\\* ${caveat}.`),
].join("\n");
console.log(table);
const page = join(root, "docs/wasm.md");
if (values.write) writeFileSync(page, withPart(readFileSync(page, "utf8"), "engines", table));
