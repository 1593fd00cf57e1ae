/** `hearsay explain`: flags and help. The work is in explain.ts. */
import type { CommandDefinition } from "../frame/command.js";

export const explainCommand: CommandDefinition = {
  name: "explain",
  summary: "show how a benchmark's verdict was reached",
  description: "Show how a benchmark's verdict follows from its measured times.",
  flags: (command) =>
    command
      .argument("<id>", "benchmark name, or part of it")
      .argument("<record>", "file written by compare, gate or calibrate"),
  help: "\nExamples:\n  hearsay explain raw-words reports/gate-1234abcd.jsonl\n",
  run: async (context, id: string, file: string) =>
    (await import("./explain.js")).runExplain(id, file, context),
};
