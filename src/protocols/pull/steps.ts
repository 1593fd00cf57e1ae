/**
 * Pull (Demers et al. 1987).
 * - In each round every node calls `fanout` peers.
 * - A peer answers with the rumor if it already knew it at the start of the round (on an event clock: of the tick).
 */
import { type Call, type Node, type Rumor, settings } from "./model.js";

export function onTurn(node: Node): void {
  node.gossip.call({ isLossless: !settings.requestLoss });
}

export function onCall(node: Node, m: Call): void {
  if (node.wasInformed) m.reply.rumor({ hops: node.hops });
}

export function onRumor(node: Node, m: Rumor): void {
  node.inform(m.hops);
}
