/** Counts the traffic between two sides. Messages are passed as bytes, so no data reaches the other side uncounted. */
import { MESSAGE_HEADER_BYTES, type ExchangeCost } from "../merkle/exchange-cost.js";
import { MessageReader, type MessageWriter } from "../message.js";

export class Exchange {
  /** Total size of the messages in both directions, including headers. */
  bytes = 0;
  messages = 0;
  /** How many times side `b` replied to side `a`. Consecutive replies count once. */
  roundTrips = 0;
  #last: "a" | "b" = "b";

  /** Counts a message and gives the receiver its reader. */
  send(from: "a" | "b", message: MessageWriter): MessageReader {
    const bytes = message.finish();
    this.bytes += MESSAGE_HEADER_BYTES + bytes.length;
    this.messages += 1;
    if (from === "b" && this.#last === "a") this.roundTrips += 1;
    this.#last = from;
    return new MessageReader(bytes);
  }

  /** Adds messages that were counted elsewhere; the last of them came from b. */
  add({ bytes, messages, roundTrips }: Omit<ExchangeCost, "hashesCompared">): void {
    this.bytes += bytes;
    this.messages += messages;
    this.roundTrips += roundTrips;
    this.#last = "b";
  }
}
