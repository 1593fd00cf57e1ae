/**
 * Prints the engine tables of the docs: `node bench/wasm/engines-table.ts [--write] [--rounds N] [own|ports]`.
 * "own" runs `hearsay wasm --engine` for the round and the kernels, and also writes the README's part
 * "round-by-engine" if it has one. "ports" runs it with --quick for each function of ports.ts.
 */
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { availableParallelism, cpus } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import type { EngineRow, FunctionInEngines, WasmRecord } from "../../src/records/wasm/record.js";
import { partsOf, withPart } from "../../tools/docs/generated.ts";
import { root, runHearsay, temporaryFolder } from "../built.ts";
import { filesOfPort, PORTS, ratioText } from "./ports.ts";

const FLAGS = "--engine node,bun,chromium,firefox --json --no-report --quiet".split(" ");
/** With the default runtime every port loses, which would hide the differences between engines. */
const TUNED = `export const ascFlags = ["--runtime", "minimal", "--uncheckedBehavior", "always"];
export const afterCall = "__collect";
`;
const MACHINE = `${availableParallelism()} cores of ${cpus()[0]?.model.trim()}`;

const options = { write: { type: "boolean" }, rounds: { type: "string", default: "3" } } as const;
const { values, positionals } = parseArgs({ options, allowPositionals: true });

function measure(...args: readonly string[]): WasmRecord {
  const { stdout } = runHearsay(["wasm", ...args, "--rounds", values.rounds, ...FLAGS]);
  return JSON.parse(stdout) as WasmRecord;
}

function cellOf({ status, points: [point] }: EngineRow): string {
  if (point === undefined) return status === "timed" ? "unsettled" : status;
  return ratioText(point.tsOverWasm);
}

/** A table with one column for each engine. */
function tableOf(
  corner: string,
  engines: readonly EngineRow[],
  lines: readonly string[][],
): string {
  const rowText = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`;
  const head = rowText([corner, ...engines.map(({ label }) => label)]);
  return [head, `|---|${"--:|".repeat(engines.length)}`, ...lines.map(rowText)].join("\n");
}

function speedUpsText(subjects: readonly FunctionInEngines[], startMs: number): string {
  const seconds = Math.round((performance.now() - startMs) / 1000);
  const lines = subjects.map(({ name, sizes, unit, rows }) => {
    for (const { label, reason } of rows) if (reason) console.error(`${name}, ${label}: ${reason}`);
    return [`${name}, ${sizes[0]!.toLocaleString("en")} ${unit}`, ...rows.map(cellOf)];
  });
  return [
    `WASM speed-up over TypeScript, with 95 % intervals from ${values.rounds} samples.`,
    `Measured on ${MACHINE} in ${seconds} s.`,
    "",
    tableOf("benchmark", subjects[0]!.rows, lines),
  ].join("\n");
}

function publish(page: string, part: string, text: string): void {
  console.log(`${text}\n`);
  if (values.write !== true) return;
  const file = join(root, page);
  writeFileSync(file, withPart(readFileSync(file, "utf8"), part, text));
}

function ownTables(): void {
  const startMs = performance.now();
  const { wholeRound, engines } = measure();
  const { rows, sizes } = wholeRound!;
  const lacking = rows.find(({ points }) => points[0]?.size !== sizes[0]);
  if (lacking !== undefined)
    throw new Error(`${lacking.label}: ${lacking.shrunkBecause ?? lacking.reason}`);
  const kernels = engines!.map((kernel) => ({ ...kernel, name: `\`${kernel.name}\`` }));
  const subjects = [{ ...wholeRound!, name: "the whole round" }, ...kernels];
  publish("docs/wasm.md", "engines", speedUpsText(subjects, startMs));

  const points = rows.map((row) => row.points[0]!);
  const speedups = tableOf(`a round of ${sizes[0]!.toLocaleString("en")} nodes`, rows, [
    ["speed-up", ...points.map(({ tsOverWasm }) => `**${tsOverWasm.ratio.toFixed(1)}**`)],
  ]);
  const hasPart = partsOf(readFileSync(join(root, "README.md"), "utf8")).some(
    ([name]) => name === "round-by-engine",
  );
  const text = `${speedups}\n\nMeans of paired ratios, on ${MACHINE}. All end in the same state.`;
  if (hasPart) publish("README.md", "round-by-engine", text);
  else console.log(`${text}\n`);
}

function portsTable(): void {
  const startMs = performance.now();
  const ports = Object.entries(PORTS).map(([name, port]) => {
    mkdirSync(name);
    for (const [file, text] of Object.entries(filesOfPort(port)))
      writeFileSync(join(name, file), text);
    appendFileSync(join(name, "wasm-inputs.ts"), TUNED);
    return { ...measure(name, "--quick").engines![0]!, name: port.kind };
  });
  publish("docs/your-function.md", "ports-in-engines", speedUpsText(ports, startMs));
}

const TABLES: Readonly<Record<string, () => void>> = { own: ownTables, ports: portsTable };
const unknown = positionals.find((name) => !Object.hasOwn(TABLES, name));
if (unknown !== undefined) throw new Error(`the tables are own and ports, got ${unknown}`);
process.chdir(temporaryFolder("engines"));
writeFileSync("package.json", '{ "type": "module" }');
for (const name of positionals.length > 0 ? positionals : Object.keys(TABLES)) TABLES[name]!();
