/** `hearsay wasm`: flags and help. The work is in wasm.ts (the kernels), function.ts (a user's folder) and engines.ts. */
import type { WasmFlags } from "./wasm.js";
import { InputError } from "../../shared/errors.js";
import { RECORD_FLAGS, type CommandDefinition } from "../frame/command.js";
import { appendFlag, numberFlag, seedFlag } from "../frame/flags.js";
import { isolateFlag, runFlag } from "../gate/flags.js";

const SAMPLES = { min: 1, max: 1000, integer: true };

const HELP = `
FOLDER contains wasm-inputs.ts, which hearsay new wasm writes. This file names
your function in TypeScript, and its WASM version: AssemblyScript, a .wasm file
or a module with glue code. Without FOLDER, hearsay measures its own kernels:
peer-sampling, bloom-dedup and merkle-diff. Each name also works as FOLDER.

--why times variants of your function: without bounds checks, with other
runtimes and optimisation levels, and without copying. It prints the edits that
proved faster, their trade-offs, and where the time goes.

--engine times both sides in installed engines: node, bun, chromium, firefox,
the path of such a program, or all. It downloads nothing.
Without FOLDER it begins with the gossip round of a million nodes (100,000 with
--quick). With replica-sync as FOLDER it times only that round.
--run times your own load instead, on one worker unless it has --workers.

--only chooses one part:
  scopes    the kernel alone, with copying, and as a user calls it
  boundary  nanoseconds per call and per byte, and the break-even size
  phases    start-up phases, on every V8 tier
  memory    memory in use
  size      module size; --against compares it function by function

Results are compared first. Then WASM and TypeScript take turns, so ratios are
more reliable than times. --quick is too short for a reliable result. Without
FOLDER, the speed-ups are printed first, and all parts take some minutes.

Exit codes: 2 if a file cannot be loaded, 4 for a trap or different results.

Examples:
  hearsay wasm ./my-function
  hearsay wasm ./my-function --quick --why
  hearsay wasm ./my-function --engine all
  hearsay wasm --engine all
  hearsay wasm --engine all --run "replica-sync --nodes 2e5"
  hearsay wasm
  hearsay wasm --only boundary --quick
  hearsay wasm --only size --against old.wasm --no-report
`;

export const wasmCommand: CommandDefinition = {
  name: "wasm",
  summary: "compare WASM with TypeScript: your function, or our kernels",
  description:
    "Compare WASM with TypeScript: speed by input size, copying, start-up, memory and module size.",
  flags: (command) =>
    isolateFlag(command)
      .argument("[folder]", "folder that contains your function")
      .option(
        "--engine <list>",
        "compare in these engines, such as node,firefox",
        (list: string, earlier?: string) => (earlier === undefined ? list : `${earlier},${list}`),
      )
      .option(
        "--run <text>",
        'with --engine, a round as for run: "replica-sync --nodes 2e5"',
        runFlag,
      )
      .option("--only <part>", "measure only this part", appendFlag)
      .option("--why", "explain the speed difference, and try faster builds")
      .option("--quick", "fewer processes and rounds")
      .option(
        "--samples <count>",
        "start-up samples (default: 5; 7 with FOLDER; 20 with --only phases)",
        numberFlag("--samples", SAMPLES),
      )
      .option(
        "--rounds <count>",
        "rounds per benchmark (default: 6; 3 for the gossip round of --engine without FOLDER)",
        numberFlag("--rounds", SAMPLES),
      )
      .option("--against <file>", "module or record to compare sizes with")
      .option("--no-pin", "let both sides use all cores")
      .option("--seed <number>", "seed for the random run order", seedFlag, 1),
  common: RECORD_FLAGS,
  help: HELP,
  run: async (context, folder: string | undefined, flags: WasmFlags) => {
    if (flags.engine !== undefined)
      return (await import("./engines.js")).runEngines(folder, flags, context);
    if (flags.run !== undefined) throw new InputError("--run needs --engine, as in --engine node");
    return folder === undefined
      ? (await import("./wasm.js")).runWasm(flags, context)
      : (await import("./function.js")).runFunction(folder, flags, context);
  },
};
