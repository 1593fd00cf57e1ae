/** Fields of a protocol's memory in one line each: name, type, number of elements, meaning. */
import type { FieldSpec } from "../../shared/memory/layout.js";

/** The parameters of `field` and `stateField`, as in `field("age", "u32", nodes, "ticks since the last message")`. */
type FieldArguments = readonly [
  name: string,
  type: FieldSpec["type"],
  count: number,
  meaning: string,
  options?: Partial<FieldSpec>,
];

/** A field excluded from the digest, because it is derived from others or only used within a tick. */
export function field(...[name, type, count, meaning, options]: FieldArguments): FieldSpec {
  return { name, type, count, meaning, ...options };
}

/** State of the nodes, which enters the digest. */
export function stateField(...args: FieldArguments): FieldSpec {
  return { ...field(...args), digest: true };
}

/** A placeholder for a field that the protocol's `model` declares. */
interface ModelField extends FieldSpec {
  readonly changes: Partial<FieldSpec>;
}

/**
 * Places a model's field at this position in the field list.
 * @param changes overrides what the model declares; with `count: 0` the field gets no memory
 */
export function modelField(name: string, changes: Partial<FieldSpec> = {}): ModelField {
  // The type, count and meaning are dummies, until the model's declaration replaces them.
  return { ...field(name, "u8", 0, name), changes };
}

/** Kernels whose time a model can record, in the order of assembly/runtime/models/kernel-times.ts. */
export const TIMED_KERNELS = ["sampling", "dedup", "merkleDiff", "merkleUpdate"] as const;
export type KernelTimes = Readonly<Record<(typeof TIMED_KERNELS)[number], number>>;

/** A model with this field gets `kernelMs` in each trial. Each shard has 8 values, which fill one cache line. */
export function kernelTimesField(shards: number): FieldSpec {
  return field("kernelMs", "f64", 8 * shards, "time that each shard spends in each kernel", {
    shared: "by shard",
    scratch: true,
  });
}
