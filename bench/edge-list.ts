/**
 * `node --import ./test/resolve.ts bench/edge-list.ts FILE`: the processor time to read an edge list with latencies.
 * The aim is under 1 s for up to 300,000 lines. A longer time exits with 1.
 */
import { readEdgeList } from "../src/simulator/network/edge-list.js";
import { processCpuMs } from "../src/simulator/run/cpu-time.js";

const AIM_MS = 1000;

const file = process.argv[2];
if (file === undefined) throw new Error("give the path of an edge list with latencies");

const startMs = processCpuMs();
const { lines } = await readEdgeList(file, { latency: true });
const ms = processCpuMs() - startMs;
console.log(`${lines} lines in ${ms.toFixed(0)} ms (aim: under ${AIM_MS} ms)`);
if (ms >= AIM_MS) process.exitCode = 1;
