/** Shared declarations of the relays of Ethereum transactions and blocks. Their steps are in steps/eth-relay.ts. */
import type { Model } from "../model.js";
import type { Measures, Protocol, ProtocolSettings, TrafficBounds } from "../protocol.js";
import {
  deliveryTimes,
  itemCells,
  itemFields,
  itemMeasures,
  itemModel,
  itemParameters,
  itemRelay,
  lastValues,
  withItems,
  withSource,
} from "./items.js";
import { onOff, share, whole } from "./parameters.js";

/** The overhead of an RLPx frame: header (16 bytes), header MAC (16), frame MAC (16) and message id (1). */
const FRAME_BYTES = 49;

/** The leading parameters of every protocol in this family. */
export const ethParameters = {
  ...itemParameters,
  payloadBytes: whole("size of an item", [300, 100, 10_000_000], "bytes"),
  checkMs: whole("time to validate an item before forwarding it", [0, 0, 60_000], "ms"),
  waitMs: whole(
    "how long a node waits for an announced item before it requests it",
    [500, 0, 60_000],
    "ms",
  ),
  hashes: onOff("whether peers that are not sent an item get its hash", 1),
  hostile: share("share of nodes that announce hashes but never send items"),
};
type Name = keyof typeof ethParameters;

const ethKinds = {
  hashes: "hash announcements",
  request: "requests for items",
  whole: "full items",
};
export const ethModel: Model<Name> = {
  extends: itemModel,
  sizes: { waitMs: ({ parameters }) => parameters.waitMs },
  messages: { hashes: withItems, request: withItems, whole: withItems },
  timers: { due: withSource, checked: withItems },
  copies: ["whole"],
};

/** Bounds the messages in flight: per item, at most one message per link, plus a request and a timer per node. */
function ethTraffic({ nodes, edges, parameters }: ProtocolSettings<Name>): TrafficBounds {
  const { items, activeItems, interval, checkMs, importMs = 0 } = parameters;
  // The bound allows for up to 4 items that spread at once. Each further item in validation holds one timer per node.
  const atOnce = Math.min(items, activeItems, 4);
  const inValidation = Math.min(items, Math.ceil((checkMs + importMs) / interval));
  return {
    perTick: Math.ceil(edges / 4) + 8192,
    inFlight: atOnce * (edges + 2 * nodes) + Math.max(0, inValidation - atOnce) * nodes + 8192,
  };
}

const measures: Measures = {
  named: itemMeasures,
  cells: itemCells,
  histograms: 1,
  derive: (_cells, _first, settings) => deliveryTimes(settings),
  summary: lastValues(itemMeasures),
};

/** Declaration entries shared by all protocols in this family. */
export const ethRelay = {
  ...itemRelay,
  kinds: ethKinds,
  // An unanswered request returns to its sender after this timeout:
  // txFetchTimeout of eth/fetcher/tx_fetcher.go, fetchTimeout of the former block_fetcher.go.
  returns: { kind: "request", ms: 5000 },
  fields: itemFields,
  traffic: ethTraffic,
  measures,
  wireBytes: () => ({ rumor: FRAME_BYTES, control: FRAME_BYTES }),
} satisfies Partial<Protocol<Name>>;
