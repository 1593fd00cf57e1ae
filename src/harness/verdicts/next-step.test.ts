import { expect, it } from "vitest";
import { nextStep, TOLERANCE, type Progress, type Step } from "./next-step.js";

const looks = [4, 8, 14, 20];

it.each<[string, number[], Partial<Progress>, quick: Step, exact: Step]>([
  ["two rounds", [0, 0.1], {}, "measure", "measure"],
  ["an unedited row", [1], { agreesWithCounts: true }, "pass-unedited", "pass-unedited"],
  ["three close rounds", [-1, 0, 1], {}, "pass-within-tolerance", "measure"],
  ["a tenth more steps", [-1, 0, 1], { workGrowth: 0.1 }, "measure", "measure"],
  ["the floor of a trial", [-1, 0, 1], { floor: 0.05 }, "measure", "measure"],
  ["5 % is not ruled out", [-3, 0, 3], {}, "measure", "measure"],
  ["a steady 3 %", [2.9, 3, 3.1], {}, "measure", "measure"],
  ["just below the floor", [1.2, 1.8, 2.4], {}, "measure", "measure"],
  ["a proof of the floor", [-0.2, 0, 0.1, 0.2], {}, "pass-within-floor", "pass-within-floor"],
  ["surely not slower", [-1, -2, -2, -3, -3, -4, -4, -5], {}, "give-up", "measure"],
  ["far too noisy", [-30, -20, -10, 0, 0, 10, 20, 30], {}, "give-up", "give-up"],
])("%s", (_, percents, rest, quick, exact) => {
  const row = { rounds: percents.map((percent) => percent / 100), floor: 0.02, ...rest };
  expect(nextStep(row, { looks, tolerance: TOLERANCE })).toBe(quick);
  expect(nextStep(row, { looks })).toBe(exact);
});
