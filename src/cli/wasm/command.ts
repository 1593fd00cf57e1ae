/** `hearsay wasm`: flags and help; the work is in run-wasm.ts, loaded when it is needed. */
import type { Command } from "commander";
import { parseNumber } from "../run/options.js";
import type { WasmFlags } from "./wasm.js";

const SAMPLES = { min: 1, max: 1000, integer: true };
const SEED = { min: 0, max: 2 ** 32 - 1, integer: true };

const HELP = `
PART is phases (of a start, on every tier of V8), scopes (kernel, call, what a
user calls), boundary (nanoseconds a call and a byte, break-even), memory or
size; without --only, all of them. Results are compared before times are taken,
and WASM and TypeScript take turns: read ratios, not times. --against names a
module, or a record of this command, whose functions are compared with today's.
--quick is no basis for a verdict. With --samples 20 it takes some minutes.

Examples:
  hearsay wasm
  hearsay wasm --only boundary --quick
  hearsay wasm --only size --against old.wasm --no-report
`;

export function addWasmCommand(
  program: Command,
  args: readonly string[],
  finish: (code: number) => void,
): void {
  program
    .command("wasm")
    .summary("what WASM costs and gains beside TypeScript")
    .description("Take WASM beside TypeScript apart: phases, tiers, scopes, memory, size.")
    .option("--only <part>", "one part of it")
    .option("--quick", "3 processes of each start, 2 rounds of each row")
    .option("--samples <count>", "processes of each start (20)", (text) =>
      parseNumber("--samples", text, SAMPLES),
    )
    .option("--rounds <count>", "rounds of each row (8)", (text) =>
      parseNumber("--rounds", text, SAMPLES),
    )
    .option("--against <file>", "module or record to compare sizes with")
    .option("--seed <number>", "draws the orders", (text) => parseNumber("--seed", text, SEED), 1)
    .option("-o, --out <folder>", "where the record and the report go", "reports")
    .option("--no-report", "write no HTML report")
    .option("--json", "print the record as JSON, and nothing else, on stdout")
    .option("--quiet", "no progress, no summary")
    .addHelpText("after", HELP)
    .action(async (flags: WasmFlags) => {
      const { runWasm } = await import("./wasm.js");
      finish(await runWasm(flags, args));
    });
}
