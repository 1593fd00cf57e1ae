/**
 * The sending side of one simulated TCP connection: the bytes that wait to be sent, and the flow control window.
 *
 * The window limits how many bytes may be sent but not yet read by the peer. A few times per window, the sender asks
 * the peer for a window update. The peer sends it once it has read that far, which frees those bytes again. Sent bytes
 * use up the window only once their update has been requested, so a full window always has an update that reopens it.
 */
import { ByteQueue } from "./byte-queue.js";

/** What the kernel buffers beyond a full window. With the minimum window, the total is about Linux's initial 87 kB. */
const SPARE_BYTES = 2 ** 16;
/** Window updates that the sender requests per window. Using several keeps the link busy while one is pending. */
export const UPDATES_PER_WINDOW = 4;

export class SendBuffer {
  readonly unsent = new ByteQueue();
  /** The bytes that were sent since the last request for a window update. */
  bytesSinceRequest = 0;
  /** For each window update that was requested but has not arrived, the number of sent bytes that it will free. */
  readonly #pendingUpdates: number[] = [];
  /** The used part of the window: the sum of `#pendingUpdates`. */
  #usedWindowBytes = 0;

  /** Whether there are bytes to send, and room for them in the window. */
  canSend(windowBytes: number): boolean {
    return this.unsent.length > 0 && this.#usedWindowBytes < windowBytes;
  }

  /** The number of written bytes that fit neither in the window nor in the spare room; negative if there is room. */
  excessBytes(windowBytes: number): number {
    return this.#usedWindowBytes + this.unsent.length - windowBytes - SPARE_BYTES;
  }

  noteUpdateRequested(): void {
    this.#pendingUpdates.push(this.bytesSinceRequest);
    this.#usedWindowBytes += this.bytesSinceRequest;
    this.bytesSinceRequest = 0;
  }

  noteUpdateArrived(): void {
    this.#usedWindowBytes -= this.#pendingUpdates.shift()!;
  }

  /** Discards up to `count` of the unsent bytes, those that were written last. */
  dropNewest(count: number): void {
    const all = this.unsent.take(Infinity);
    this.unsent.push(all.subarray(0, Math.max(0, all.length - count)));
  }
}
