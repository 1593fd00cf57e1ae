/**
 * Follows the TCP connections that upgrade to WebSocket, and separates frame headers from unmasked payloads (RFC 6455,
 * 5.2). A frame has this layout:
 *
 *     | flags and opcode | mask bit, 7-bit length | extended length | masking key  | payload |
 *     | 1 byte           | 1 byte                 | 0, 2 or 8 bytes | 0 or 4 bytes |         |
 *
 * With the mask bit set, the payload is XORed with the repeated masking key.
 */
import type { SentPacket } from "../../own-code/programs/runner.js";

/** A server's HTTP response that accepts the upgrade, up to and including the blank line that ends it. */
const UPGRADE = /^HTTP\/1\.1 101 .*\r\n(?:.+\r\n)*?upgrade: *websocket\r\n(?:.+\r\n)*\r\n/i;
/** Node's limit for HTTP headers. */
const HTTP_HEADERS_BYTES_MAX = 2 ** 14;
const MASK_BIT = 0x80;
const MASK_BYTES = 4;
/** The size of the extended length, for the two values of the 7-bit length that announce one. */
const EXTENDED_BYTES: Readonly<Record<number, number>> = { 126: 2, 127: 8 };

/** The bytes of one packet, which may hold several frames, or a part of one. */
export interface Frames {
  readonly headers: Uint8Array;
  readonly payload: Uint8Array;
}

/** Reads one direction of a connection. */
class FrameReader {
  /** The bytes so far of a header that is not complete yet. */
  #header: number[] = [];
  /** The current frame's masking key; empty if it has none. */
  #mask: number[] = [];
  /** The length of the current frame's payload, and how much of it has been read. */
  #payloadBytes = 0;
  #payloadBytesRead = 0;

  read(bytes: Uint8Array): Frames {
    const headers: number[] = [];
    const payload = new Uint8Array(bytes.length);
    let length = 0;
    for (const byte of bytes) {
      if (this.#payloadBytesRead < this.#payloadBytes) {
        const maskByte = this.#mask[this.#payloadBytesRead % MASK_BYTES] ?? 0;
        payload[length++] = byte ^ maskByte;
        this.#payloadBytesRead++;
      } else {
        headers.push(byte);
        this.#addToHeader(byte);
      }
    }
    return { headers: Uint8Array.from(headers), payload: payload.subarray(0, length) };
  }

  /** Collects a byte of a frame's header. Once the header is complete, prepares to read the payload. */
  #addToHeader(byte: number): void {
    this.#header.push(byte);
    const [, maskAndLength, ...rest] = this.#header;
    if (maskAndLength === undefined) return;
    const shortLength = maskAndLength & ~MASK_BIT;
    const extendedBytes = EXTENDED_BYTES[shortLength] ?? 0;
    const maskBytes = maskAndLength & MASK_BIT ? MASK_BYTES : 0;
    if (rest.length < extendedBytes + maskBytes) return;
    this.#payloadBytes =
      extendedBytes === 0 ? shortLength : bigEndian(rest.slice(0, extendedBytes));
    this.#mask = rest.slice(extendedBytes);
    this.#payloadBytesRead = 0;
    this.#header = [];
  }
}

function bigEndian(bytes: readonly number[]): number {
  return bytes.reduce((value, byte) => 256 * value + byte);
}

export class WebSockets {
  /** A reader for each end of each upgraded connection. It reads what that end sends. */
  readonly #readers = new Map<number, FrameReader>();

  /**
   * Splits a packet into frames. Must be called for every packet, in the order of sending. A packet's `end` is the
   * number of the sender's end of its TCP connection; a datagram has none.
   * @returns undefined unless the packet's connection has upgraded. The upgrade's response counts as payload
   */
  read({ body, end }: SentPacket): Frames | undefined {
    if (end === undefined) return undefined;
    const reader = this.#readers.get(end);
    if (reader !== undefined) return reader.read(body);
    // In latin1 each byte is one character, so the length of the match is its size in bytes.
    const text = new TextDecoder("latin1").decode(body.subarray(0, HTTP_HEADERS_BYTES_MAX));
    const response = UPGRADE.exec(text)?.[0];
    return response === undefined ? undefined : this.#upgrade(end, body, response.length);
  }

  /** Starts to follow a connection. `body` begins with the server's HTTP response, and may continue with frames. */
  #upgrade(serverEnd: number, body: Uint8Array, responseBytes: number): Frames {
    // The two ends of a connection are numbered 2k and 2k + 1.
    const clientEnd = serverEnd ^ 1;
    const serverReader = new FrameReader();
    const { headers, payload } = serverReader.read(body.subarray(responseBytes));
    this.#readers.set(serverEnd, serverReader).set(clientEnd, new FrameReader());
    const joined = new Uint8Array(responseBytes + payload.length);
    joined.set(body.subarray(0, responseBytes));
    joined.set(payload, responseBytes);
    return { headers, payload: joined };
  }
}
