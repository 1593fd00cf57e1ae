/** `echo`: a node returns what it is sent. */
import type { BuiltInWorkload } from "./built-in.js";
import { canonical } from "./json.js";

export const echo: BuiltInWorkload = {
  mustSucceed: true,
  replies: { echo: { echo: "any" } },
  generator:
    ({ random }) =>
    () => ({ type: "echo", echo: `Please echo ${random(128)}` }),
  // Without a final request, a program that stops after its first reply would pass.
  final: { type: "echo", echo: "Please echo once more" },
  always: {
    "the reply is the request": (history) => {
      const wrong = history.find(
        ({ outcome, request, reply }) =>
          outcome === "ok" && canonical(reply!["echo"]) !== canonical(request["echo"]),
      );
      return wrong && { message: `node ${wrong.node} echoes a different value`, proof: [wrong] };
    },
  },
};
