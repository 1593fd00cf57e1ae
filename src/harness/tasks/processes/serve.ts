/** Connects a timing process to its parent. child.ts loads this file through the cache of bytecode. */
import { VariantServer } from "./variant-server.js";
import { compileLogFlags } from "../timer/compile-log.js";
import type { Reply, Request, SuiteLoader } from "./messages.js";
import { answerRequests } from "./answering.js";
import { watchInstances } from "../timer/tiers.js";

// Processes that a benchmark forks must not all draw the same numbers.
process.execArgv = process.execArgv.filter((flag) => !flag.startsWith("--random-seed="));

const server = new VariantServer();
if (process.env["HEARSAY_PROBE"] === "1") {
  watchInstances();
  // Subprocesses would inherit V8's logging flags but not the log file, and V8 would then abort them.
  process.execArgv = process.execArgv.filter((flag) => !compileLogFlags.includes(flag));
}

answerRequests(
  (request: Request & SuiteLoader) => server.answer(request),
  () => server.close(),
  { missing: true } satisfies Reply,
);
