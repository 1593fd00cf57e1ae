import { expect, it } from "vitest";
import { createContext } from "../frame/context.js";
import { SYSTEM } from "../frame/host.js";
import { optionsOf } from "./options.js";
import { BUILT_IN } from "./plan.js";
import type { Options } from "./stage-data.js";

const FLAGS = { quads: 1, floor: 2, seed: 1, out: "reports", report: false };
const SIDE = { root: ".", variant: null, commit: "c" };

function gateOptions(flags: { count?: boolean }, baseFailure?: string): Options {
  const ready = { sides: { base: SIDE, head: SIDE }, plan: BUILT_IN, start: 0, baseFailure };
  return optionsOf(
    {
      purpose: "gate",
      flags: { ...FLAGS, ...flags },
      plan: BUILT_IN,
      withSides: (_, work) => work(ready),
    },
    ready,
    createContext(SYSTEM, [], true),
  );
}

it("ignores --no-count, but not --count, if the head stands in for the base", () => {
  expect(gateOptions({ count: false }).stages.count).toBe(false);
  expect(gateOptions({ count: false }, "no build")).toEqual(gateOptions({}));
  expect(gateOptions({ count: true }, "no build").count).toBe(true);
});
