/**
 * The headline measures that a report shows first, by scenario ("calm" means no faults). Several models share these
 * lists; see `Answers` in ../measure-text.ts. "residue" is the share of nodes that were not reached.
 */
import type { Answers } from "../measure-text.js";

/** For a single rumor. Nodes that were temporarily away learn it last, so pauses report the time to reach all nodes. */
export const RUMOR_ANSWERS: Answers = {
  calm: ["timeTo99", "residue", "messagesPerNode"],
  pause: ["timeTo100", "residue", "messagesPerNode"],
  churn: ["timeTo99", "residue", "messagesPerNode"],
};

/** For transactions, blocks or messages. `spreads` makes the report show how the share of informed nodes grows. */
export const ITEM_ANSWERS: Answers = {
  calm: ["deliveredMsTo99", "residue", "bytesPerNode"],
  spreads: true,
};

export const DETECTOR_ANSWERS = {
  calm: ["bytesPerNodeSecond", "falseAlarmsPerNodeHour"],
  crash: ["allKnow", "falseAlarmsPerNodeHour", "bytesPerNodeSecond"],
  restart: ["rejoin", "falseAlarmsPerNodeHour", "bytesPerNodeSecond"],
  pause: ["falseAlarmsPerNodeHour", "bytesPerNodeSecond"],
} as const satisfies Answers;

/** For consensus on log entries. A fault delays only a few entries, so runs with faults lead with the slowest. */
export const DECISION_ANSWERS = {
  calm: ["decisionMs", "residue", "bytesPerEntry"],
  crash: ["decisionMsMax", "decisionMsP99", "residue", "bytesPerEntry"],
  pause: ["decisionMsMax", "decisionMsP99", "residue", "bytesPerEntry"],
} as const satisfies Answers;

/** Nodes estimate a value of the whole cluster. */
export const ESTIMATE_ANSWERS: Answers = { calm: ["timeTo99", "residue", "bytesPerNode"] };
/** The words that follow "99 % of the nodes" in the report of such a model. */
export const ESTIMATE_REACHED = "have an estimate within the tolerance";
