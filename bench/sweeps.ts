/**
 * `node bench/sweeps.ts`: how long a sweep takes from the command to its page, its processor time,
 * and how much of the time of all threads is not spent in trials. Only the processor time is
 * meaningful on a busy machine.
 */
import { availableParallelism } from "node:os";
import type { SweepRecord } from "../src/records/sweep/record.js";
import { runHearsay, temporaryFolder } from "./built.ts";

const SWEEPS = [
  "push-pull --nodes 10000 --trials 5 --set fanout=1..10 --loss 0,0.01,0.02,0.05,0.1,0.15,0.2,0.25,0.3,0.4",
  "swim-lifeguard --preset consul-lan --nodes 5000 --trials 10 --set suspicionMult=2..5 --loss 0,0.02 --crash 0@5s",
];

/** The child prints its processor time in microseconds, that of its threads included. */
const LAST = "process.on('exit', () => process.stderr.write(JSON.stringify(process.cpuUsage())))";

const folder = temporaryFolder("sweeps");
const threads = availableParallelism();
const seconds = (ms: number): string => `${(ms / 1000).toFixed(2)} s`;
for (const sweep of SWEEPS) {
  const args = ["run", ...sweep.split(" "), "--json", "--quiet", "--out", folder];
  const startedAt = performance.now();
  const { stdout, stderr } = runHearsay(args, {
    nodeFlags: ["--import", `data:text/javascript,${LAST}`],
  });
  const wallMs = performance.now() - startedAt;
  const { runs } = JSON.parse(stdout) as SweepRecord;
  const { user, system } = JSON.parse(stderr) as NodeJS.CpuUsage;
  const trialsMs = runs.reduce((sum, { elapsedMs }) => sum + elapsedMs, 0) / threads;
  const beside = 100 * (1 - trialsMs / wallMs);
  console.log(`hearsay run ${sweep}`);
  console.log(
    `  ${runs.length} settings in ${seconds(wallMs)} on ${threads} threads, ${seconds((user + system) / 1000)} of CPU time; outside trials ${beside.toFixed(0)} %\n`,
  );
}
