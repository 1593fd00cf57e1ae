import { describe, expect, it } from "vitest";
import type { Condition } from "../model.js";
import { withConditions } from "./conditions.js";
import { gathered } from "./gathered.js";
import { COVERAGE_MEASURES } from "./offered.js";

const base = { ...COVERAGE_MEASURES, derive: () => ({ colours: 1 }) };

function holds(condition: Partial<Condition>, up: number, count = 0): number | undefined {
  const measures = withConditions(base, { done: { meaning: "x", ...condition } }, ["limit"]);
  const cells = [up, up, count];
  return measures.derive(cells, cells, { nodes: 100, parameters: [3] })["doneHolds"];
}

describe("a condition", () => {
  it("holds from its share of the nodes that are up on, and never without a node", () => {
    expect([holds({}, 90, 90), holds({}, 90, 89), holds({}, 0)]).toEqual([1, 0, 0]);
    // 0.07 * 100 is more than 7.
    expect([7, 6].map((count) => holds({ share: 0.07 }, 100, count))).toEqual([1, 0]);
    expect([5, 0].map((up) => holds({ when: ({ colours }) => colours === 1 }, up))).toEqual([1, 0]);
    expect(holds({ when: (_, { parameters }) => parameters["limit"] === 3 }, 5)).toBe(1);
  });

  it.each<[object, string]>([
    [{ share: 90 }, "until.done.share must be above 0 and at most 1, got 90"],
    [{ shares: 0.9 }, "until.done has no entry shares; did you mean share?"],
    [{ meaning: " " }, "until.done needs a meaning"],
    [{ when: () => true, share: 0.5 }, "until.done cannot have both share and when"],
    [{ when: ({ colour }: { colour: number }) => colour === 1 }, "did you mean colours?"],
    [{ when: () => 1 }, "until.done.when: it must return true or false, got 1"],
    [{ sameAs: "doneLost" }, "the measure doneLost already exists"],
  ])("is refused with %o", (condition, message) => {
    expect(() => holds(condition, 1)).toThrow(message);
  });
});

it("gauges over all values leave out nodes that are down", () => {
  const values = Float64Array.of(2, NaN, 7, 2, -1, NaN);
  const all = (["distinct", "commonest", "median", "variance"] as const).map((of) =>
    gathered(of, values),
  );
  expect(all).toEqual([3, 0.5, 2, 8.25]);
  expect(gathered("distinct", Float64Array.of(NaN))).toBeNaN();
  expect(gathered("variance", new Float64Array(1000).fill(0.1))).toBe(0);
});
