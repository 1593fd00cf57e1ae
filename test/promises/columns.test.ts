/** A network file's column of latencies is read as in 1.2.0, and a note names every column that was guessed. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { readEdgeList } from "../../src/simulator/network/edge-list.js";
import { emptyFolder } from "../cli/hearsay.js";

/** The columns hold 100 and 400. */
const CASES: readonly (readonly [columns: string, ms: number, guessed: string | null])[] = [
  ["latency_ms", 100, null],
  ["Time_ms", 100, "Time_ms"],
  ["Transit Time (ms)", 100, "Transit Time (ms)"],
  ["OneWayTime_ms", 100, "OneWayTime_ms"],
  ["travelTimeMs", 100, "travelTimeMs"],
  ["cost_ms", 100, "cost_ms"],
  ["fping_ms", 50, "fping_ms"],
  ["tcping_ms", 50, "tcping_ms"],
  ["httping_ms", 50, "httping_ms"],
  ["Transit Time (ms),SLA (ms)", 100, "Transit Time (ms)"],
  ["Transit Time (ms),Queue Delay (ms)", 100, "Transit Time (ms)"],
  ["time_ms,cost_ms", 400, "cost_ms"],
  ["latency_ms,queue_delay_ms", 100, "latency_ms"],
  // These results of 1.2.0 were wrong, and stay corrected.
  ["shipping_delay_ms", 100, null],
  ["Timestamp_ms,latency_ms", 400, null],
  ["StartTime (ms),rtt_ms", 200, "rtt_ms"],
];

it.each(CASES)("%s gives %d ms, in a table and in JSON", async (columns, ms, guessed) => {
  const values = Object.fromEntries(columns.split(",").map((name, at) => [name, [100, 400][at]]));
  const texts = {
    "a.csv": `source,target,${columns}\n1,2,${Object.values(values).join()}\n`,
    "a.json": JSON.stringify({ edges: [{ source: 1, target: 2, ...values }] }),
  };
  for (const [name, text] of Object.entries(texts)) {
    const file = join(emptyFolder(), name);
    writeFileSync(file, text);
    const { csr, notes } = await readEdgeList(file, { latency: true });
    expect(csr.latencyMs?.[0]).toBe(ms);
    expect(notes).toEqual(guessed === null ? [] : [expect.stringContaining(guessed)]);
  }
});
