/** `hearsay export`: flags and help. The work is in export.ts. */
import type { CommandDefinition } from "../frame/command.js";
import type { ExportFlags } from "./export.js";

export const exportCommand: CommandDefinition = {
  name: "export",
  summary: "export times for Bencher or github-action-benchmark",
  description: "Print the head commit's timings in the format of a benchmark tracking service.",
  flags: (command) =>
    command
      .argument("<record>", "file written by compare, gate, calibrate or merge")
      .option("--bencher", "Bencher Metric Format")
      .option("--github-action-benchmark", "the action's customSmallerIsBetter format")
      .option("-o, --output <file>", "output file (default: stdout)"),
  common: ["quiet"],
  help: "\nExamples:\n  hearsay export reports/gate-1234abcd.jsonl --bencher\n",
  run: async (context, file: string, flags: ExportFlags) =>
    (await import("./export.js")).runExport(file, flags, context),
};
