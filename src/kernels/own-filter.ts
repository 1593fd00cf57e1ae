/** Calls a user's filter and sampler. TypeScript version of assembly/kernels/own-filter.ts. */
import { callFilter, callSampler } from "./filter-slot.js";
import { getU8, setU8 } from "./memory.js";

export function ownSamplePeers(
  nodesAt: number,
  count: number,
  slots: number,
  peersAt: number,
  round: number,
): void {
  callSampler(nodesAt, count, slots, peersAt, round);
}

export function ownAddUnseen(
  rowsAt: number,
  rowBytes: number,
  nodesAt: number,
  idsAt: number,
  count: number,
  resultAt: number,
  round: number,
): number {
  callFilter(rowsAt, rowBytes, nodesAt, idsAt, count, resultAt, round);
  let unseen = 0;
  for (let at = resultAt; at < resultAt + count; at++) {
    const flag = +(getU8(at, 0) !== 0);
    setU8(at, 0, flag);
    unseen += flag;
  }
  return unseen;
}
