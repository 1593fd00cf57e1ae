/**
 * Push-pull (Karp et al. 2000).
 * - In each round every node calls `fanout` peers. The call of an informed node carries the rumor.
 * - A peer answers with the rumor if it already knew it at the start of the round (on an event clock: of the tick).
 *   So a contact between two informed nodes costs two copies, which is how Karp et al. count them.
 */
import { type Call, type Node, type Rumor, settings, stayActive } from "./model.js";

export function onTurn(node: Node): void {
  if (node.isInformed) {
    stayActive();
    node.gossip.call({ hops: node.hops, hasRumor: true }, { isCopy: true });
  } else {
    node.gossip.call({ hops: 0, hasRumor: false }, { isLossless: !settings.requestLoss });
  }
}

export function onCall(node: Node, m: Call): void {
  if (node.wasInformed) m.reply.rumor({ hops: node.hops });
  if (m.hasRumor) node.inform(m.hops);
}

export function onRumor(node: Node, m: Rumor): void {
  node.inform(m.hops);
}
