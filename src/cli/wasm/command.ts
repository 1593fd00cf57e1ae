/** `hearsay wasm`: flags and help. The work is in wasm.ts. */
import type { WasmFlags } from "./wasm.js";
import { defineCommand, RECORD_FLAGS } from "../frame/command.js";
import { numberFlag, seedFlag } from "../frame/flags.js";

const SAMPLES = { min: 1, max: 1000, integer: true };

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

export const wasmCommand = defineCommand({
  name: "wasm",
  summary: "what WASM costs and gains beside TypeScript",
  description: "Take WASM beside TypeScript apart: phases, tiers, scopes, memory, size.",
  flags: (command) =>
    command
      .option("--only <part>", "one part of it")
      .option("--quick", "3 processes of each start, 2 rounds of each row")
      .option("--samples <count>", "processes of each start (20)", numberFlag("--samples", SAMPLES))
      .option("--rounds <count>", "rounds of each row (8)", numberFlag("--rounds", SAMPLES))
      .option("--against <file>", "module or record to compare sizes with")
      .option("--seed <number>", "draws the orders", seedFlag, 1),
  common: RECORD_FLAGS,
  help: HELP,
  run: async (context, flags: WasmFlags) => (await import("./wasm.js")).runWasm(flags, context),
});
