/** `hearsay wasm`: flags and help. The work is in wasm.ts for the kernels, and in function.ts for a user's folder. */
import type { WasmFlags } from "./wasm.js";
import { defineCommand, RECORD_FLAGS } from "../frame/command.js";
import { numberFlag, seedFlag } from "../frame/flags.js";

const SAMPLES = { min: 1, max: 1000, integer: true };

const HELP = `
FOLDER has a file wasm-inputs.ts, as hearsay new wasm writes it. It names your
function in TypeScript, and in AssemblyScript, a .wasm file or a module with
glue. Without FOLDER, hearsay's own kernels are measured: peer-sampling,
bloom-dedup and merkle-diff. Each of these names is such a folder, too.
Exits: 0, 2 for what cannot be loaded, 4 for a trap or different results.

PART is phases (of a start, on every tier of V8), scopes (kernel, call, what a
user calls), boundary (nanoseconds a call and a byte, break-even), memory or
size; without --only, all of them. Results are compared before times are taken,
and WASM and TypeScript take turns: read ratios, not times. --against names a
module, or a record of this command, whose functions are compared with today's.
--quick is no basis for a verdict. With --samples 20 it takes some minutes.

Examples:
  hearsay wasm ./my-function
  hearsay wasm
  hearsay wasm --only boundary --quick
  hearsay wasm --only size --against old.wasm --no-report
`;

export const wasmCommand = defineCommand({
  name: "wasm",
  summary: "compare WASM with TypeScript: your function, or our kernels",
  description: "Compare WASM with TypeScript: speed by size, copying, start, memory, size.",
  flags: (command) =>
    command
      .argument("[folder]", "of your function")
      .option("--only <part>", "one part of it")
      .option("--quick", "fewer processes and rounds")
      .option(
        "--samples <count>",
        "processes of each start (20; FOLDER: 7)",
        numberFlag("--samples", SAMPLES),
      )
      .option(
        "--rounds <count>",
        "rounds of each row (8; FOLDER: 6)",
        numberFlag("--rounds", SAMPLES),
      )
      .option("--against <file>", "module or record to compare sizes with")
      .option("--seed <number>", "seed of the random orders", seedFlag, 1),
  common: RECORD_FLAGS,
  help: HELP,
  run: async (context, folder: string | undefined, flags: WasmFlags) =>
    folder === undefined
      ? (await import("./wasm.js")).runWasm(flags, context)
      : (await import("./function.js")).runFunction(folder, flags, context),
});
