/**
 * Tests the search of bisect, with random culprits, commits that cannot be measured, and Ctrl-C.
 */
import { fc, test } from "@fast-check/vitest";
import { describe, expect, it } from "vitest";
import { bisect, type Finding, type Step } from "./search.js";

function names(count: number): string[] {
  return Array.from({ length: count }, (_, index) => `c${index}`);
}

/** A measurement of a repository in which commits from `culprit` on are slow. */
function measurer(culprit: number, unknown: ReadonlySet<number> = new Set()) {
  const asked: [against: string, commit: string][] = [];
  const measure = (against: string, commit: string): Promise<Step> => {
    asked.push([against, commit]);
    const at = Number(commit.slice(1));
    const lost: Finding = at % 2 === 0 ? "unknown" : "skipped";
    const finding: Finding = unknown.has(at) ? lost : at >= culprit ? "slow" : "good";
    return Promise.resolve({ commit, against, finding, told: finding, delta: null, file: null });
  };
  return { asked, measure };
}

describe("bisect", () => {
  test.prop([fc.integer({ min: 1, max: 300 }), fc.nat()])(
    "finds the culprit in about log2 of the commits, each compared with the last good one",
    async (count, place) => {
      const culprit = place % count;
      const { asked, measure } = measurer(culprit);
      const found = await bisect("good", names(count), measure);
      expect(found).toMatchObject({ status: "found", suspects: [`c${culprit}`] });
      expect(found.lastGood).toBe(culprit === 0 ? "good" : `c${culprit - 1}`);
      expect(asked.length).toBeLessThanOrEqual(Math.ceil(Math.log2(count)) + 1);
      for (const [against] of asked.slice(1)) {
        expect(against === "good" || Number(against.slice(1)) < culprit).toBe(true);
      }
    },
  );

  test.prop([
    fc.integer({ min: 2, max: 60 }),
    fc.nat(),
    fc.uniqueArray(fc.nat({ max: 58 }), { maxLength: 30 }),
  ])(
    "leaves a range that contains the culprit when commits are undecided",
    async (count, place, bad) => {
      const culprit = place % count;
      const unknown = new Set(bad.filter((at) => at < count - 1));
      const { measure } = measurer(culprit, unknown);
      const found = await bisect("good", names(count), measure);
      expect(found.suspects).toContain(`c${culprit}`);
      expect(found.status).toBe(found.suspects.length === 1 ? "found" : "open");
      // All but the last suspect were tried without a verdict.
      for (const name of found.suspects.slice(0, -1)) {
        expect(unknown.has(Number(name.slice(1)))).toBe(true);
      }
    },
  );

  it("measures the last commit first, and stops if it is not slower or is undecided", async () => {
    expect(await bisect("good", names(9), measurer(99).measure)).toMatchObject({
      status: "not-slower",
      steps: [{ commit: "c8", against: "good" }],
    });
    const lost = await bisect("good", names(9), measurer(3, new Set([8])).measure);
    expect(lost).toMatchObject({ status: "open", steps: [{ commit: "c8" }] });
    expect(lost.suspects).toHaveLength(9);
  });

  it("keeps its results when it is interrupted", async () => {
    const { measure } = measurer(3);
    let count = 0;
    const found = await bisect("good", names(16), (against, commit) =>
      ++count === 3 ? Promise.resolve("interrupted") : measure(against, commit),
    );
    expect(found.status).toBe("interrupted");
    expect(found.steps).toHaveLength(2);
    expect(found.suspects).toContain("c3");
  });
});
