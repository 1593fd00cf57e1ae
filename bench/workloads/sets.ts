/**
 * `node bench/workloads/sets.ts [OPERATIONS]`: the peak memory and CPU time of a long run of `broadcast`, and the CPU time
 * of its checker alone, on reads of the same lengths. Exit code 1: checking took longer than the rest, or up to 20,000
 * operations took 300 MB.
 */
import { join } from "node:path";
import type { RunRecord } from "../../src/records/run/record.js";
import type * as Sets from "../../src/optional/own-code/workloads/sets.js";
import type { Operation } from "../../src/optional/own-code/workloads/workload.js";
import { loadBuilt, printRow, root, runHearsay, temporaryFolder } from "../built.ts";

const AIM = { operations: 20_000, megabytes: 300 } as const;
const RATE = 100;
const PRINT_PEAK = `data:text/javascript,process.on("exit",()=>console.error("peak",process.resourceUsage().maxRSS))`;

const operations = Number(process.argv[2] ?? AIM.operations);
const out = temporaryFolder("sets");

async function checkerSeconds(): Promise<number> {
  const log = (await loadBuilt<typeof Sets>("bench/sets.js")).broadcast().setLog!;
  const messages: number[] = [];
  const before = process.cpuUsage();
  for (let ms = 0; ms < operations; ms++) {
    const isRead = ms % 2 === 1;
    const request = isRead ? { type: "read" } : { type: "broadcast", message: ms / 2 };
    const operation: Operation = { client: 0, node: 0, request, start: ms, end: ms, outcome: "ok" };
    if (!isRead) messages.push(ms / 2);
    log.started(operation);
    log.succeeded(operation, { messages });
  }
  if (log.lost() ?? log.unwritten()) throw new Error("the checker rejects a valid history");
  return process.cpuUsage(before).user / 1e6;
}

const flags = `--workload broadcast --nodes 3 --rate ${RATE} --time-limit ${operations / RATE} --trials 1 --json --no-report`;
const { stdout, stderr } = runHearsay(
  ["run", join(root, "docs/nodes/broadcast.mjs"), ...flags.split(" "), "--out", out],
  { nodeFlags: ["--import", PRINT_PEAK] },
);
const { scenario, arms } = JSON.parse(stdout) as RunRecord;
const trialSeconds = (arms[0]!.trials[0]!.cpuMsPerNode! * scenario.nodes) / 1000;
const megabytes = (Number(/peak (\d+)\s*$/.exec(stderr)![1]) * 1024) / 1e6;
const checking = await checkerSeconds();
printRow("operations", "peak MB", "trial s", "checker s");
printRow(String(operations), megabytes.toFixed(0), trialSeconds.toFixed(1), checking.toFixed(1));
const isTooLarge = operations <= AIM.operations && megabytes >= AIM.megabytes;
if (isTooLarge || checking >= trialSeconds - checking) process.exitCode = 1;
