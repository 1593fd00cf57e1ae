/** `hearsay runner` and `hearsay queue`: flags and help; the work is in run-queue.ts, loaded when it is needed. */
import { QUEUE_FLAG } from "../run/options.js";
import type { Command } from "commander";
import { InputError } from "../../shared/errors.js";
import { quantityIn } from "../../shared/units.js";
import type { QueueFlags, RunnerFlags } from "./queue.js";

const RUNNER_HELP = `
Start one on each machine. It plays trials on all cores until Ctrl-C, and gives
back what it has not ended. Whoever can write to the database can run code here.
PGPASSWORD holds the password.

Examples:
  hearsay runner --queue postgres://hearsay@db/hearsay
  hearsay runner --queue postgres://hearsay@db/hearsay --memory 8GiB
`;

const QUEUE_HELP = `
Examples:
  hearsay queue --queue postgres://hearsay@db/hearsay
  hearsay queue --queue postgres://hearsay@db/hearsay --retry
`;

export function addQueueCommands(program: Command, finish: (code: number) => void): void {
  program
    .command("runner")
    .summary("play runs that other machines put into a queue")
    .description("Take runs out of a queue in PostgreSQL and play them on this machine.")
    .requiredOption(QUEUE_FLAG, "postgres://USER@HOST/DATABASE")
    .option(
      "--memory <size>",
      "memory for all trials, such as 8GiB; most of what is free",
      memoryOf,
    )
    .option("--threads <count>", "trials at the same time; one for each core", threadsOf)
    .option("--until-empty", "end when nothing waits")
    .option("--quiet", "no line for each run")
    .addHelpText("after", RUNNER_HELP)
    .action(async (flags: RunnerFlags) => {
      const { runRunner } = await import("./queue.js");
      finish(await runRunner(flags));
    });
  program
    .command("queue")
    .summary("what waits, runs and failed in a queue")
    .description("Show what a queue in PostgreSQL holds and who plays it; cancel or retry it.")
    .requiredOption(QUEUE_FLAG, "postgres://USER@HOST/DATABASE")
    .option("--cancel", "end all that waits or runs")
    .option("--retry", "play again what failed or was cancelled")
    .option("--json", "print JSON")
    .addHelpText("after", QUEUE_HELP)
    .action(async (flags: QueueFlags) => {
      const { runQueue } = await import("./queue.js");
      finish(await runQueue(flags));
    });
}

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
