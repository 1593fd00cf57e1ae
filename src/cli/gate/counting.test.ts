import { expect, it } from "vitest";
import type { CountPlan } from "../../gate/measures/count/pair.js";
import { emptyRow, pairOf, type Target } from "../../gate/measures/timing/row.js";
import { byUrgency } from "../../gate/measures/timing/urgency.js";
import type { Context } from "../frame/context.js";
import { withCounts } from "./work-counts.js";

it("times a benchmark first whose work grew, even if the budget ended before its second count", async () => {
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
  const { grown } = byUrgency(counted.map((target) => ({ target, row: emptyRow(target) })));
  expect(grown.map(({ row }) => [row.id, row.work])).toEqual([["grown", undefined]]);
});
