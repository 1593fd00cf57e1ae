/** Each model's answer stays right under faults. A run tests a sample for each relation, and HEARSAY_FULL=1 tests all. */
import { describe, expect, it } from "vitest";
import { sample } from "../sample.js";
import { EXCEPTIONS } from "./exceptions.js";
import { FAULT_RELATIONS, type FaultRelation } from "./faults.js";
import { VARIANTS } from "./workloads.js";

const names = Object.keys(FAULT_RELATIONS) as (keyof typeof FAULT_RELATIONS)[];

describe.each(names)("%s", (name) => {
  const { appliesTo, violations }: FaultRelation = FAULT_RELATIONS[name];
  const variants = VARIANTS.filter(({ protocol }) => appliesTo?.(protocol) ?? true);
  // Samples of one size are equal, so each relation begins at another variant.
  const first = 3 * names.indexOf(name);
  const turned = [...variants.slice(first), ...variants.slice(0, first)];
  const chosen = sample(turned, name === "a shifted fault" ? 1 : 2);

  it.each(chosen.map((variant) => [variant.label, variant] as const))(
    "%s",
    async (label, variant) => {
      const found = await violations(variant);
      const excepted = EXCEPTIONS[name].flatMap(([pattern, measures]) =>
        pattern.test(label) ? measures : [],
      );
      expect(Object.keys(found).sort(), JSON.stringify(found)).toEqual(excepted.sort());
    },
  );

  it("has no exception for a variant that does not exist", () => {
    const unused = EXCEPTIONS[name].filter(
      ([pattern]) => !variants.some(({ label }) => pattern.test(label)),
    );
    expect(unused).toEqual([]);
  });
});
