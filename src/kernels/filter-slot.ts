/** Holds the user's filter and sampler that the steps of this thread call, on either backend. */

/**
 * Adds `ids[i]` to the filter of `nodes[i]`, for `count` pairs in their order. Writes a byte for each at `resultAt`:
 * 0 if the filter had seen the id. The filter of node n has the `rowBytes` bytes at `rowsAt + n * rowBytes`.
 */
export type AddUnseen = (
  rowsAt: number,
  rowBytes: number,
  nodesAt: number,
  idsAt: number,
  count: number,
  resultAt: number,
  round: number,
) => void;

/** Writes `slots` distinct peers at `peersAt` for each of `count` nodes, or NO_PEER where it has fewer. */
export type SamplePeers = (
  nodesAt: number,
  count: number,
  slots: number,
  peersAt: number,
  round: number,
) => void;

/** The TypeScript backend is a bundle with its own copy of this file, so the thread's filter is kept in a global. */
const SLOT: unique symbol = Symbol.for("hearsay.filter");
const SAMPLER_SLOT: unique symbol = Symbol.for("hearsay.sampler");
const thread = globalThis as {
  [SLOT]?: AddUnseen | undefined;
  [SAMPLER_SLOT]?: SamplePeers | undefined;
};

/** Sets the filter of this thread's next trial, for both backends. */
export function useFilter(addUnseen: AddUnseen | undefined): void {
  thread[SLOT] = addUnseen;
}

/** WASM passes a u32 as a signed number, so the addresses are converted. */
export const callFilter: AddUnseen = (rowsAt, rowBytes, nodesAt, idsAt, count, resultAt, round) => {
  thread[SLOT]!(rowsAt >>> 0, rowBytes, nodesAt >>> 0, idsAt >>> 0, count, resultAt >>> 0, round);
};

export function useSampler(samplePeers: SamplePeers | undefined): void {
  thread[SAMPLER_SLOT] = samplePeers;
}

export const callSampler: SamplePeers = (nodesAt, count, slots, peersAt, round) => {
  thread[SAMPLER_SLOT]!(nodesAt >>> 0, count, slots, peersAt >>> 0, round);
};
