/** Relay of Bitcoin transactions; its steps are in steps.ts. */
import { defineProtocol } from "../define.js";
import type { ProtocolSettings } from "../protocol.js";
import { setMessageWords, setWords } from "../shared/items.js";
import { whole } from "../shared/parameters.js";
import {
  transactionFields,
  transactionKinds,
  transactionMeasures,
  transactionParameters,
  transactionRelay,
  transactionTimers,
  transactionTraffic,
} from "../shared/transactions.js";
import { bucketWords, canLimit } from "./steps/buckets.js";
import { ITEM_ANSWERS } from "../shared/answers.js";

const limit = (who: string, byDefault: number) => {
  const description = `transactions a second announced to ${who}; 0 = no limit`;
  return whole(description, [byDefault, 0, 10_000], "");
};
const parameters = {
  ...transactionParameters,
  limitCallers: limit("all that dialled the node", 14),
  limitDialled: limit("all that the node dialled", 35),
  limitBurst: whole("transactions that these limits let pass at once", [420, 1, 100_000], ""),
};
type Name = keyof typeof parameters;

function fields(settings: ProtocolSettings<Name>): ReturnType<typeof transactionFields> {
  const { nodes, parameters: given } = settings;
  const { items, interval, limitBurst, limitCallers, limitDialled } = given;
  const isLimited = [limitCallers, limitDialled].some((each) => {
    return canLimit(items, interval, limitBurst, each) === 1;
  });
  const count = isLimited ? nodes * bucketWords(setWords(given)) : 0;
  const meaning = "for callers and dialled peers: what the load limit has released";
  return [...transactionFields(settings), { name: "buckets", type: "u32", count, meaning }];
}

export const bitcoinTxTrickle = defineProtocol({
  ...transactionRelay,
  title: "Relay of Bitcoin transactions",
  summary:
    "ids are announced when the Poisson clock of a link fires; a node asks one peer for a missing transaction",
  answer: ITEM_ANSWERS,
  workload: ["txBytes", "items", "interval", "hostile"],
  source: "Bitcoin Core: net_processing.cpp, node/txdownloadman.h, txrequest.h",
  follows: "Bitcoin Core, August 2026",
  parameters,
  linkWords: setWords,
  kinds: transactionKinds,
  timers: transactionTimers,
  payloadWords: setMessageWords,
  fields,
  traffic: transactionTraffic,
  measures: transactionMeasures,
});
