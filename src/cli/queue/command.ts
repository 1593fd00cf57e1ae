/** `hearsay queue`: flags and help. The work is in queue.ts. */
import type { QueueFlags } from "./queue.js";
import { defineCommand } from "../frame/command.js";
import { QUEUE_FLAG } from "../frame/flags.js";

const HELP = `
Examples:
  hearsay queue --queue postgres://hearsay@db/hearsay
  hearsay queue --queue postgres://hearsay@db/hearsay --retry
`;

export const queueCommand = defineCommand({
  name: "queue",
  summary: "what waits, runs and failed in a queue",
  description: "Show what a queue in PostgreSQL holds and who runs it; cancel or retry it.",
  flags: (command) =>
    command
      .requiredOption(QUEUE_FLAG, "postgres://USER@HOST/DATABASE")
      .option("--cancel", "end all that waits or runs")
      .option("--retry", "run again what failed or was cancelled"),
  common: ["json"],
  help: HELP,
  run: async (context, flags: QueueFlags) => (await import("./queue.js")).runQueue(flags, context),
});
