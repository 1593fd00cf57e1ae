/** Rumor mongering with all its variants; its steps are in steps.ts. */
import { defineProtocol } from "../define.js";
import type { Model } from "../model.js";
import type { Protocol, ProtocolSettings } from "../protocol.js";
import { activeRounds, payloadBytes, rumorFields } from "../shared/rumor.js";
import { choice, onOff, whole } from "../shared/parameters.js";
import { modelField } from "../shared/fields.js";
import { RUMOR_ANSWERS } from "../shared/answers.js";

/** Parameters that memory depends on. */
type ParameterName = "connectionLimit" | "judgement";

/** The most retries after a refusal in one round. A round needs two ticks per attempt, plus one for the feedback. */
const HUNTS_MAX = 7;
/** The limit of `k`. A node's counter is a u8, and 255 marks a node that has stopped spreading. */
const K_MAX = 254;

/** The memory fields. Those for the connection limit and for sequential judgement are allocated only if needed. */
function fields(settings: ProtocolSettings<ParameterName>): ReturnType<Protocol["fields"]> {
  const { parameters, clock } = settings;
  const isLimited = parameters.connectionLimit > 0;
  const hasRounds = clock === "round";
  const isSequential = parameters.judgement === 1;
  const undigestedField = (name: string, isUsed: boolean) =>
    modelField(name, { digest: false, ...(isUsed ? {} : { count: 0 }) });
  return [
    ...rumorFields(settings),
    modelField("counter"),
    undigestedField("contacts", true),
    undigestedField("admitted", isLimited),
    undigestedField("openCalls", isLimited && hasRounds),
    undigestedField("bearers", isSequential && hasRounds),
  ];
}

const model: Model = {
  // What the receiver of a copy reports about it.
  enums: { Verdict: ["none", "needed", "known"] },
  types: {
    // The outcomes of a node's contacts (calls in which it sent the rumor). `all` overlays the three flags.
    Contacts: {
      wasUseful: "bool:1",
      wasUseless: "bool:1",
      lostInterest: "bool:1",
      all: "u32:3 @0",
    },
  },
  node: {
    // Rounds with useless contacts so far; 255 = the node has stopped spreading.
    counter: "u8",
    // Contacts and accepted connections since its last turn.
    contacts: "Contacts",
    admitted: "u8",
    // Of this tick's incoming calls: those not yet admitted or refused, and those that may bring the first copy.
    openCalls: "u32",
    bearers: "u32",
  },
  messages: {
    // `hops` and `counter` are the sender's if it is infective (still spreads the rumor), and 0 otherwise.
    // `attempt` counts the refusals before a call.
    call: {
      hops: "u16",
      counter: "u8",
      hasRumor: "bool:1",
      verdict: "Verdict:2",
      isRefused: "bool:1",
      isInfective: "bool:1",
      attempt: "u32:3",
    },
    rumor: "call",
    answer: "call",
    feedback: "call",
  },
  copies: ["rumor"],
};

export default defineProtocol({
  title: "Rumor mongering",
  summary: "a node spreads the rumor until useless contacts make it lose interest",
  answer: RUMOR_ANSWERS,
  workload: ["payloadBytes"],
  source: "Demers et al. 1987, Epidemic Algorithms for Replicated Database Maintenance",
  parameters: {
    mode: choice("who sends the rumor in a call: the caller, the callee, or both", [
      "push",
      "pull",
      "push-pull",
    ]),
    interest: choice("which contacts make a node lose interest: only useless ones, or all", [
      "feedback",
      "blind",
    ]),
    removal: choice(
      "counter: a node stops after k rounds of losing interest; coin: with probability 1/k per contact",
      ["counter", "coin"],
    ),
    k: whole(
      "rounds with useless contacts until a node stops; with removal=coin it stops with probability 1/k",
      [2, 1, K_MAX],
      "contacts",
    ),
    counterReset: onOff("whether a useful contact sets the counter to 0", 1),
    judgement: choice(
      "when the receiver must lack the rumor for a copy to be useful: at the start of the round, or on arrival (always on an event clock)",
      ["snapshot", "sequential"],
    ),
    minimization: choice(
      "when two infective nodes meet, only the smaller or only the larger counter advances",
      ["off", "smaller", "larger"],
    ),
    connectionLimit: whole(
      "connections a node accepts in one round; 0 = any number",
      [0, 0, 255],
      "connections",
    ),
    huntLimit: whole(
      "number of other peers that a refused caller tries in the same round",
      [0, 0, HUNTS_MAX],
      "peers",
    ),
    activeRounds,
    payloadBytes,
  },
  dies: true,
  roundTicks: 2 * HUNTS_MAX + 3,
  fields,
  model,
});
