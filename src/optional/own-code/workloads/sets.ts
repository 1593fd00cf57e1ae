/**
 * The `broadcast` and `g-set` workloads: clients add distinct integers to a set, and read it. The two differ only in
 * their message names, and in that `broadcast` also sends a `topology` request.
 */
import type { BuiltInWorkload } from "./built-in.js";
import { SetLog, type SetNames } from "./set-log.js";

export const broadcast = (): BuiltInWorkload => ({
  ...setWorkload({ add: "broadcast", element: "message", elements: "messages" }),
  hasTopology: true,
});
export const gSet = (): BuiltInWorkload =>
  setWorkload({ add: "add", element: "element", elements: "value" });

/**
 * @param names the words in the messages. `add` is the type of the request that adds a value, `element` is its field
 *   for that value, and `elements` is the field of a read's reply that lists the set.
 */
function setWorkload(names: SetNames): BuiltInWorkload {
  const setLog = new SetLog(names);
  return {
    setLog,
    // The fields that the reply to each type of request must have.
    replies: { [names.add]: {}, read: { [names.elements]: "array" } },
    generator({ random }) {
      let next = 0;
      return () =>
        random(2) === 0 ? { type: names.add, [names.element]: next++ } : { type: "read" };
    },
    // The request that each node gets at the end of the trial.
    final: { type: "read" },
    always: { "only written values are read": () => setLog.unwritten() },
    eventually: { "no value is lost": () => setLog.lost() },
    times: {
      spread: { meaning: "until a value is everywhere", samples: () => setLog.spreadTimes() },
      stable: {
        meaning: "until the last client read that misses a value",
        samples: () => setLog.stableLatencies(),
      },
    },
  };
}
