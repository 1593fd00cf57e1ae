/** Relay of Ethereum blocks before the Merge; its steps are in steps.ts. */
import { defineProtocol } from "../define.js";
import { ethModel, ethParameters, ethRelay } from "../shared/eth-relay.js";
import { withItems } from "../shared/items.js";
import { whole } from "../shared/parameters.js";
import { ITEM_ANSWERS } from "../shared/answers.js";

export default defineProtocol({
  ...ethRelay,
  title: "Relay of Ethereum blocks before the Merge",
  summary: "a node sends a block to sqrt(n) of its n peers, and later its hash to the others",
  answer: ITEM_ANSWERS,
  workload: ["payloadBytes", "items", "interval", "hostile"],
  source: "ethereum/devp2p: caps/eth.md, Block Propagation",
  follows: "eth/66, 2022, before the Merge",
  parameters: {
    ...ethParameters,
    interval: { ...ethParameters.interval, default: 13_000 },
    payloadBytes: { ...ethParameters.payloadBytes, default: 60_000 },
    checkMs: { ...ethParameters.checkMs, default: 5 },
    importMs: whole(
      "time to execute a block's transactions before announcing its hash",
      [200, 0, 60_000],
      "ms",
    ),
  },
  model: { extends: ethModel, timers: { imported: withItems } },
  // 5000 ms is the timeout of a request; see ../shared/eth-relay.ts.
  timerTicks: ({ parameters: { waitMs, checkMs, importMs }, ticksPerMs }) =>
    (Math.max(waitMs, checkMs, importMs, 5000) + 1) * ticksPerMs,
});
