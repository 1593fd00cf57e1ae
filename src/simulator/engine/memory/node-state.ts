/**
 * Lets a protocol's own functions read the state of a node: `knows`, which describes it, and `roles`. The state is in
 * fields, which are named arrays in a trial's memory. A protocol may also have a `model`, which lays out named members,
 * such as lists and records, in those fields.
 */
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

type StatePlan = Pick<TrialPlan, "fields" | "nodes" | "protocolId" | "protocolFields" | "sizes">;

/**
 * Creates the three functions by which a protocol reads one node's state:
 *
 *     member("peers", 2, "age")   one number, here `node.peers[2].age`; NULL if the node has no such state
 *     row("peers", 2)             all numbers of a list or record, or the node's part of a field
 *     value("table", 5)           an entry of a field that all nodes share
 *
 * A wrong call throws an InputError such as: my-protocol: member("peers") refers to several numbers; use row().
 * The inner errors have only the text after the call, and `read` adds the beginning.
 * @param valuesByName gives all values of the field with that name
 */
export function readersOf(
  model: Model | undefined,
  plan: StatePlan,
  node: number,
  valuesByName: (name: string) => ArrayLike<number>,
): Pick<NodeState, "member" | "row" | "value"> {
  // This reader returns undefined for a name that the model does not have.
  const readFromModel =
    model && readMembers(model, plan.sizes, node, (name) => valuesByName(name) as Uint32Array);
  const readFromField = (name: string, path: MemberPath): ArrayLike<number> => {
    checkField(name, path, plan.protocolFields, model);
    return partOfNode(plan.fields[name]!, valuesByName(name), node, plan.nodes);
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
      throw new InputError(`${plan.protocolId}: ${call} ${(error as Error).message}`);
    }
  };
  return {
    member: (name, ...path) => read("member", name, path)[0] ?? NULL,
    row: (name, ...path) => read("row", name, path),
    value: (name, index) => valuesByName(name)[index] ?? 0,
  };
}

/** @throws Error, for `read` to complete, unless the name is one of the protocol's fields and the path is empty */
function checkField(
  name: string,
  path: MemberPath,
  protocolFields: readonly string[],
  model: Model | undefined,
): void {
  if (!protocolFields.includes(name)) {
    // Suggests a similar name, in case of a typo.
    const hint = meantName(name, [...(model ? memberNames(model) : []), ...protocolFields]);
    throw new Error(`is not part of a node's state${hint}`);
  }
  if (path.length > 0) throw new Error("names a field, which has no members");
}

/** One node's values in a field, which has an equal number for each node. A bit becomes the number 0 or 1. */
function partOfNode(
  { type, count }: PlacedField,
  values: ArrayLike<number>,
  node: number,
  nodes: number,
): ArrayLike<number> {
  const length = count / nodes;
  if (type !== "bits") return (values as Uint32Array).subarray(node * length, (node + 1) * length);
  return Array.from({ length }, (_, index) => bitAt(values, node * length + index));
}

/** Returns all values of a field. For a field of bits, it returns u32 words with 32 bits each. */
export function valuesOf(
  { type, at, count }: PlacedField,
  buffer: ArrayBufferLike,
): ArrayLike<number> {
  if (type === "bits") return new Uint32Array(buffer, at, Math.ceil(count / 32));
  return new TYPED_ARRAYS[type](buffer as ArrayBuffer, at, count);
}

/** Applies `valuesOf` to each of the protocol's fields, and returns a function that looks up the result by name. */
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
