/**
 * Declares rumor mongering with all its variants; its steps are in steps.ts. In each round nodes call random peers. A
 * node that spreads the rumor is "infective". A call in which it sends the rumor is a "contact", which is useless if
 * the peer already had it. After enough useless contacts the node loses interest, and stops spreading.
 */
import { defineProtocol } from "../define.js";
import type { Model } from "../model.js";
import type { Protocol, ProtocolSettings } from "../protocol.js";
import { activeRounds, payloadBytes, rumorFields } from "../shared/rumor.js";
import { choice, onOff, whole } from "../shared/parameters.js";
import { modelField } from "../shared/fields.js";
import { RUMOR_ANSWERS } from "../shared/answers.js";

/** Parameters that memory depends on. */
type ParameterName = "connectionLimit" | "judgement";

/** The index of "sequential" among the choices of the parameter `judgement`. */
const SEQUENTIAL = 1;
/** A caller that a busy peer refuses can "hunt": it tries other peers. This is the most that it tries in one round. */
const HUNTS_MAX = 7;
/** The first call and each hunt take two ticks, there and back. The feedback on a pulled rumor takes one more. */
const ROUND_TICKS = 2 * (1 + HUNTS_MAX) + 1;
/** The limit of `k`. A node's counter is a u8, and 255 marks a node that has stopped spreading. */
const K_MAX = 254;

/** Lists the arrays of node state to allocate: the standard ones of a rumor, and those of `model.node` below. */
function fields(settings: ProtocolSettings<ParameterName>): ReturnType<Protocol["fields"]> {
  const { parameters, clock } = settings;
  const isLimited = parameters.connectionLimit > 0;
  const hasRounds = clock === "round";
  const isSequential = parameters.judgement === SEQUENTIAL;
  return [
    ...rumorFields(settings),
    modelField("counter"),
    temporaryField("contacts", { isUsed: true }),
    temporaryField("admitted", { isUsed: isLimited }),
    temporaryField("openCalls", { isUsed: isLimited && hasRounds }),
    temporaryField("bearers", { isUsed: isSequential && hasRounds }),
  ];
}

/** An array that is left out of the digest (the hash of a trial), and takes no memory if it is unused. */
function temporaryField(name: string, { isUsed }: { isUsed: boolean }) {
  return modelField(name, isUsed ? { digest: false } : { digest: false, count: 0 });
}

const model: Model = {
  // What a reply says about the copy of the rumor that it answers: there was none, it was needed, or it was known.
  enums: { Verdict: ["none", "needed", "known"] },
  types: {
    // The outcomes of a node's contacts. In a type, ":1" is a width in bits.
    Contacts: {
      wasUseful: "bool:1",
      wasUseless: "bool:1",
      // With removal=coin: the coin has told the node to stop.
      lostInterest: "bool:1",
      // Lies on top of the three flags ("@0" is word 0), so that they can be tested and cleared at once.
      all: "u32:3 @0",
    },
  },
  node: {
    // Rounds with useless contacts so far; 255 = the node has stopped spreading.
    counter: "u8",
    // The outcomes of its contacts since its last turn.
    contacts: "Contacts",
    // The calls that it has accepted since its last turn, under a connection limit.
    admitted: "u8",
    // This tick's incoming calls that it has not yet accepted or refused.
    openCalls: "u32",
    // This tick's incoming calls that carry the rumor, while it lacks it. One of them will count as the first copy.
    bearers: "u32",
  },
  messages: {
    call: {
      // The hops that the rumor took to the sender, and the sender's counter. Both are 0 unless it is infective.
      hops: "u16",
      counter: "u8",
      hasRumor: "bool:1",
      verdict: "Verdict:2",
      isRefused: "bool:1",
      isInfective: "bool:1",
      // How often the caller has been refused in this round.
      attempt: "u32:3",
    },
    // The replies have the same members as `call`. A call gets `rumor` if the callee sends the rumor back, or `answer`
    // if it does not. `feedback` is the caller's reply to `rumor`.
    rumor: "call",
    answer: "call",
    feedback: "call",
  },
  copies: ["rumor"],
};

export default defineProtocol({
  title: "Rumor mongering",
  summary:
    "a node spreads the rumor until it loses interest after meeting peers that already know it",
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
      "when a node stops spreading: after k rounds of losing interest (counter), or with probability 1/k per contact (coin)",
      ["counter", "coin"],
    ),
    k: whole(
      "number of rounds with useless contacts before a node stops; with removal=coin, the node stops with probability 1/k",
      [2, 1, K_MAX],
      "contacts",
    ),
    counterReset: onOff("whether a useful contact sets the counter to 0", 1),
    judgement: choice(
      "a copy is useful if its receiver lacks the rumor at the start of the round (snapshot) or on arrival (sequential); an event clock always uses sequential",
      ["snapshot", "sequential"],
    ),
    minimization: choice(
      "which counter advances when two infective nodes meet: both (off), only the smaller, or only the larger",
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
  // Nodes stop spreading by themselves, and a trial runs until all have stopped.
  dies: true,
  roundTicks: ROUND_TICKS,
  fields,
  model,
});
