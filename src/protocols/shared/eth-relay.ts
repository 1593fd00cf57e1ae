/**
 * Shared declarations of the relays of Ethereum transactions and blocks ("items"). A node sends the whole item to some
 * peers, and its hash to the others, which may then request it. The steps are in steps/eth-relay.ts.
 */
import type { Model } from "../model.js";
import type { Measures, Protocol, ProtocolSettings, TrafficBounds } from "../protocol.js";
import {
  deliveryTimes,
  itemCells,
  itemFields,
  itemMeasures,
  itemDefaults,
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
    "how long a node waits for an announced item before requesting it",
    [500, 0, 60_000],
    "ms",
  ),
  hashes: onOff(
    "whether a node announces an item's hash to the peers that it does not send the item to",
    1,
  ),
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
  // Every message and timer carries a set of items. `withSource` adds the link on which they were announced.
  messages: { hashes: withItems, request: withItems, whole: withItems },
  // `due` ends the wait for announced items, and `checked` ends the validation of received ones.
  timers: { due: withSource, checked: withItems },
  // The messages that deliver the items themselves.
  copies: ["whole"],
};

/** Messages that each estimate of `ethTraffic` adds as a margin. */
const SPARE_MESSAGES = 8192;

/** Estimates the most messages and timers per tick and in flight, which sets the initial size of the message pool. */
function ethTraffic({ nodes, edges, parameters }: ProtocolSettings<Name>): TrafficBounds {
  const { items, activeItems, interval, checkMs, importMs = 0 } = parameters;
  // The estimate allows for up to 4 items that spread at once.
  const spreadingItems = Math.min(items, activeItems, 4);
  // Each needs a message per link and direction (`edges`), and a request and a timer per node.
  const perSpreadingItem = edges + 2 * nodes;
  // Each further item that is being validated or, for a block, imported holds one timer per node.
  const itemsInValidation = Math.min(items, Math.ceil((checkMs + importMs) / interval));
  const validationTimers = Math.max(0, itemsInValidation - spreadingItems) * nodes;
  return {
    perTick: Math.ceil(edges / 4) + SPARE_MESSAGES,
    inFlight: spreadingItems * perSpreadingItem + validationTimers + SPARE_MESSAGES,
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
  defaultsAt: itemDefaults,
  kinds: ethKinds,
  // An unanswered request returns to its sender after this timeout:
  // txFetchTimeout of eth/fetcher/tx_fetcher.go, fetchTimeout of the former block_fetcher.go.
  returns: { kind: "request", ms: 5000 },
  fields: itemFields,
  traffic: ethTraffic,
  measures,
  wireBytes: () => ({ rumor: FRAME_BYTES, control: FRAME_BYTES }),
} satisfies Partial<Protocol<Name>>;
