/**
 * The envelope of the messages in which two Merkle trees are compared (exchange.ts):
 *
 *   MARK | settings of the tree, 1 byte | last key, varint | step, 1 byte | records | low half of the XXH64 of all before
 *
 * The last key is that of the tree's key range, or 0 if it has none.
 */
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { MessageReader, MessageWriter } from "../message.js";
import type { ItemBuffer } from "./items.js";

/** No UTF-8 text has this byte, so a program can tell these messages from its own. Another format needs another mark. */
const MARK = 0xf8;
/** Every IPv6 path carries this much without fragments, with room to spare (RFC 9000, section 14). */
const MESSAGE_BYTES_MAX = 1200;
const CHECKSUM_BYTES = 4;

/** What two trees must agree on. */
export interface TreeSettings {
  readonly leaves: number;
  readonly fanout: number;
  readonly hash: string;
  readonly keepKeys: boolean;
  readonly keyRange: number;
}

/** Packs the records of one step into as many messages as they need. */
export class Outbox {
  readonly #writers: MessageWriter[] = [];
  readonly #settings: TreeSettings;
  readonly #step: number;

  constructor(settings: TreeSettings, step: number) {
    this.#settings = settings;
    this.#step = step;
  }

  /** The message into which to write a record of at most so many bytes. */
  record(bytesMax: number): MessageWriter {
    const last = this.#writers.at(-1);
    if (last && last.length + bytesMax + CHECKSUM_BYTES <= MESSAGE_BYTES_MAX) return last;
    const { leaves, fanout, hash, keepKeys, keyRange } = this.#settings;
    const flags = +(fanout === 16) | (+(hash === "sha256") << 1) | (+keepKeys << 2);
    const writer = new MessageWriter().byte(MARK).byte(flags | (Math.log2(leaves) << 3));
    this.#writers.push(writer.varint(Math.max(0, keyRange - 1)).byte(this.#step));
    return writer;
  }

  seal(hasher: ItemBuffer): Uint8Array[] {
    return this.#writers.map((each) => each.word32(hasher.hashOf(each.finish()).low).finish());
  }
}

/** @throws InputError unless the bytes are a whole message from a tree with these settings */
export function openMessage(bytes: Uint8Array, own: TreeSettings, hasher: ItemBuffer) {
  if (!(bytes instanceof Uint8Array)) refuse(`expected a Uint8Array, got ${shown(bytes)}`);
  if (bytes.length > MESSAGE_BYTES_MAX)
    refuse(`a message has at most ${MESSAGE_BYTES_MAX} bytes, got ${bytes.length}`);
  if (bytes[0] !== MARK) refuse("it does not start with the byte 0xf8");
  const body = bytes.subarray(0, -CHECKSUM_BYTES);
  const checksum = new MessageReader(bytes.subarray(body.length));
  if (body.length === 0 || checksum.word32() !== hasher.hashOf(body).low)
    refuse("it is cut or damaged, since its checksum does not match");
  const records = new MessageReader(body.subarray(1));
  const flags = records.byte();
  const lastKey = records.varint();
  const theirs: TreeSettings = {
    leaves: 2 ** (flags >>> 3),
    fanout: flags & 1 ? 16 : 2,
    hash: flags & 2 ? "sha256" : "xxh64",
    keepKeys: (flags & 4) !== 0,
    keyRange: lastKey === 0 ? 0 : lastKey + 1,
  };
  for (const name of Object.keys(theirs) as (keyof TreeSettings)[]) {
    if (theirs[name] !== own[name])
      refuse(`its tree has ${name} ${theirs[name]}, but this one has ${own[name]}`);
  }
  return { step: records.byte(), records };
}

export function refuse(cause: string): never {
  throw new InputError(`cannot use the Merkle tree's message: ${cause}`);
}
