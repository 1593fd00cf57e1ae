/** Two protocols as a user would write them. */

/** State on links: a node remembers which neighbours know the rumor. */
export const SEND_ONCE = {
  "protocol.ts": `import { defineProtocol, payloadBytes } from "hearsay/protocol";

export default defineProtocol({
  summary: "an informed node sends the rumor to one new neighbour in each round",
  parameters: { payloadBytes },
  model: { measuredAs: "rumor", link: { peerKnows: "bool" }, messages: { rumor: {} }, copies: ["rumor"] },
});
`,
  "steps.ts": `import type { Node, Rumor } from "./model.js";

export function onTurn(node: Node): void {
  if (!node.isInformed) return;
  for (const link of node.links) {
    if (link.peerKnows) continue;
    link.peerKnows = true;
    node.send.rumor(link);
    return;
  }
}

export function onRumor(node: Node, m: Rumor): void {
  m.link.peerKnows = true;
  node.inform();
}
`,
};

/** Custom measures: the approximate majority of Angluin, Aspnes and Eisenstat (2008). */
export const MAJORITY = {
  "protocol.ts": `import { defineProtocol, fanout } from "hearsay/protocol";

export default defineProtocol({
  summary: "a node that meets the other colour becomes blank, and a blank node takes the colour that it meets",
  parameters: { fanout, red: { description: "share of red nodes at the start", default: 0.55, min: 0, max: 1, integer: false } },
  model: {
    measuredAs: "own",
    enums: { Colour: ["blank", "red", "blue"] },
    node: { colour: "Colour" },
    messages: { show: { colour: "Colour" } },
    counts: { changes: "changes of colour" },
    gauges: {
      blank: { meaning: "blank nodes", unit: "share" },
      colours: { meaning: "colours in use", of: "distinct" },
    },
    until: {
      done: { meaning: "all nodes have one colour", when: ({ colours, blank }) => colours === 1 && blank === 0 },
      won: { meaning: "90 % of the nodes are red", share: 0.9, ends: false, promised: false },
    },
  },
});
`,
  "steps.ts": `import { type Node, type Show, Colour, count, settings } from "./model.js";

export function onStart(node: Node): void {
  node.colour = node.draw(0) < settings.red ? Colour.red : Colour.blue;
}

export function onTurn(node: Node): void {
  if (node.colour != Colour.blank) node.gossip.show({ colour: node.colour });
}

export function onShow(node: Node, m: Show): void {
  if (node.colour == m.colour) return;
  node.colour = node.colour == Colour.blank ? m.colour : Colour.blank;
  count.changes++;
}

export function blank(node: Node): bool {
  return node.colour == Colour.blank;
}

export function colours(node: Node): u32 {
  return node.colour as u32;
}

export function won(node: Node): bool {
  return node.colour == Colour.red;
}
`,
};
