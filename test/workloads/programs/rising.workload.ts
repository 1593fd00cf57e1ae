// A user's workload: the ids of one node must rise.
import type { Workload } from "../../../src/node.js";

export default {
  replies: { generate: { id: "array" } },
  generator: () => () => ({ type: "generate" }),
  always: {
    "ids rise": (history) => {
      for (const operations of Map.groupBy(history, ({ node }) => node).values()) {
        const done = operations.filter(({ outcome }) => outcome === "ok");
        const counts = done.map(({ reply }) => (reply!["id"] as [string, number])[1]);
        const at = counts.findIndex((count, index) => index > 0 && count <= counts[index - 1]!);
        if (at > 0) return { message: "an id falls", proof: done.slice(at - 1, at + 1) };
      }
      return undefined;
    },
  },
} satisfies Workload;
