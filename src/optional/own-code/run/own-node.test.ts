import { expect, it } from "vitest";
import { withMeasureNames } from "./own-node.js";

it("names the measure of each condition, and never takes a name twice", () => {
  const names = {
    "all nodes agree": "allNodesAgree",
    "All nodes agree!": "allNodesAgree2",
    "all nodes agree, lasting": "allNodesAgreeLasting2",
    "TCP links are up": "tcpLinksAreUp",
    "déjà vu": "dejaVu",
    converged: "converged",
    "99 % know": "condition99Know",
    全部一致: "condition",
    coverage: "coverage2",
    "died nodes": "diedNodes2",
    "false alarms": "falseAlarms2",
    "to string": "toString2",
  };
  expect(withMeasureNames(Object.keys(names)).map(({ name }) => name)).toEqual(
    Object.values(names),
  );
});
