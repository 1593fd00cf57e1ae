/** The end of a long recording is a valid recording, with all faults and the right knowledge. */
import { expect, it } from "vitest";
import { lastPart, renumberMessages } from "./last-part.js";

it("keeps faults, knowledge and the messages on their way", () => {
  const ping = { kind: "ping", from: 0, to: 1 };
  const events = [
    { at: 0, node: 1, knows: { term: 1, role: "follower" } },
    { at: 1, message: 1, ...ping, arrives: 2 },
    { at: 2, node: 1, knows: { term: 2 }, after: 1 },
    { at: 3, node: 1, log: "early" },
    { at: 4, node: 2, is: "down" },
    { at: 5, message: 2, ...ping, arrives: 12, after: 1 },
    { at: 10, node: 1, log: "late" },
    { at: 12, node: 1, knows: { term: 3 }, after: 2 },
  ] as const;
  expect(renumberMessages(lastPart(events, 10))).toStrictEqual([
    { at: 4, node: 2, is: "down" },
    { at: 5, message: 1, ...ping, arrives: 12 },
    { at: 10, node: 1, knows: { term: 2, role: "follower" } },
    { at: 10, node: 1, log: "late" },
    { at: 12, node: 1, knows: { term: 3 }, after: 1 },
  ]);
});
