/** Gives a protocol's `knows` and `roles` functions access to node state in a trial's memory. */
import type { Model } from "../../../protocols/model.js";
import { NULL, memberNames, readMembers } from "../../../protocols/model-values.js";
import type { MemberPath, NodeState, Protocol } from "../../../protocols/protocol.js";
import { meantName } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";
import type { PlacedField } from "../../../shared/memory/layout.js";
import type { TrialPlan } from "../plan/plan.js";

const TYPED_ARRAYS = {
  u8: Uint8Array,
  u16: Uint16Array,
  i16: Int16Array,
  u32: Uint32Array,
  f64: Float64Array,
} as const;

/**
 * Creates the functions `member`, `row` and `value`, which read one node's state by name.
 * @param values all values of a field, as `valuesOf` returns them
 */
export function readersOf(
  model: Model | undefined,
  {
    fields,
    nodes,
    protocolId,
    protocolFields,
    sizes,
  }: Pick<TrialPlan, "fields" | "nodes" | "protocolId" | "protocolFields" | "sizes">,
  node: number,
  values: (name: string) => ArrayLike<number>,
): Pick<NodeState, "member" | "row" | "value"> {
  const readFromModel =
    model && readMembers(model, sizes, node, (name) => values(name) as Uint32Array);
  const readFromField = (name: string, path: MemberPath): ArrayLike<number> => {
    if (!protocolFields.includes(name)) {
      const hint = meantName(name, [...(model ? memberNames(model) : []), ...protocolFields]);
      throw new Error(`is not part of a node's state${hint}`);
    }
    if (path.length > 0) throw new Error("names a field, which has no members");
    const { type, count } = fields[name]!;
    const length = count / nodes; // The number of values per node.
    const valuesOfAllNodes = values(name);
    if (type !== "bits")
      return (valuesOfAllNodes as Uint32Array).subarray(node * length, (node + 1) * length);
    return Array.from({ length }, (_, index) => bitAt(valuesOfAllNodes, node * length + index));
  };
  const read = (reader: "row" | "member", name: string, path: MemberPath): ArrayLike<number> => {
    try {
      const numbers = readFromModel?.(name, path) ?? readFromField(name, path);
      if (reader === "member" && numbers.length > 1)
        throw new Error("refers to several numbers; use row()");
      return numbers;
    } catch (error) {
      const argumentsText = JSON.stringify([name, ...path]).slice(1, -1); // Without the array's brackets.
      const call = `${reader}(${argumentsText})`;
      throw new InputError(`${protocolId}: ${call} ${(error as Error).message}`);
    }
  };
  return {
    member: (name, ...path) => read("member", name, path)[0] ?? NULL,
    row: (name, ...path) => read("row", name, path),
    value: (name, index) => values(name)[index] ?? 0,
  };
}

/** Returns all values of a field. For a bit field it returns the words. */
export function valuesOf(
  { type, at, count }: PlacedField,
  buffer: ArrayBufferLike,
): ArrayLike<number> {
  if (type === "bits") return new Uint32Array(buffer, at, Math.ceil(count / 32));
  return new TYPED_ARRAYS[type](buffer as ArrayBuffer, at, count);
}

/** Returns a function that gives the values of one of the protocol's fields. */
export function fieldValues(
  { fields, protocolFields }: TrialPlan,
  { buffer }: WebAssembly.Memory,
): (name: string) => ArrayLike<number> {
  const values = new Map(protocolFields.map((name) => [name, valuesOf(fields[name]!, buffer)]));
  return (name) => values.get(name)!;
}

/** The parameters of a plan, by their names. */
export function namedParameters(
  { parameters }: Pick<Protocol, "parameters">,
  plan: TrialPlan,
): Record<string, number> {
  return Object.fromEntries(
    Object.keys(parameters).map((name, at) => [name, plan.parameters[at]!]),
  );
}

export function bitAt(words: ArrayLike<number>, bit: number): number {
  return (words[bit >>> 5]! >>> (bit & 31)) & 1;
}
