/** Gives a sampler in AssemblyScript the exports of a script, so that one loop runs and checks both. */
import { instantiate, type Exports } from "./exports.js";

/** The largest `fanout`. */
const LIST_MAX = 64;

/**
 * A second entry file for each of the user's functions, which calls it with numbers alone. `lengthof` is a constant, so
 * only the call with the right number of arguments is compiled. The list holds f64, so that a wrong peer stays wrong.
 */
export const SAMPLER_CALLERS = [
  {
    name: "create",
    signature: "create(nodes: i32, zoneOf: (node: i32) => i32): void",
    source: `let zoneSize: i32;
      export function create$(nodes: i32, zoneNodes: i32): void {
        zoneSize = zoneNodes;
        if (lengthof(create) == 0) create();
        else if (lengthof(create) == 1) create(nodes);
        else create(nodes, (node) => i32(node) / zoneSize);
      }`,
  },
  {
    name: "peers",
    signature: "peers(node: i32, count: i32, round: i32, zone: i32): i32[]",
    source: `export const list$ = memory.data(${8 * LIST_MAX}, 8);
      export function peers$(node: i32, count: i32, round: i32, zone: i32): i32 {
        const list = lengthof(peers) == 0 ? peers() : lengthof(peers) == 1 ? peers(node)
          : lengthof(peers) == 2 ? peers(node, count) : lengthof(peers) == 3 ? peers(node, count, round)
          : peers(node, count, round, zone);
        const length = list.length;
        for (let i = 0; i < min(length, ${LIST_MAX}); i++) store<f64>(list$ + 8 * i, f64(unchecked(list[i])));
        return length;
      }`,
  },
];

interface Callers {
  readonly memory: WebAssembly.Memory;
  readonly list$: WebAssembly.Global;
  readonly create$: (nodes: number, zoneNodes: number) => void;
  readonly peers$: (node: number, count: number, round: number, zone: number) => number;
  readonly clear?: (node: number) => void;
}

/** Makes a new instance, because AssemblyScript's `Math.random` takes its seed only once. */
export function asScript(file: string, code: WebAssembly.Module, zoneNodes: number): Exports {
  const { memory, list$, create$, peers$, clear } = instantiate(file, code) as unknown as Callers;
  const listsByLength: Float64Array[] = [];
  const peers = (node: number, count: number, round: number, zone: number): Float64Array => {
    const length = peers$(node, count, round, zone);
    // The caller refuses it for its length.
    if (length > count) return new Float64Array(length);
    // A memory that grows leaves its earlier views empty.
    if (listsByLength[length]?.length !== length)
      listsByLength[length] = new Float64Array(memory.buffer, list$.value as number, length);
    return listsByLength[length];
  };
  return { create: (nodes: number) => create$(nodes, zoneNodes), peers, clear };
}
