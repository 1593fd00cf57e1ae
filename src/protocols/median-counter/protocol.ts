/** Push-pull that stops by itself; its steps are in steps.ts. */
import { defineProtocol } from "../define.js";
import type { Protocol, ProtocolSettings } from "../protocol.js";
import { payloadBytes, rumorFields } from "../shared/rumor.js";
import { whole } from "../shared/parameters.js";
import { RUMOR_ANSWERS } from "../shared/answers.js";

/** Stages are u8 and 255 is the last of them: counterMax + lastRounds stay below. */
const STAGES_MAX = 120;

function fields(settings: ProtocolSettings): ReturnType<Protocol["fields"]> {
  const count = settings.nodes;
  const meaning = "0 = state A, then B-1, B-2 …, C round by round, 255 = D";
  const heard = "1 = heard of the rumor from state C since its last action";
  const balance = "contacts since its last action: those as far or farther less the others";
  return [
    ...rumorFields(settings),
    { name: "stage", type: "u8", count, meaning, digest: true },
    { name: "balance", type: "u32", count, meaning: balance },
    { name: "heard", type: "u8", count, meaning: heard },
  ];
}

export const medianCounter = defineProtocol({
  title: "Median-counter push-pull",
  summary: "push-pull whose nodes fall silent once most of their contacts are as far as they are",
  answer: RUMOR_ANSWERS,
  workload: ["payloadBytes"],
  source: "Karp et al. 2000, Randomized Rumor Spreading",
  parameters: {
    counterMax: whole(
      "counter at which a node passes to state C; 0 = ln ln n rounded up, and 2 more",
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
  fields,
  messages: { 1: "call", 2: "answer" },
});
