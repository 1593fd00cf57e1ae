/** `lin-kv`: reads, writes and compare-and-sets of a store whose history must be linearizable. Keys are independent. */
import { canonical } from "./json.js";
import { ABSENT, checkRegister, type Access } from "./linearizable.js";
import { ERROR } from "./replies.js";
import type { Operation, Violation, Workload } from "./workload.js";

/** A small value range lets compare-and-set succeed often. Jepsen's linearizable-register uses the same range. */
const VALUES = 5;
/** Clients switch keys regularly, because checking a key is exponential in its operations with unknown outcomes. */
const OPERATIONS_PER_KEY = 100;
/** The checker searches for a valid order of the operations. This many search steps, for all keys, take about 3 s. */
const STEPS_MAX = 2e6;
/** Extra budget per operation, so that length alone does not leave a history undecided. */
const STEPS_PER_OPERATION = 4;

export const linKv: Workload = {
  replies: { read: { value: "any" }, write: {}, cas: {} },
  clientsPerNode: 2,
  generator({ clients, random }) {
    let count = 0;
    return (client) => {
      const key = Math.floor(count++ / OPERATIONS_PER_KEY);
      // Half of the clients only read, so reads go on while writes wait for their timeout.
      const isReader = clients === 1 ? random(2) === 0 : client < Math.floor(clients / 2);
      if (isReader) return { type: "read", key };
      return random(3) === 0
        ? { type: "write", key, value: random(VALUES) }
        : { type: "cas", key, from: random(VALUES), to: random(VALUES) };
    };
  },
  always: { "each key is linearizable": (history) => checkKeys(history) },
};

/** Returns the first violation of any key, or else an undecided result if the search ran out of `steps` on some key. */
export function checkKeys(
  history: readonly Operation[],
  steps = STEPS_MAX + STEPS_PER_OPERATION * history.length,
): Violation | undefined {
  const budget = { steps };
  let undecided: Violation | undefined;
  for (const [key, operations] of Map.groupBy(history, ({ request }) => request["key"])) {
    // Lend each key half of the remaining budget, so that a hard key cannot starve the others. Unused steps go back.
    const keyBudget = { steps: Math.ceil(budget.steps / 2) };
    budget.steps -= keyBudget.steps;
    const found = checkRegister(operations.flatMap(accessOf), keyBudget);
    budget.steps += Math.max(0, keyBudget.steps);
    const name = `key ${canonical(key)}`;
    if (found.verdict === "violated") {
      const proof = found.proof.map(({ operation }) => operation);
      const hasRefusal = proof.some(({ outcome }) => outcome === "failed");
      const note = hasRefusal ? "; unlike Maelstrom, hearsay checks error codes 20 and 22" : "";
      const message = `no ordering of the operations on ${name} explains the last one listed${note}`;
      return { message, proof };
    }
    if (found.verdict === "linearizable") continue;
    const message = `the linearizability check of ${name} reached its step limit; lower the rate or the number of clients`;
    undecided ??= { message, proof: [], isUndecided: true };
  }
  return undecided;
}

/**
 * Converts an operation to an access of its key, or to none if it says nothing about the key's value. An access `needs`
 * the key to hold a value, `excludes` a value that the key cannot have held, or `sets` a new one.
 */
function accessOf(operation: Operation): (Access & { operation: Operation })[] {
  const { request, reply, outcome, start } = operation;
  // An operation with an unknown outcome may still take effect at any later time.
  const span = { operation, start, end: outcome === "unknown" ? Infinity : operation.end };
  if (outcome === "failed") {
    // Errors 20 (key does not exist) and 22 (precondition failed) reveal something about the value. Maelstrom ignores
    // them, so it does not notice a node that refuses a request because of an outdated value.
    const code = reply?.["code"];
    if (code === ERROR.keyDoesNotExist && request.type !== "write")
      return [{ ...span, needs: ABSENT }];
    const isRefused = code === ERROR.preconditionFailed && request.type === "cas";
    return isRefused ? [{ ...span, excludes: canonical(request["from"]) }] : [];
  }
  if (request.type === "read")
    return outcome === "ok" ? [{ ...span, needs: canonical(reply!["value"]) }] : [];
  return request.type === "write"
    ? [{ ...span, sets: canonical(request["value"]) }]
    : [{ ...span, needs: canonical(request["from"]), sets: canonical(request["to"]) }];
}
