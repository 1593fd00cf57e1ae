/** The cases in which hunts found a bug of a built-in model, or a law that promised too much. */
import { expect, it } from "vitest";
import { words } from "../cli/examples.js";
import { hearsayHere } from "../cli/in-process.js";
import { onlyInFull } from "../sample.js";

it.for([
  "cometbft-reactor --nodes 2 --seed 90610 --partition 1@1s..21s",
  "cometbft-reactor --nodes 2 --seed 19972 --lossy 50%@41s..101s",
  "phi-accrual --nodes 3 --seed 70907 --crash 0@20ms",
  "chitchat-scuttlebutt --nodes 3 --seed 21341 --crash 0@300ms",
  "ring-kv --nodes 3 --seed 86393 --crash 2@1s --crash 0..1@1s..2s",
  "cassandra-gossip --nodes 3 --seed 86393 --crash 2@1s --crash 0..1@1s..2s",
  "pbft-gossip --nodes 16 --seed 24513 --pause 2..9@8125ms..40545ms --pause 13@41767ms..42567ms --lossy 80%@40730ms..41269ms",
])("keeps the laws of %s", async (line, context) => {
  onlyInFull(context);
  // A page would need a recording of every message, which takes many times as long as the trial.
  const args = words(`replay ${line} --compare --latency uniform:5:50 --json --no-report`);
  const { stdout } = await hearsayHere(args);
  expect(JSON.parse(stdout)).toMatchObject({ verdict: "passed", failures: [] });
});
