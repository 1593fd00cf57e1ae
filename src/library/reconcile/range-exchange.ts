/**
 * Range-based reconciliation (Meyer, SRDS 2023), as in negentropy. The sides take turns to compare ranges of their
 * sorted ids by fingerprint, a short hash of the ids in a range. A range whose fingerprints differ is split into
 * buckets of equal size, which are the ranges of the answer. A small range is sent as a list of ids.
 *
 * A message is a list of ascending ranges. Each has an exclusive upper bound, and begins where the previous one ends.
 * Trailing ranges that are already reconciled are omitted. In the code, `bound` is such a limit on the ids, while
 * `from` and `end` are indexes into a side's own sorted ids.
 */
import { differenceOf, type Difference } from "./id-set.js";
import { MessageWriter, type MessageReader } from "../message.js";
import {
  BOUND_END,
  boundBetween,
  FINGERPRINT_BYTES,
  FingerprintedSet,
  readBound,
  writeBound,
} from "./ranges.js";
import type { Sides } from "./sides.js";

export interface RangeSettings {
  /** Parts that a differing range is cut into; 16 in negentropy. */
  readonly buckets: number;
  /** A range of fewer ids is sent as a list; 32 in negentropy. */
  readonly idListBelow: number;
}

/** Statistics of an exchange, for comparison with published results. */
export interface RangeTrace {
  readonly difference: Difference;
  readonly fingerprints: number;
  /** Mean length of the id lists in the first message that contains any. */
  readonly firstListIds: number;
  /** Messages up to the first list of ids; 0 when none was sent. */
  readonly messagesToList: number;
}

/** The mode byte that follows a range's upper bound in a message. SKIP marks a range that is already reconciled. */
const SKIP = 0;
const FINGERPRINT = 1;
const ID_LIST = 2;

export function rangeExchange(
  { space, a, b, exchange }: Sides,
  settings: RangeSettings,
): RangeTrace {
  const sets = { a: new FingerprintedSet(space, a.ids), b: new FingerprintedSet(space, b.ids) };
  const peers = {
    a: new RangePeer(sets.a, settings, true),
    b: new RangePeer(sets.b, settings, false),
  };
  let messagesToList = 0;
  let firstListIds = 0;
  let sender: "a" | "b" = "a";
  let message: MessageWriter | undefined = peers.a.open();
  while (message !== undefined) {
    const receiver: "a" | "b" = sender === "a" ? "b" : "a";
    // `send` counts the message, and returns the receiver's reader for it.
    const incoming = exchange.send(sender, message);
    if (messagesToList === 0 && peers[sender].lists > 0) {
      messagesToList = exchange.messages;
      firstListIds = peers[sender].listedIds / peers[sender].lists;
    }
    message = peers[receiver].answer(incoming);
    sender = receiver;
  }
  sets.a.dispose();
  sets.b.dispose();
  return {
    difference: peers.a.difference(),
    fingerprints: peers.a.fingerprints + peers.b.fingerprints,
    firstListIds,
    messagesToList,
  };
}

/** One side of the exchange. It answers messages from its own set. The initiator (`a`) also collects the difference. */
class RangePeer {
  readonly #set: FingerprintedSet;
  readonly #settings: RangeSettings;
  readonly #isInitiator: boolean;
  readonly #found: Difference[] = [];
  /** The numbers of fingerprints, of id lists and of ids in those lists that this side has sent. */
  fingerprints = 0;
  lists = 0;
  listedIds = 0;

  constructor(set: FingerprintedSet, settings: RangeSettings, isInitiator: boolean) {
    this.#set = set;
    this.#settings = settings;
    this.#isInitiator = isInitiator;
  }

  /** The first message: the whole set as one range. */
  open(): MessageWriter {
    const outgoing = new RangeMessage();
    this.#appendSplit(outgoing, 0, this.#set.ids.length, BOUND_END);
    return outgoing.writer;
  }

  /** The answer to a message. The initiator returns undefined when all ranges are reconciled. */
  answer(incoming: MessageReader): MessageWriter | undefined {
    const set = this.#set;
    const outgoing = new RangeMessage();
    let from = 0;
    while (incoming.left > 0) {
      const bound = readBound(incoming);
      const mode = incoming.byte();
      const end = set.indexOf(bound, from);
      if (mode === FINGERPRINT) {
        const theirs = incoming.raw(FINGERPRINT_BYTES);
        const own = set.fingerprint(from, end);
        if (own.every((byte, i) => byte === theirs[i])) outgoing.skip(bound);
        else this.#appendSplit(outgoing, from, end, bound);
      } else if (mode === ID_LIST) {
        const theirs = incoming.words64(incoming.varint());
        // The initiator learns the range's difference from the list. The other side answers with its own list.
        if (this.#isInitiator) {
          this.#found.push(differenceOf(set.ids.subarray(from, end), theirs));
          outgoing.skip(bound);
        } else {
          this.#appendIdList(outgoing, from, end, bound);
        }
      } else {
        outgoing.skip(bound);
      }
      from = end;
    }
    return this.#isInitiator && outgoing.isEmpty ? undefined : outgoing.writer;
  }

  /** Joins the differences of all ranges. It sorts the ids, because a later message can settle a lower range. */
  difference(): Difference {
    const collectSorted = (side: keyof Difference): BigUint64Array => {
      const parts = this.#found.map((each) => each[side]);
      const ids = new BigUint64Array(parts.reduce((sum, { length }) => sum + length, 0));
      let at = 0;
      for (const part of parts) {
        ids.set(part, at);
        at += part.length;
      }
      return ids.sort();
    };
    return { missing: collectSorted("missing"), extra: collectSorted("extra") };
  }

  /** Appends a range as a list, or as buckets whose sizes differ by one at most. */
  #appendSplit(outgoing: RangeMessage, from: number, end: number, bound: bigint): void {
    const { buckets, idListBelow } = this.#settings;
    const count = end - from;
    if (count < idListBelow) {
      this.#appendIdList(outgoing, from, end, bound);
      return;
    }
    const { ids } = this.#set;
    let start = from;
    for (let bucket = 0; bucket < buckets; bucket++) {
      const size = Math.floor(count / buckets) + (bucket < count % buckets ? 1 : 0);
      const next = start + size;
      const bucketBound = bucket === buckets - 1 ? bound : boundBetween(ids[next - 1]!, ids[next]!);
      outgoing.range(bucketBound, FINGERPRINT).raw(this.#set.fingerprint(start, next));
      this.fingerprints++;
      start = next;
    }
  }

  #appendIdList(outgoing: RangeMessage, from: number, end: number, bound: bigint): void {
    outgoing
      .range(bound, ID_LIST)
      .varint(end - from)
      .words64(this.#set.ids.subarray(from, end));
    this.lists += 1;
    this.listedIds += end - from;
  }
}

/** Builds a message of ascending ranges. Adjacent reconciled ranges are merged, and trailing ones are omitted. */
class RangeMessage {
  readonly writer = new MessageWriter();
  isEmpty = true;
  /** The upper bound of the reconciled ranges that are not written yet. They are written only if a range follows. */
  #skipped: bigint | undefined;

  skip(bound: bigint): void {
    this.#skipped = bound;
  }

  /** Begins a range up to `bound`; its content follows on the writer. */
  range(bound: bigint, mode: number): MessageWriter {
    if (this.#skipped !== undefined) {
      writeBound(this.writer, this.#skipped);
      this.writer.byte(SKIP);
      this.#skipped = undefined;
    }
    this.isEmpty = false;
    writeBound(this.writer, bound);
    return this.writer.byte(mode);
  }
}
