/**
 * Tests the rule that judges figures: a match counts only if half of the value would not match too.
 */
import { expect, it } from "vitest";
import {
  exactly,
  judge,
  quantileOf,
  shareOf,
  type Estimate,
  type Formula,
} from "../../bench/published/source.js";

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
  outcome: { readonly figure?: Estimate; readonly formulas?: readonly Formula[] },
): string {
  const { figure, formulas = [] } = outcome;
  const measures = figure === undefined ? {} : { figure };
  return judge("s", file(expected, tolerance), 0, { measures, formulas }, 1).verdict;
}

it("is open while few runs would also accept half of the value, or 0", () => {
  const share = (happened: number, runs: number) => ({ figure: shareOf(happened, runs) });
  expect(verdict(0.066, { abs: 0.02 }, share(0, 20))).toBe("open");
  expect(verdict(0.066, { abs: 0.02 }, share(20, 300))).toBe("open");
  expect(verdict(0.066, { abs: 0.02 }, share(330, 5000))).toBe("pass");
  expect(verdict(0.066, { abs: 0.02 }, share(0, 5000))).toBe("fail");
});

it("allows a figure to be smaller or larger by the same factor", () => {
  const only = (value: number) => ({ figure: exactly(value) });
  expect(verdict(0.01, { factor: 1.5 }, only(0.015))).toBe("pass");
  expect(verdict(0.01, { factor: 1.5 }, only(0.0067))).toBe("pass");
  expect(verdict(0.01, { factor: 1.5 }, only(0.0066))).toBe("fail");
});

it("uses half of the largest possible distance for a value that should be 0", () => {
  const estimate = { value: 0.2, standardError: 0, runs: 9 };
  const distance = (reach: number): Formula => ({
    name: "distance",
    expected: 0,
    expectedError: 0,
    estimate,
    reach,
    most: 1,
  });
  expect(verdict(1, { abs: 1 }, { formulas: [distance(0.56)] })).toBe("open");
  expect(verdict(1, { abs: 1 }, { formulas: [distance(0.4)] })).toBe("pass");
  const drift = { name: "drift", expected: 0, estimate: { value: 0, standardError: 0, runs: 1 } };
  expect(verdict(1, { abs: 0.1 }, { formulas: [drift] })).toBe("pass");
});

it("only shows a match with a figure to which something was fitted, and still counts a miss", () => {
  const [plain] = file(10, { abs: 1 }).cases;
  const published = { ...plain!, acceptance: "soft" as const, cause: "Why." };
  const cases = [{ ...published, fitted: { figure: "the uplink" } }];
  const judged = (value: number) =>
    judge("s", { source: {}, cases }, 0, { measures: { figure: exactly(value) } }, 1);
  const fit = "A match of figure proves nothing, because this was fitted to it: the uplink.";
  expect(judged(10)).toMatchObject({ verdict: "shown", remarks: [fit] });
  expect(judged(12)).toMatchObject({ verdict: "off", remarks: [fit, "Why."] });
});

it("gives a median the standard error of its sample", () => {
  // Of 100 uniform values from 0 to 100 it is 100 / (2 * sqrt(100)).
  const values = Array.from({ length: 100 }, (_, index) => index + 0.5);
  expect(quantileOf(values, 0.5).standardError).toBeCloseTo(5, 0);
  // So few values cannot show the one in a thousand.
  expect(quantileOf(values, 0.999).standardError).toBe(Math.max(...values) - Math.min(...values));
});
