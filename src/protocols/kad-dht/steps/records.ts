/** DHT records. A node stores each record announced to it until the record expires. */
import { Announce, Node, now, seeded, settings, ticks } from "../model";
import { hear, onPing } from "./contacts";
import { isLibp2p } from "./messages";

/** Random stream for the records' keys. */
const KEY: u32 = 0x80000006;

/** The id at which a record is stored. */
export function keyOf(record: u32): u32 {
  return seeded.word(KEY, 0, record);
}
export function hasRecord(node: Node, record: u32): bool {
  return node.stored[record] > now;
}
/** Stores the record's expiry tick. A BitTorrent node (BEP 5) replies as to a ping; a libp2p node does not reply. */
export function onAnnounce(node: Node, m: Announce): void {
  node.stored[m.record!] = now + ticks(settings.expiryMs);
  if (isLibp2p()) hear(node, m.from, false);
  else onPing(node, m);
}
