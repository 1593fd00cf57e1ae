/** The markers of a paper's figure. */
import { expect, it } from "vitest";
import { MARKERS } from "../chart.js";
import { renderFigure } from "./figure.js";

it("draws a doubtful point hollow with every marker", () => {
  const series = MARKERS.map((label, value) => ({
    label,
    points: [{ at: value, value, low: value, high: value, doubt: "partial" as const }],
  }));
  const svg = renderFigure({ title: "", along: { label: "x" }, value: { label: "y" }, series });
  expect(svg.match(/fill="#fff" stroke=/g)).toHaveLength(MARKERS.length);
});
