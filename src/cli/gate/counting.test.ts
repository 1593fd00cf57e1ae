import { expect, it } from "vitest";
import type { CountPlan } from "../../harness/measures/count/pair.js";
import { pairOf, type Target } from "../../harness/measures/timing/row.js";
import type { Context } from "../frame/context.js";
import { withCounts } from "./work-counts.js";

it("keeps the growth of a first count, if the budget ended before its second count", async () => {
  const targets = ["other", "grown"].map(
    (id) => ({ id, floor: 0.02, ...pairOf({ root: null, bench: id }, "a", "a") }) as Target,
  );
  const countTargets = (plan: CountPlan) => {
    plan.onFirstCounts?.("grown", Math.log(10));
    return Promise.resolve(new Map());
  };
  const context = {
    sampler: () => Promise.resolve({ countTargets }),
    watch: (work: (watched: object) => unknown) => work({ signal: new AbortController().signal }),
  } as unknown as Context;
  const counted = await withCounts(targets, { isCountOnly: false, budgetMs: null }, context);
  expect(counted.map(({ firstGrowth }) => firstGrowth)).toEqual([undefined, Math.log(10)]);
});
