/** `hearsay gate`: flags and help. The work is in gate.ts. */
import type { GateFlags } from "./gate.js";
import { defineCommand, RECORD_FLAGS } from "../frame/command.js";
import { VERDICT_HELP, judgeFlags, buildFlag } from "./flags.js";

const EXAMPLES = `
Examples:
  hearsay gate --base main --budget 5m
  hearsay gate --base main --suite "bench/*.bench.js" --build "npm run build"
`;

export const gateCommand = defineCommand({
  name: "gate",
  summary: "measure a commit against another; exit 1 if it is slower",
  description: "Build a base commit and HEAD side by side, measure both, judge.",
  flags: (command) =>
    buildFlag(judgeFlags(command)).requiredOption(
      "--base <ref>",
      "commit to compare HEAD with, e.g. main",
    ),
  common: RECORD_FLAGS,
  help: `${VERDICT_HELP}${EXAMPLES}`,
  run: async (context, flags: GateFlags) => (await import("./gate.js")).runGate(flags, context),
});
