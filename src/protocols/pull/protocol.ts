/** Uniform pull; its steps are in steps.ts. */
import {
  RUMOR_REACHES_ALL,
  defineProtocol,
  fanout,
  payloadBytes,
  requestLoss,
} from "hearsay/protocol";

export default defineProtocol({
  title: "Pull",
  summary:
    "in each round, every node asks fanout random peers; informed peers answer with the rumor",
  workload: ["payloadBytes"],
  source: "Demers et al. 1987; Doerr and Kostrygin 2017",
  parameters: { fanout, payloadBytes, requestLoss },
  bitRounds: { push: false, pull: true },
  eventually: RUMOR_REACHES_ALL,
  model: { measuredAs: "rumor", messages: { rumor: { hops: "u32" }, call: {} }, copies: ["rumor"] },
});
