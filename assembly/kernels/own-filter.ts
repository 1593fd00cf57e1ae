/** Calls a user's filter and sampler, which the host provides. Twin: src/kernels/own-filter.ts. */

declare function addUnseen(rowsAt: u32, rowBytes: u32, nodesAt: u32, idsAt: u32, count: u32, resultAt: u32, round: u32): void;
declare function samplePeers(nodesAt: u32, count: u32, slots: u32, peersAt: u32, round: u32): void;

/** Writes `slots` distinct peers for each of `count` nodes, or NO_PEER where it has fewer. */
export function ownSamplePeers(nodesAt: u32, count: u32, slots: u32, peersAt: u32, round: u32): void {
  samplePeers(nodesAt, count, slots, peersAt, round);
}

/**
 * Like populationAddUnseen. The filter may write any byte but 0 for a new id, so its answers are made 0 or 1 here.
 * @returns the number of ones
 */
export function ownAddUnseen(rowsAt: u32, rowBytes: u32, nodesAt: u32, idsAt: u32, count: u32, resultAt: u32, round: u32): u32 {
  addUnseen(rowsAt, rowBytes, nodesAt, idsAt, count, resultAt, round);
  const ones = i8x16.splat(1);
  const end = resultAt + count;
  let unseen: u32 = 0;
  let at = resultAt;
  for (; at + 16 <= end; at += 16) {
    const flags = i8x16.min_u(v128.load(at), ones);
    v128.store(at, flags);
    unseen += popcnt(i8x16.bitmask(i8x16.eq(flags, ones)));
  }
  for (; at < end; at++) {
    const flag = u32(load<u8>(at) != 0);
    store<u8>(at, <u8>flag);
    unseen += flag;
  }
  return unseen;
}
