/**
 * The memory of the checked backend: an access by portable code must stay within the field that contains its base address.
 * Twins of kernels use the typed arrays themselves, so they are not checked.
 */
import * as plain from "../../src/kernels/memory.js";
import { FIELDS_START, FIELD_ALIGNMENT, type PlacedField } from "../../src/shared/memory/layout.js";

export * from "../../src/kernels/memory.js";

type Span = Pick<PlacedField, "name" | "at" | "bytes">;

/** Steps may write the members of a message that was lost, whose address is 0. */
const NULL_PAGE = { name: "the null page", at: 0, bytes: FIELDS_START };
const NO_FIELD = { name: "no field", at: 0, bytes: 0 };
let spans: readonly Span[] = [];
/** For each block of FIELD_ALIGNMENT bytes: its index in `spans`. */
let owners = new Uint16Array(0);

export function bindFields(fields: readonly Span[]): void {
  spans = [NO_FIELD, NULL_PAGE, ...fields].map(({ name, at, bytes }) => ({ name, at, bytes }));
  owners = new Uint16Array(plain.u8.length / FIELD_ALIGNMENT);
  spans.forEach(({ at, bytes }, index) =>
    owners.fill(index, at / FIELD_ALIGNMENT, (at + bytes) / FIELD_ALIGNMENT),
  );
}

/** @returns the base */
function within(base: number, offset: number, bytes: number): number {
  const span = spans[owners[(base / FIELD_ALIGNMENT) >>> 0] ?? 0]!;
  const first = base + offset - span.at;
  if (bytes === 0 || (first >= 0 && first + bytes <= span.bytes)) return base;
  throw new RangeError(`an access at byte ${first} leaves ${span.name}, which has ${span.bytes}`);
}

type Get = (base: number, index: number) => number;
type Set = (base: number, index: number, value: number) => void;

// Each is a function of its own, so that V8 can inline it.
export const getU8: Get = (base, i) => plain.getU8(within(base, i, 1), i);
export const setU8: Set = (base, i, x) => plain.setU8(within(base, i, 1), i, x);
export const getU16: Get = (base, i) => plain.getU16(within(base, i * 2, 2), i);
export const setU16: Set = (base, i, x) => plain.setU16(within(base, i * 2, 2), i, x);
export const getI16: Get = (base, i) => plain.getI16(within(base, i * 2, 2), i);
export const getU32: Get = (base, i) => plain.getU32(within(base, i * 4, 4), i);
export const setU32: Set = (base, i, x) => plain.setU32(within(base, i * 4, 4), i, x);
export const getF32: Get = (base, i) => plain.getF32(within(base, i * 4, 4), i);
export const setF32: Set = (base, i, x) => plain.setF32(within(base, i * 4, 4), i, x);
export const getF64: Get = (base, i) => plain.getF64(within(base, i * 8, 8), i);
export const setF64: Set = (base, i, x) => plain.setF64(within(base, i * 8, 8), i, x);
export const addF64: Set = (base, i, x) => plain.addF64(within(base, i * 8, 8), i, x);
export const getBit: Get = (base, i) => plain.getBit(within(base, i >>> 3, 1), i);
export const setBit = (base: number, i: number): void => plain.setBit(within(base, i >>> 3, 1), i);
export const clearBit = (base: number, i: number): void =>
  plain.clearBit(within(base, i >>> 3, 1), i);
export const loadU32 = (at: number): number => plain.loadU32(within(at, 0, 4));
export const storeU32 = (at: number, x: number): void => plain.storeU32(within(at, 0, 4), x);
export const copy: Set = (to, from, bytes) =>
  plain.copy(within(to, 0, bytes), within(from, 0, bytes), bytes);
export const clear = (base: number, bytes: number): void =>
  plain.clear(within(base, 0, bytes), bytes);
