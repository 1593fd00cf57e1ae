/**
 * Describes a packet of a program or TypeScript node for the microscope, the page that draws each message as an arrow:
 * a short name for the arrow (`kind`), the packet's port, its size and its first bytes.
 */
import { CONTENT_BYTES_MAX, type SeenMessage } from "../records/record.js";
import { jsonIn } from "../../../shared/json.js";
import type { SentPacket } from "../../own-code/programs/runner.js";
import type { Frames } from "./websocket.js";

export type Content = Pick<
  SeenMessage,
  "kind" | "port" | "connection" | "bytes" | "json" | "text" | "hex"
>;

/** The name of a packet whose content suggests none. */
export const UNNAMED = "message";
const NAME_CHARS_MAX = 32;
/** The name is looked for in this many bytes. */
const SEARCHED_BYTES = 2 ** 16;
/** The longest binary prefix, such as a length, that may precede text. */
const PREFIX_BYTES_MAX = 8;
/** At least this much text must follow such a prefix, because a few binary bytes may be printable by chance. */
const TEXT_BYTES_MIN = 8;
/** Any control character but a tab or a line break. */
const CONTROL_CHARACTER = /[^\P{Cc}\t\r\n]/u;
/** JSON fields that commonly name a message, in order of preference. */
const NAME_FIELDS = ["type", "kind", "method", "op", "cmd", "command", "action", "event", "t"];
const NAME_FIELD = new RegExp(`"(?:${NAME_FIELDS.join("|")})"\\s*:\\s*"([^"\\\\]+)"`);

/**
 * Describes a packet. Leading binary bytes are shown as `hex`, and the text after them as `json` or `text`.
 * A 2-byte length followed by {"type":"vote"} gives `{ kind: "vote", bytes: 17, hex: "000f", json: { type: "vote" } }`.
 * @param frames the packet's WebSocket frames, if any. Their headers are shown first, and then their payloads
 */
export function contentOf({ body, port, signal, end }: SentPacket, frames?: Frames): Content {
  const facts = {
    ...(port !== undefined && { port }),
    // `end` is the sender's end of a TCP connection. Ends 0 and 1 form connection 1, ends 2 and 3 connection 2, etc.
    ...(end !== undefined && { connection: (end >>> 1) + 1 }),
    bytes: body.length,
  };
  // `signal` is the role of a TCP packet in its connection, such as "open".
  if (body.length === 0)
    return { kind: signal === undefined ? UNNAMED : `TCP ${signal}`, ...facts };
  const payload = frames?.payload ?? body;
  const textOffset = textStart(payload);
  // Shown in hex: the frame headers and the bytes before the text, or the first bytes if there is no text.
  const bytesShownInHex = [
    ...(frames?.headers ?? []),
    ...payload.subarray(0, textOffset ?? CONTENT_BYTES_MAX.hex),
  ];
  const hex = hexOf(bytesShownInHex.slice(0, CONTENT_BYTES_MAX.hex));
  if (textOffset === undefined) return { kind: UNNAMED, ...facts, hex };
  const textBytes = payload.subarray(textOffset);
  const name = nameOf(decodeText(textBytes, SEARCHED_BYTES, /* fatal */ false)!);
  const text = decodeText(textBytes, CONTENT_BYTES_MAX.text, /* fatal */ false)!;
  const json = textBytes.length <= CONTENT_BYTES_MAX.text ? parseJson(text) : undefined;
  // Show JSON only if it round-trips, because parsing rounds large numbers and drops duplicate keys.
  const roundTrips = json !== undefined && JSON.stringify(json) === text.trim();
  return {
    kind: name.length > NAME_CHARS_MAX ? `${name.slice(0, NAME_CHARS_MAX - 1)}…` : name,
    ...facts,
    ...(hex !== "" && { hex }),
    ...(roundTrips ? { json } : { text }),
  };
}

const hexOf = (bytes: readonly number[]): string =>
  Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");

/** The offset at which text begins, after any binary prefix; undefined for bytes that are not text. */
function textStart(body: Uint8Array): number | undefined {
  const textFrom = (start: number): string | undefined => {
    const text = decodeText(body.subarray(start), CONTENT_BYTES_MAX.text, /* fatal */ true);
    return text === undefined || CONTROL_CHARACTER.test(text) ? undefined : text;
  };
  // Try each possible length of the prefix, shortest first.
  const latestStart = Math.max(0, Math.min(PREFIX_BYTES_MAX, body.length - TEXT_BYTES_MIN));
  const starts = Array.from({ length: latestStart + 1 }, (_, start) => start);
  const earliestStart = starts.find((start) => textFrom(start) !== undefined);
  if (earliestStart === undefined || earliestStart === 0) return earliestStart;
  // The last byte of a prefix may happen to be printable. Skip that byte too if only then the text is valid JSON.
  const isJson = (start: number): boolean => parseJson(textFrom(start) ?? "") !== undefined;
  if (!isJson(earliestStart) && isJson(earliestStart + 1)) return earliestStart + 1;
  return earliestStart;
}

/**
 * Decodes up to `bytesMax` bytes, dropping an incomplete final character.
 * @returns undefined for bytes that are not UTF-8, if `fatal`
 */
function decodeText(bytes: Uint8Array, bytesMax: number, fatal: boolean): string | undefined {
  try {
    const decoder = new TextDecoder("utf-8", { fatal, ignoreBOM: true });
    return decoder.decode(bytes.slice(0, bytesMax), { stream: bytes.length > bytesMax });
  } catch {
    return undefined;
  }
}

/** @returns undefined unless the text is a JSON object or array */
function parseJson(text: string): Content["json"] {
  return /^\s*[[{]/.test(text) ? (jsonIn(text) as Content["json"]) : undefined;
}

/** "vote" for {"type":"vote"}, "POST /append" and "HTTP 200" for HTTP, else a first word such as "PING". */
function nameOf(text: string): string {
  const [line = ""] = text.split(/\r?\n/, 1);
  const [, request] = /^([A-Z]+ [^\s?]+)\S* HTTP\/\d/.exec(line) ?? [];
  const [, status] = /^HTTP\/[\d.]+ (\d{3})/.exec(line) ?? [];
  if (request !== undefined || status !== undefined) return request ?? `HTTP ${status}`;
  const json = parseJson(text) ?? parseJson(line);
  if (json !== undefined) return nameIn(json) ?? UNNAMED;
  // JSON that is truncated or embedded in other text does not parse, but may still show a name field.
  const fieldValue = NAME_FIELD.exec(text)?.[1];
  if (fieldValue !== undefined) return fieldValue;
  const firstWord = /^[a-z][\w-]+(?=[\s:,;|]|$)/i.exec(line)?.[0];
  return firstWord ?? UNNAMED;
}

/**
 * The name in parsed JSON: "vote" for ["vote", 3] or {"type":"vote"}, and "op 2" for {"op":2}. It also looks in `body`,
 * where Maelstrom and others put the message.
 */
function nameIn(json: unknown): string | undefined {
  if (typeof json !== "object" || json === null) return undefined;
  if (Array.isArray(json))
    return typeof json[0] === "string" && /^[a-z][\w-]+$/i.test(json[0]) ? json[0] : undefined;
  const fields = json as Readonly<Record<string, unknown>>;
  for (const field of NAME_FIELDS) {
    const value = fields[field];
    if (typeof value === "string" && value !== "") return value;
    if (typeof value === "number") return `${field} ${value}`;
  }
  return nameIn(fields["body"]);
}
