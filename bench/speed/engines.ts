/** WASM's speed-up in Node, Bun, Chromium and Firefox, from `hearsay wasm --engine`, which refuses at once if one is missing. */
import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { EngineRow, FunctionInEngines, WasmRecord } from "../../src/records/wasm/record.js";
import { runHearsay, temporaryFolder } from "../built.ts";
import { filesOfPort, PORTS, ratioText } from "../wasm/ports.ts";
import { thisSetUp } from "./page.ts";
import { count, markdown, type Sizes, type Table } from "./table.ts";

const FLAGS = "--engine node,bun,chromium,firefox --json --no-report --quiet".split(" ");
/** With the default runtime every port loses, which would hide the differences between engines. */
const TUNED = `export const ascFlags = ["--runtime", "minimal", "--uncheckedBehavior", "always"];
export const afterCall = "__collect";
`;

function emptyProject(): string {
  const folder = temporaryFolder("engines");
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
  return folder;
}

function measure(cwd: string, pairs: number, ...args: readonly string[]): WasmRecord {
  const { stdout } = runHearsay(["wasm", ...args, "--rounds", pairs, ...FLAGS], { cwd });
  return JSON.parse(stdout) as WasmRecord;
}

function cellOf({ status, points: [point] }: EngineRow): string {
  if (point === undefined) return status === "timed" ? "unsettled" : status;
  return ratioText(point.tsOverWasm);
}

function byEngine(subjects: readonly FunctionInEngines[], pairs: number): Table {
  return {
    caption: `WASM speed-up over TypeScript, with 95 % intervals from ${pairs} processes.\nMeasured with ${thisSetUp()}.`,
    head: ["benchmark", ...subjects[0]!.rows.map(({ label }) => label)],
    rows: subjects.map(({ name, sizes, unit, rows }) => {
      for (const { label, reason } of rows)
        if (reason) console.error(`${name}, ${label}: ${reason}`);
      return [`${name}, ${count(sizes[0]!)} ${unit}`, ...rows.map(cellOf)];
    }),
  };
}

/** @throws Error when an engine could not time the round at its full size */
export function roundInEngines({ pairs }: Sizes): Table {
  const { wholeRound, engines } = measure(emptyProject(), pairs);
  const { rows, sizes } = wholeRound!;
  const lacking = rows.find(({ points }) => points[0]?.size !== sizes[0]);
  if (lacking !== undefined)
    throw new Error(`${lacking.label}: ${lacking.shrunkBecause ?? lacking.reason}`);
  const kernels = engines!.map((kernel) => ({ ...kernel, name: `\`${kernel.name}\`` }));
  const table = byEngine([{ ...wholeRound!, name: "the whole round" }, ...kernels], pairs);
  // The README has Node's speed-up in the demo's table.
  const others = rows.slice(1);
  const summary = markdown({
    caption: `One run in each other engine, with 95 % intervals from ${pairs} processes:`,
    head: ["the whole round", ...others.map(({ label }) => label)],
    rows: [["speed-up", ...others.map(cellOf)]],
  });
  return { ...table, summary };
}

export function portsInEngines({ pairs }: Sizes): Table {
  const project = emptyProject();
  const ports = Object.entries(PORTS).map(([name, port]) => {
    mkdirSync(join(project, name));
    for (const [file, text] of Object.entries(filesOfPort(port)))
      writeFileSync(join(project, name, file), text);
    appendFileSync(join(project, name, "wasm-inputs.ts"), TUNED);
    return { ...measure(project, pairs, name, "--quick").engines![0]!, name: port.kind };
  });
  return byEngine(ports, pairs);
}
