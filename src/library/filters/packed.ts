/**
 * The serialised filter format (little-endian): a 40-byte header, the body, and an XXH64 checksum of both.
 *
 * The fields, each preceded by its byte offset:
 *   0 "HSFT" | 4 format | 5 kind | 6 two bytes of 0 | 8 four numbers, f64 | 40 body | XXH64
 */
import { InputError } from "../../shared/errors.js";
import type { BackendName } from "../../kernels/backend/backend.js";
import { workspace } from "../../kernels/backend/workspace.js";
import { xxh64Of } from "../hash-of.js";

const MAGIC = 0x54465348; // "HSFT", little-endian
const FORMAT = 1;
const HEADER_BYTES = 40;
const CHECKSUM_BYTES = 8;
/** A kind's code is its index in this list, so only append to it. */
const KINDS = [
  "split-block",
  "blocked",
  "classic",
  "counting",
  "stable",
  "rotating",
  "cuckoo",
  "binary-fuse",
  "xor",
] as const;

export type PackedKind = (typeof KINDS)[number];

export interface PackedFilter {
  readonly kind: PackedKind;
  /** The parameters of the filter. Their meaning depends on the kind. */
  readonly numbers: readonly [number, number, number, number];
  readonly body: Uint8Array;
}

/** @param backend computes the checksum */
export function pack({ kind, numbers, body }: PackedFilter, backend: BackendName): Uint8Array {
  const bytes = new Uint8Array(HEADER_BYTES + body.length + CHECKSUM_BYTES);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, MAGIC, true);
  view.setUint8(4, FORMAT);
  view.setUint8(5, KINDS.indexOf(kind));
  numbers.forEach((value, index) => view.setFloat64(8 + 8 * index, value, true));
  bytes.set(body, HEADER_BYTES);
  const end = HEADER_BYTES + body.length;
  view.setBigUint64(end, xxh64Of(bytes.subarray(0, end), workspace(backend)), true);
  return bytes;
}

/**
 * @param kinds the kinds that the caller can load
 * @throws InputError for bytes that are truncated, altered, of another kind or of a newer format
 */
export function unpack(
  bytes: Uint8Array,
  kinds: readonly PackedKind[],
  backend: BackendName,
): PackedFilter {
  if (bytes.length < HEADER_BYTES + CHECKSUM_BYTES) {
    throw new InputError(
      `filter: the data is too short for a stored filter (${bytes.length} bytes)`,
    );
  }
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  if (view.getUint32(0, true) !== MAGIC) {
    throw new InputError("filter: these bytes are not a stored filter");
  }
  const end = bytes.length - CHECKSUM_BYTES;
  if (view.getBigUint64(end, true) !== xxh64Of(bytes.subarray(0, end), workspace(backend))) {
    throw new InputError(
      "filter: the checksum does not match, so the data is truncated or corrupt",
    );
  }
  const format = view.getUint8(4);
  if (format !== FORMAT) {
    throw new InputError(`filter: format must be ${FORMAT}, got ${format}`);
  }
  const kind = KINDS[view.getUint8(5)];
  if (kind === undefined || !kinds.includes(kind)) {
    throw new InputError(
      `filter: kind must be ${kinds.join(" or ")}, got ${kind ?? "an unknown one"}`,
    );
  }
  const number = (index: number): number => view.getFloat64(8 + 8 * index, true);
  const numbers = [number(0), number(1), number(2), number(3)] as const;
  return { kind, numbers, body: bytes.subarray(HEADER_BYTES, end) };
}

/** Throws if the body's length differs from the one that the header declares. */
export function checkBody(body: Uint8Array, expected: number): void {
  if (body.length !== expected) {
    throw new InputError(`filter: the body must have ${expected} bytes, got ${body.length}`);
  }
}
