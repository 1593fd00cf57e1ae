/** `hearsay bench`: flags and help. The work is in benches.ts for kernels, and in tasks.ts for a user's file. */
import type { BenchFlags } from "./benches.js";
import { defineCommand, RECORD_FLAGS } from "../frame/command.js";
import { numberFlag, seedFlag } from "../frame/flags.js";

const ROUNDS = { min: 1, max: 1000, integer: true };

const HELP = `
FILTER is kernels (all of them, the default), a family (bloom, merkle ...) or
part of a bench's name. Each bench compares results before it takes times; its
arms (WASM, TypeScript, npm packages, a C twin where gcc stands) run in random
order, round by round, and ratios are paired by round. Times vary with the
machine, ratios within one run much less. --quick is no basis for a verdict.

FILE.js or .ts is a file of yours for tinybench, vitest or mitata. Its tasks are
timed in turns, in 5 rounds of new processes, or with --quick in one process.
Exits: 0, 2 for what cannot be loaded, 4 when results differ or a task throws.

Examples:
  hearsay bench kernels --quick
  hearsay bench bloom
  hearsay bench merkle --full --json > merkle.json
  hearsay bench bench/parse.bench.js --quick
`;

export const benchCommand = defineCommand({
  name: "bench",
  summary: "time the kernels: WASM, TypeScript, packages, C",
  description: "Time kernels on WASM and TypeScript beside npm packages and C twins.",
  flags: (command) =>
    command
      .argument("[filter]", "kernels, a family, part of a name, or a file of yours", "kernels")
      .option("--quick", "smallest size of each bench, 3 short rounds")
      .option("--full", "all sizes, 9 long rounds; takes an hour")
      .option("--profile", "time by function, and .cpuprofile files")
      .option("--rounds <count>", "rounds per bench", numberFlag("--rounds", ROUNDS))
      .option("--seed <number>", "seed of the random order", seedFlag, 1),
  common: RECORD_FLAGS,
  help: HELP,
  run: async (context, filter: string, flags: BenchFlags) => {
    const isFile = /\.[cm]?[jt]sx?$/.test(filter);
    const timed = isFile
      ? await (await import("./tasks.js")).runTasks(filter, flags, context)
      : await (await import("./benches.js")).runKernelBenches(filter, flags, context);
    if (flags.profile !== true) return timed;
    const wanted = isFile ? { file: filter } : { filter };
    return (await import("./profile.js")).withProfiles(timed, wanted, flags, context);
  },
});
