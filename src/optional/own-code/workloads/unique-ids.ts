/** `unique-ids`: nodes generate ids, which may be any JSON values. */
import { canonical } from "./json.js";
import type { Operation, Workload } from "./workload.js";

export const uniqueIds: Workload = {
  replies: { generate: { id: "any" } },
  generator: () => () => ({ type: "generate" }),
  // Clock-based ids collide only for simultaneous requests, so each node gets two final requests at the same time.
  clientsPerNode: 2,
  final: { type: "generate" },
  // Nodes that share a counter contend for it, so most of these requests may be refused or time out.
  finalMayFail: true,
  always: {
    "no id comes twice": (history) => {
      const firsts = new Map<string, Operation>();
      for (const op of history) {
        if (op.outcome !== "ok") continue;
        const id = canonical(op.reply!["id"]);
        const first = firsts.get(id);
        if (first !== undefined)
          return { message: `the id ${id} was generated twice`, proof: [first, op] };
        firsts.set(id, op);
      }
      return undefined;
    },
  },
};
