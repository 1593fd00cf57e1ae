/**
 * Hinted handoff. When one of a key's replicas (a "home") does not answer, a substitute node stores the write as a hint
 * and periodically tries to deliver it. A hint is dropped once it is delivered, expires, or is evicted by a newer hint.
 * `node.held` is the set of indexes in use in `node.hints`. A hint names its key by the range's `slot` at the home and
 * the `key` in that range. Its vector `clock` stands for the written value.
 */
import { Cap, Hint, Node, PutHint, count, countOverflow, now, settings, sizes } from "../model";
import { siblingBytes, takeWrite } from "./ranges";
import { mergeClocks } from "./vector-clock";

export function onPutHint(node: Node, m: PutHint): void {
  keepHint(node, m);
  m.reply.putDone({ candidate: m.candidate, sequence: m.sequence, isSubstitute: true });
}

/** Stores a write as a hint, or merges it into an existing hint for the same home and key. */
function keepHint(node: Node, m: PutHint): void {
  const found = findHint(node, m.home, m.slot, m.key);
  const index = found != null ? found : allocateIndex(node);
  const hint = node.hints[index];
  hint.clock = found != null ? mergeClocks(hint.clock, m.clock) : m.clock;
  hint.home = m.home;
  hint.slot = m.slot;
  hint.key = m.key;
  hint.storedAt = now;
  node.held.add(index);
  // The measures count hints only at nodes with this flag.
  node.notable = true;
  if (found == null) count.hintsStored++;
}

function findHint(node: Node, home: Node, slot: u32, key: u32): u32 | null {
  for (const index of node.held) if (isHintFor(node, index, home, slot, key)) return index;
  return null;
}
function isHintFor(node: Node, index: u32, home: Node, slot: u32, key: u32): bool {
  const hint = node.hints[index];
  return hint.home == home && hint.slot == slot && hint.key == key;
}

/** A free index, or else that of the oldest hint, which is then counted as lost. */
function allocateIndex(node: Node): u32 {
  let oldest: u32 = 0;
  for (let index: u32 = 0; index < settings.hints; index++) {
    if (!node.held.has(index)) return index;
    if (node.hints[index].storedAt < node.hints[oldest].storedAt) oldest = index;
  }
  count.hintsLost++;
  countOverflow(Cap.hints);
  return oldest;
}

/** The clock of the hint that a substitute keeps for a home's key, or the empty clock 0 if it has none. */
export function hintedClock(node: Node, home: Node, slot: u32, key: u32): u32 {
  const index = findHint(node, home, slot, key);
  return index == null ? 0 : node.hints[index].clock;
}

/**
 * Drops the expired hints, and sends the others to their homes. A hint with several concurrent versions ("siblings")
 * makes a larger message.
 */
export function deliverHints(node: Node): void {
  for (const index of node.held) {
    const hint = node.hints[index];
    if (now - hint.storedAt > sizes.hintTicks) {
      node.held.delete(index);
      count.hintsLost++;
    } else
      node.send.hint(
        hint.home,
        { index, slot: hint.slot, key: hint.key, clock: hint.clock },
        { bytes: siblingBytes(hint.clock) },
      );
  }
}

/** The home merges the write into its replica, and confirms it. */
export function onHint(node: Node, m: Hint): void {
  takeWrite(node.clocks[m.slot], m.key, m.clock);
  m.reply.hintArrived({ index: m.index, slot: m.slot, key: m.key, clock: m.clock });
}

/**
 * Drops a delivered hint. It does nothing if, since the hint was sent, it has been dropped, its index has gone to
 * another hint, or another write has been merged into it.
 */
export function onHintArrived(node: Node, m: Hint): void {
  if (!node.held.has(m.index) || !isHintFor(node, m.index, m.from, m.slot, m.key) || node.hints[m.index].clock != m.clock) return;
  node.held.delete(m.index);
  count.hintsDelivered++;
}
