/**
 * Follows the TCP connections that upgrade to WebSocket, and separates frame headers from unmasked payloads (RFC 6455,
 * 5.2).
 */
import type { SentPacket } from "../programs/runner.js";

const UPGRADE = /^HTTP\/1\.1 101 .*\r\n(?:.+\r\n)*?upgrade: *websocket\r\n(?:.+\r\n)*\r\n/i;
/** Node's limit for HTTP headers. */
const HEADERS_BYTES_MAX = 2 ** 14;
const MASKED = 0x80;
const MASK_BYTES = 4;
/** These values of the 7-bit length announce a longer field. */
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
  /** The current frame's masking key (empty if it has none), payload length, and payload bytes read so far. */
  #mask: number[] = [];
  #payloadBytes = 0;
  #position = 0;

  read(bytes: Uint8Array): Frames {
    const headers: number[] = [];
    const payload = new Uint8Array(bytes.length);
    let length = 0;
    for (const byte of bytes) {
      if (this.#position < this.#payloadBytes)
        payload[length++] = byte ^ (this.#mask[this.#position++ % MASK_BYTES] ?? 0);
      else {
        headers.push(byte);
        this.#addToHeader(byte);
      }
    }
    return { headers: Uint8Array.from(headers), payload: payload.subarray(0, length) };
  }

  /** Starts a frame once its header is complete: opcode byte, mask bit and length, extended length, masking key. */
  #addToHeader(byte: number): void {
    this.#header.push(byte);
    const [, second, ...rest] = this.#header;
    if (second === undefined) return;
    const shortLength = second & ~MASKED;
    const extendedBytes = EXTENDED_BYTES[shortLength] ?? 0;
    if (rest.length < extendedBytes + (second & MASKED ? MASK_BYTES : 0)) return;
    const digits = extendedBytes === 0 ? [shortLength] : rest.slice(0, extendedBytes);
    this.#payloadBytes = digits.reduce((sum, digit) => 256 * sum + digit);
    this.#mask = rest.slice(extendedBytes);
    this.#position = 0;
    this.#header = [];
  }
}

export class WebSockets {
  /** Keyed by the sending end. The two ends of a connection are numbered 2k and 2k + 1, so `end ^ 1` is the other. */
  readonly #readers = new Map<number, FrameReader>();

  /**
   * Splits a packet into frames. Must be called for every packet, in the order of sending.
   * @returns undefined unless the packet's connection has upgraded. The upgrade's response counts as payload
   */
  read({ body, end }: SentPacket): Frames | undefined {
    if (end === undefined) return undefined;
    const reader = this.#readers.get(end);
    if (reader !== undefined) return reader.read(body);
    const [response] =
      UPGRADE.exec(new TextDecoder("latin1").decode(body.subarray(0, HEADERS_BYTES_MAX))) ?? [];
    if (response === undefined) return undefined;
    const serverReader = new FrameReader();
    const { headers, payload } = serverReader.read(body.subarray(response.length));
    this.#readers.set(end, serverReader).set(end ^ 1, new FrameReader());
    const joined = new Uint8Array(response.length + payload.length);
    joined.set(body.subarray(0, response.length));
    joined.set(payload, response.length);
    return { headers, payload: joined };
  }
}
