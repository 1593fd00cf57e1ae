/**
 * A node's proxy applies the changes that the node has heard of, under a rate limit: a bucket holds two tokens, and
 * gains one every `proxySync`. With a token the proxy updates at once, and otherwise as soon as it has one.
 */
import { Node, now, settings } from "../model";
import { areEqual, countUpdate } from "./measure";
import { ticksOf } from "./truth";

export function updateProxy(node: Node): void {
  if (now < node.updateAt || areEqual(node.heard, node.followed)) return;
  const tokenTicks = ticksOf(settings.proxySync);
  // The bucket has a token from one `tokenTicks` before it is full.
  if (node.fullAt > now + tokenTicks) {
    node.updateAt = node.fullAt - tokenTicks;
    node.inTicks.token(node.updateAt - now);
    return;
  }
  node.fullAt = Math.max(node.fullAt, now) + tokenTicks;
  countUpdate(node);
  node.followed.copy(node.heard);
}
export function onToken(node: Node): void {
  updateProxy(node);
}
