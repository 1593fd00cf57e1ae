/** `hearsay import`: flags and help. The work is in import.ts. */
import type { CommandDefinition } from "../frame/command.js";
import type { ImportFlags } from "./import.js";

const HELP = `
Reads JSON from Google Benchmark, hyperfine, pytest-benchmark, tinybench, vitest
and Criterion.rs (cargo-criterion messages, or the target/criterion folder).
hearsay compare and hearsay report also accept these files directly.

Examples:
  hearsay import hyperfine.json -o reports/import.json
`;

export const importCommand: CommandDefinition = {
  name: "import",
  summary: "import results from another benchmarking tool",
  description: "Convert another tool's results to a record. The order of the samples is unknown.",
  flags: (command) =>
    command
      .argument("<file...>", "result files, or a Criterion.rs folder")
      .option("-o, --output <file>", "output file (default: stdout)"),
  common: ["quiet"],
  help: HELP,
  run: async (context, files: string[], flags: ImportFlags) =>
    (await import("./import.js")).runImport(files, flags, context),
};
