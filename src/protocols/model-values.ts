/** The state of a model with `measuredAs` as `roles` and `knows` read it: by the names and types of its members. */
import { layoutOf } from "./model-layout.js";
import { valueOf, type NumberType, type Slot, type Type } from "./model-types.js";
import type { Model, SizeSettings } from "./model.js";
import type { NodeState, Protocol, RoleState } from "./protocol.js";

type State = Pick<NodeState, "row" | "nodes" | "parameters">;
type Readers = Pick<Protocol, "roles" | "knows">;
/** A member of a node, and its place in the node's part of a field. */
type Place = Pick<Slot, "type" | "base" | "bit"> & { readonly field: string };

/** What `row` returns for null. */
const NULL = -1;

function placesOf(model: Model): Map<string, Place> {
  const columns = layoutOf(model).columns.filter(
    ({ owner, flags }) => owner === "Node" && !flags.includes("scratch"),
  );
  return new Map(
    columns.flatMap(({ field, type, isRow }): [string, Place][] =>
      isRow && type.sort === "record"
        ? type.slots.map((slot) => [slot.name, { ...slot, field }])
        : [[field, { field, type, base: 0, bit: 0 }]],
    ),
  );
}

function numberAt({ name, bits, isNullable }: NumberType, view: DataView, bit: number): number {
  const at = bit >>> 3;
  if (name === "f64") return bits === 64 ? view.getFloat64(at, true) : view.getFloat32(at, true);
  if (name === "i32") return view.getInt32(at, true);
  let word = 0;
  for (let byte = (bit + bits - 1) >>> 3; byte >= at; byte--)
    word = 256 * word + view.getUint8(byte);
  return ((word >>> (bit & 7)) % 2 ** bits) + (isNullable ? NULL : 0);
}

/** All numbers of a value, in their order. A set gives its words. */
function numbersOf(type: Type, view: DataView, bit: number, settings: SizeSettings): number[] {
  if (type.sort === "number") return [numberAt(type, view, bit)];
  const at = (inner: Type, byte: number, more = 0): number[] =>
    numbersOf(inner, view, bit + 8 * byte + more, settings);
  if (type.sort === "record") {
    return type.slots.flatMap((slot) => at(slot.type, valueOf(slot.base, settings), slot.bit));
  }
  const step = type.sort === "set" ? 4 : valueOf(type.entry.bytes, settings);
  const bytes = Array.from({ length: valueOf(type.bytes, settings) / step }, (_, i) => i * step);
  return bytes.flatMap((byte) =>
    type.sort === "set" ? view.getUint32((bit >>> 3) + byte, true) : at(type.entry, byte),
  );
}

function read({ field, type, base, bit }: Place, state: State): ArrayLike<number> {
  const stored = state.row(field);
  if (!ArrayBuffer.isView(stored)) return stored;
  const view = new DataView(stored.buffer, stored.byteOffset, stored.byteLength);
  const settings = state as State & SizeSettings;
  return numbersOf(type, view, 8 * valueOf(base, settings) + bit, settings);
}

/** The declaration's `roles` and `knows`, with a `row` that knows the members of the model. */
export function typedReaders(model: Model, { roles, knows }: Readers): Readers {
  let places: Map<string, Place> | undefined;
  const typed = <Given extends State>(state: Given): Given => ({
    ...state,
    row(name: string) {
      const place = (places ??= placesOf(model)).get(name);
      return place === undefined ? state.row(name) : read(place, state);
    },
  });
  const each = Object.entries(roles ?? {}).map(
    ([name, has]) => [name, (state: RoleState) => has(typed(state))] as const,
  );
  return {
    ...(roles && { roles: Object.fromEntries(each) }),
    ...(knows && { knows: (state: NodeState) => knows(typed(state)) }),
  };
}

/** The default of `knows`: each member that is one number, as the steps see it. */
export function modelKnows(model: Model): NonNullable<Protocol["knows"]> {
  const { enums } = layoutOf(model);
  const places = [...placesOf(model)].filter(
    ([name, { type }]) => type.sort === "number" && !name.startsWith("_"),
  );
  const shown = ({ name, isNullable }: NumberType, value: number): string | number | boolean => {
    if (isNullable && value === NULL) return "none";
    if (!Number.isFinite(value)) return String(value);
    return name === "bool" ? value !== 0 : (enums[name]?.[value] ?? value);
  };
  return (state) => ({
    ...(model.measuredAs === "rumor" && { informed: state.row("informed")[0] === 1 }),
    ...Object.fromEntries(
      places.map(([name, place]) => [
        name,
        shown(place.type as NumberType, read(place, state)[0]!),
      ]),
    ),
  });
}
