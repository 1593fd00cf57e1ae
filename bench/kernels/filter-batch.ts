/**
 * The shared setup of filter benches: keys, their hashes, a filter and room for answers in the
 * memory of a backend. The C versions make the same inputs (bench/native/bench.h).
 */
import type { LibraryKernels } from "../../src/kernels/functions.js";
import { workspace, type Workspace } from "../../src/kernels/backend/workspace.js";
import {
  digestOf,
  digestOfBytes,
  inputWords,
  type KernelVariant,
  type KernelBench,
  type Prepared,
} from "./bench.js";

const BYTES_PER_KEY = 2;
/** Filters of 8 KB, 200 KB, 2 MB and 8 MB, plus nine bytes per key: sized for L1, L2, L3 and main memory. */
const SIZES = [4_000, 100_000, 1_000_000, 4_000_000];

export interface Batch {
  readonly space: Workspace;
  readonly kernels: LibraryKernels;
  readonly owner: object;
  readonly size: number;
  readonly blocks: number;
  readonly filterAt: number;
  readonly filterBytes: number;
  readonly keysAt: number;
  readonly nodesAt: number;
  readonly hashesAt: number;
  readonly resultsAt: number;
}

/** @param nodes the number of filters, each of `blocks` blocks */
function batch(backend: "wasm" | "ts", size: number, blocks: number, nodes: number): Batch {
  const space = workspace(backend);
  const owner = {};
  const filterBytes = nodes * blocks * 32;
  const filterAt = space.allocate(owner, filterBytes);
  const keysAt = space.allocate(owner, size * 4);
  const nodesAt = space.allocate(owner, size * 4);
  const hashesAt = space.allocate(owner, size * 8);
  const resultsAt = space.allocate(owner, size);
  const places = { filterAt, filterBytes, keysAt, nodesAt, hashesAt, resultsAt };
  return { space, kernels: space.kernels, owner, size, blocks, ...places };
}

/** Empties the filter, and writes inputs that repeat after `distinct` of them. */
function reset(own: Batch, rule: Rule, distinct = own.size): void {
  const { space, size, keysAt, nodesAt, hashesAt } = own;
  const keys = inputWords(distinct, 1);
  const nodes = inputWords(distinct, 2);
  for (let index = 0; index < size; index++) {
    space.u32[keysAt / 4 + index] = keys[index % distinct]!;
    space.u32[nodesAt / 4 + index] = nodes[index % distinct]! % size;
  }
  space.kernels.hashKeys32(keysAt, size, hashesAt);
  space.u8.fill(0, own.filterAt, own.filterAt + own.filterBytes);
  rule.setUp?.(own);
}

/** Digests the filter, the answers and the returned counts: for distinct keys, for duplicates, and for full counters. */
function stateDigest(own: Batch, rule: Rule): string {
  const seen: unknown[] = [];
  const note = (returned: unknown): void => {
    seen.push(returned, digestOf(own.space, ...filter(own)), digestOf(own.space, ...results(own)));
  };
  for (const distinct of [own.size, Math.ceil(own.size / 3), 5]) {
    reset(own, rule, distinct);
    // An odd count reaches the ends of unrolled loops.
    note(rule.run({ ...own, size: own.size - 1 }));
    note(rule.nextGeneration?.(own));
  }
  reset(own, rule);
  note(rule.run(own));
  return digestOfBytes(Buffer.from(JSON.stringify(seen)));
}

export interface Rule {
  readonly id: string;
  readonly title: string;
  readonly operation: string;
  readonly sizes?: readonly number[];
  /** true: one filter per key. Otherwise all keys share one filter. */
  readonly isPopulation?: boolean;
  setUp?(batch: Batch): void;
  run(batch: Batch): unknown;
  /** An untimed call after `run`, which finds its keys in the older of two generations. */
  nextGeneration?(batch: Batch): unknown;
  /** The memory range that the digest covers. */
  result(batch: Batch): readonly [at: number, bytes: number];
  operations?(batch: Batch): number;
  /** The filter's size per key. Default: 2. */
  readonly bytesPerKey?: number;
}

export const results = ({ resultsAt, size }: Batch): readonly [number, number] => [resultsAt, size];
export const filter = ({ filterAt, filterBytes }: Batch): readonly [number, number] => [
  filterAt,
  filterBytes,
];
export const emptied = ({ kernels, filterAt, filterBytes }: Batch): void =>
  kernels.filterClear(filterAt, filterBytes);

/** Compares both backends with the C version in bench/native/SOURCE. The id is FAMILY/RULE. */
export function computeBench(family: string, source: string, rule: Rule): KernelBench {
  const sizes = rule.sizes ?? SIZES;
  return {
    id: `${family}/${rule.id}`,
    title: rule.title,
    scope: "compute",
    operation: rule.operation,
    sizes,
    headlineSize: sizes[1]!,
    native: { source, kernel: rule.id },
    prepare: (size) => Promise.resolve(prepareCompute(rule, size)),
  };
}

function prepareCompute(rule: Rule, size: number): Prepared {
  const isPopulation = rule.isPopulation === true;
  const blocks = isPopulation ? 2 : Math.ceil((size * (rule.bytesPerKey ?? BYTES_PER_KEY)) / 32);
  let operations = size;
  let workingSetBytes = 0;
  const variants = (["wasm", "ts"] as const).map((name): KernelVariant => {
    const own = batch(name, size, blocks, isPopulation ? size : 1);
    reset(own, rule);
    operations = rule.operations?.(own) ?? size;
    workingSetBytes = own.filterBytes + size * 9;
    return {
      name,
      run: () => rule.run(own),
      digest: () => digestOf(own.space, ...rule.result(own)),
      state: () => stateDigest(own, rule),
      dispose: () => own.space.release(own.owner),
    };
  });
  return { arms: variants, operations, workingSetBytes };
}
