/** `hearsay calibrate`: flags and help. The work is in calibrate.ts. */
import { RECORD_FLAGS, type CommandDefinition } from "../frame/command.js";
import { judgeFlags, buildFlag } from "../gate/flags.js";
import type { TimingFlags } from "../gate/timing-flags.js";

const HELP = `
Changes below a benchmark's noise floor are ignored. Measured floors take effect
after ten runs on the same machine class.

Examples:
  hearsay calibrate --budget 10m
`;

export const calibrateCommand: CommandDefinition = {
  name: "calibrate",
  summary: "measure noise floors by comparing HEAD with itself",
  description:
    "Build HEAD twice, and record how much the timings of identical code vary on this machine.",
  flags: (command) => buildFlag(judgeFlags(command)),
  common: RECORD_FLAGS,
  help: HELP,
  run: async (context, flags: TimingFlags) =>
    (await import("./calibrate.js")).runCalibrate(flags, context),
};
