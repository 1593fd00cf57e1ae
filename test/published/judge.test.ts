/**
 * Tests the rule that judges figures: a match counts only if half of the value would not match too.
 */
import { expect, it } from "vitest";
import { judge, shareOf, type Estimate, type Law } from "../../bench/published/source.js";

const file = (expected: number, tolerance: Readonly<Record<string, number>>) => ({
  source: {},
  cases: [
    {
      parameters: { n: 1 },
      expected: { figure: expected },
      acceptance: "hard" as const,
      tolerance: { all: tolerance },
    },
  ],
});

function verdict(
  expected: number,
  tolerance: Readonly<Record<string, number>>,
  outcome: { readonly figure?: Estimate; readonly laws?: readonly Law[] },
): string {
  const { figure, laws = [] } = outcome;
  const measures = figure === undefined ? {} : { figure };
  return judge("s", file(expected, tolerance), 0, { measures, laws }, 1).verdict;
}

it("is open while few runs would also accept half of the value, or 0", () => {
  const share = (happened: number, runs: number) => ({ figure: shareOf(happened, runs) });
  expect(verdict(0.066, { abs: 0.02 }, share(0, 20))).toBe("open");
  expect(verdict(0.066, { abs: 0.02 }, share(20, 300))).toBe("open");
  expect(verdict(0.066, { abs: 0.02 }, share(330, 5000))).toBe("pass");
  expect(verdict(0.066, { abs: 0.02 }, share(0, 5000))).toBe("fail");
});

it("allows a figure to be smaller or larger by the same factor", () => {
  const exactly = (value: number) => ({ figure: { value, standardError: 0, runs: 1 } });
  expect(verdict(0.01, { factor: 1.5 }, exactly(0.015))).toBe("pass");
  expect(verdict(0.01, { factor: 1.5 }, exactly(0.0067))).toBe("pass");
  expect(verdict(0.01, { factor: 1.5 }, exactly(0.0066))).toBe("fail");
});

it("uses half of the largest possible distance for a value that should be 0", () => {
  const estimate = { value: 0.2, standardError: 0, runs: 9 };
  const distance = (reach: number): Law => ({
    name: "distance",
    expected: 0,
    expectedError: 0,
    estimate,
    reach,
    most: 1,
  });
  expect(verdict(1, { abs: 1 }, { laws: [distance(0.56)] })).toBe("open");
  expect(verdict(1, { abs: 1 }, { laws: [distance(0.4)] })).toBe("pass");
  const drift = { name: "drift", expected: 0, estimate: { value: 0, standardError: 0, runs: 1 } };
  expect(verdict(1, { abs: 0.1 }, { laws: [drift] })).toBe("pass");
});
