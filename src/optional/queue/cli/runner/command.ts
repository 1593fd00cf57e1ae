/** `hearsay runner`: flags and help. The work is in runner.ts. */
import { InputError } from "../../../../shared/errors.js";
import { quantityIn } from "../../../../shared/units.js";
import type { RunnerFlags } from "./runner.js";
import { QUEUE_FLAG } from "../../../../cli/frame/flags.js";
import type { CommandDefinition } from "../../../../cli/frame/command.js";

const HELP = `
Start one runner on each machine. It runs trials on all cores. Ctrl-C returns
unfinished trials to the queue. Anybody who can write to the database can run
code on this machine. Put the password in PGPASSWORD.

Examples:
  hearsay runner --queue postgres://hearsay@db/hearsay
  hearsay runner --queue postgres://hearsay@db/hearsay --memory 8GiB
`;

export const runnerCommand: CommandDefinition = {
  name: "runner",
  summary: "run trials queued by other machines",
  description: "Take trials from a PostgreSQL queue and run them on this machine.",
  flags: (command) =>
    command
      .requiredOption(QUEUE_FLAG, "postgres://USER@HOST/DATABASE")
      .option(
        "--memory <size>",
        "memory limit, e.g. 8GiB (default: most of the free memory)",
        memoryOf,
      )
      .option("--threads <count>", "trials to run in parallel (default: one per core)", threadsOf)
      .option("--until-empty", "exit when the queue is empty"),
  common: ["quiet"],
  help: HELP,
  run: async (context, flags: RunnerFlags) =>
    (await import("./runner.js")).runRunner(flags, context),
};

/** "8GiB", "500 MB" -> bytes. */
function memoryOf(text: string): number {
  const bytes = quantityIn("bytes", text) ?? 0;
  if (bytes >= 1e6) return bytes;
  throw new InputError(
    `--memory must be a size such as 8GiB or 500MB, got ${JSON.stringify(text)}`,
  );
}

const THREADS_MAX = 1024;

function threadsOf(text: string): number {
  const count = Number(text);
  if (Number.isInteger(count) && count >= 1 && count <= THREADS_MAX) return count;
  throw new InputError(`--threads must be 1 to ${THREADS_MAX}, got ${JSON.stringify(text)}`);
}
