/** `hearsay runner`: flags and help. The work is in runner.ts. */
import { InputError } from "../../shared/errors.js";
import { quantityIn } from "../../shared/units.js";
import type { RunnerFlags } from "./runner.js";
import { defineCommand } from "../frame/command.js";
import { QUEUE_FLAG } from "../frame/flags.js";

const HELP = `
Start one on each machine. It runs trials on all cores until Ctrl-C, and gives
back what it has not ended. Whoever can write to the database can run code here.
PGPASSWORD holds the password.

Examples:
  hearsay runner --queue postgres://hearsay@db/hearsay
  hearsay runner --queue postgres://hearsay@db/hearsay --memory 8GiB
`;

export const runnerCommand = defineCommand({
  name: "runner",
  summary: "run trials that other machines put into a queue",
  description: "Take trials out of a queue in PostgreSQL and run them on this machine.",
  flags: (command) =>
    command
      .requiredOption(QUEUE_FLAG, "postgres://USER@HOST/DATABASE")
      .option(
        "--memory <size>",
        "memory for all trials, such as 8GiB; most of what is free",
        memoryOf,
      )
      .option("--threads <count>", "trials at the same time; one for each core", threadsOf)
      .option("--until-empty", "end when nothing waits"),
  common: ["quiet"],
  help: HELP,
  run: async (context, flags: RunnerFlags) =>
    (await import("./runner.js")).runRunner(flags, context),
});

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
