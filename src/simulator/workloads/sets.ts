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

function setWorkload(names: SetNames): BuiltInWorkload {
  const setLog = new SetLog(names);
  return {
    setLog,
    replies: { [names.add]: {}, read: { [names.elements]: "array" } },
    generator({ random }) {
      let next = 0;
      return () =>
        random(2) === 0 ? { type: names.add, [names.element]: next++ } : { type: "read" };
    },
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
