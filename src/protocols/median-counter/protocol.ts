/**
 * Push-pull that stops by itself; its steps are in steps.ts. A node passes through the paper's states: A (uninformed),
 * B (spreading, with a rising counter), C (its last rounds of spreading) and D (silent). One number, `stage`, encodes
 * the state and the progress within it. With counterMax = 4 and lastRounds = 3:
 *
 *     state   A   B       C       D
 *     stage   0   1 2 3   4 5 6   255
 */
import {
  defineProtocol,
  payloadBytes,
  whole,
  type Model,
  type ProtocolSettings,
} from "hearsay/protocol";

/** The limit of both counterMax and lastRounds. It keeps their sum below 255, the stage of state D. */
const STAGES_MAX = 120;

/** The first stage of state C. It is `counterMax`; if that is 0, it is ceil(ln ln n) + 2, and at least 3. */
function firstOfC({ nodes, parameters }: ProtocolSettings): number {
  return parameters["counterMax"] || 2 + Math.max(1, Math.ceil(Math.log(Math.log(nodes))));
}

const model: Model = {
  plainRumor: true,
  sizes: { firstOfC },
  node: {
    stage: "u8",
    // Counts the messages since the node's last turn: +1 from a peer at the same or a later stage, otherwise -1.
    balance: "i32 scratch",
    // Whether the node has heard the rumor from a node in state C since its last turn.
    heard: "bool:8 scratch",
  },
  messages: { call: { hops: "u16", stage: "u16" }, answer: "call" },
};

export default defineProtocol({
  title: "Median-counter push-pull",
  summary:
    "push-pull with a counter: a node stops sending after most of its contacts have reached its count",
  workload: ["payloadBytes"],
  source: "Karp et al. 2000, Randomized Rumor Spreading",
  parameters: {
    counterMax: whole(
      "counter value at which a node enters state C; 0 = ceil(ln ln n) + 2",
      [0, 0, STAGES_MAX],
      "counts",
    ),
    lastRounds: whole(
      "rounds that a node stays in state C, where it still spreads the rumor",
      [3, 1, STAGES_MAX],
      "rounds",
    ),
    payloadBytes,
  },
  dies: true,
  model,
});
