/**
 * `node --import ./test/resolve.ts bench/edge-list.ts FILE`: the processor time to read an edge list with latencies.
 * The aim is under 1 s for 300,000 lines.
 */
import { readEdgeList } from "../src/simulator/network/edge-list.js";

const file = process.argv[2];
if (file === undefined) throw new Error("give the path of an edge list with latencies");

const before = process.cpuUsage();
const { lines } = await readEdgeList(file, { latency: true });
const { user, system } = process.cpuUsage(before);
console.log(`${lines} lines in ${((user + system) / 1e6).toFixed(2)} s`);
