/** Small uses of Node, in simulated nodes and in real Node. docs/optional/node-apis.md lists what differs. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { runNodes } from "../../bench/nodes/trial.js";
import { bundleNode } from "../../src/optional/own-code/compile/node-bundle.js";
import { isFull } from "../sample.js";

const FOLDER = join(import.meta.dirname, "probes");
const linesOf = (text: string): string[] => text.trimEnd().split("\n");
/** What Node 26 printed on Linux. */
const RECORDED = linesOf(readFileSync(join(FOLDER, "real.txt"), "utf8"));

/** The lines of simulated nodes that real Node does not have. */
const DIFFERENCES = [
  "dgram: a burst above the buffer, server: all arrive true",
  "net: one port on two addresses, client: ERR_NOT_SIMULATED",
  "net: reusePort, client: listening; ERR_NOT_SIMULATED",
  "dgram: connected, closed port, client:",
  "readline: CR and a late LF, client: [a]; [b]",
  "crypto: work in the pool ends after later input, client: hash; timer",
];

it("simulated nodes log what real Node does, but for the listed differences", async () => {
  const bundle = await bundleNode(join(FOLDER, "probes.node.mjs"));
  const trial = { seconds: 3 * RECORDED.length, network: { latencyMs: 1 } };
  const { printed, crashes } = await runNodes(bundle, trial);
  const lines = [...printed(0), ...printed(1)].flatMap((line) => /^> (.*)/.exec(line)?.[1] ?? []);
  expect(crashes).toEqual([]);
  expect(lines.filter((line) => !RECORDED.includes(line))).toEqual(DIFFERENCES);
  expect(lines).toHaveLength(RECORDED.length);
});

it("the record is what real Node logs today", ({ skip }) => {
  skip(!isFull, "it waits a minute on a quiet machine; set HEARSAY_FULL=1");
  const printed = execFileSync(process.execPath, [join(FOLDER, "real.mjs")], { encoding: "utf8" });
  expect(linesOf(printed)).toEqual(RECORDED);
});
