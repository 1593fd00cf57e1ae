/** `hearsay queue`: flags and help. The work is in queue.ts. */
import type { QueueFlags } from "./queue.js";
import { QUEUE_FLAG } from "../../../../cli/frame/flags.js";
import type { CommandDefinition } from "../../../../cli/frame/command.js";

const HELP = `
Examples:
  hearsay queue --queue postgres://hearsay@db/hearsay
  hearsay queue --queue postgres://hearsay@db/hearsay --retry
`;

export const queueCommand: CommandDefinition = {
  name: "queue",
  summary: "show, cancel or retry the trials in a queue",
  description: "Show the trials and runners of a PostgreSQL queue. Cancel or retry trials.",
  flags: (command) =>
    command
      .requiredOption(QUEUE_FLAG, "postgres://USER@HOST/DATABASE")
      .option("--cancel", "cancel all waiting and running trials")
      .option("--retry", "run failed and cancelled trials again"),
  common: ["json"],
  help: HELP,
  run: async (context, flags: QueueFlags) => (await import("./queue.js")).runQueue(flags, context),
};
