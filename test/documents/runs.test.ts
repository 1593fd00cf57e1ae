/** Reports and terminal texts of generated runs: no text is broken, and none changes unnoticed. See outputs.ts. */
import { expect, it, vi } from "vitest";
import { renderSummary } from "../../src/cli/run/summary.js";
import { runContent } from "../../src/report/documents/run/document.js";
import { answerChart } from "../../src/report/documents/run/answer-chart.js";
import { answerOf } from "../../src/report/documents/run/answer.js";
import { prepareRuns } from "../../src/report/documents/run/runs.js";
import { recordSchema } from "../../src/records/run/record.js";
import { addContent, addFormats, PIPE } from "./content.js";
import { times } from "./dice.js";
import { drawnRuns } from "./drawn-runs.js";
import { Outputs } from "./outputs.js";

// Built files would change the digests with each build.
vi.mock("../../src/report/document.js", () => ({
  clientScript: (name: string) => name,
  inlineScript: (text: string) => text,
  renderDocument: ({ body, ...parts }: { body: string }) => `${JSON.stringify(parts)}\n${body}`,
}));
vi.mock("../../src/report/documents/run/try-section.js", () => ({
  trySection: (_: unknown, gone: string[]) => [
    { id: "try", name: "", title: gone.join(), blocks: [] },
  ],
}));

it("generates valid records", () => {
  for (const record of times(20, (seed) => drawnRuns(seed)).flat()) recordSchema.parse(record);
});

it("answers in words", () => {
  const answers = times(30, (seed) => answerOf(prepareRuns(drawnRuns(seed))));
  const lines = answers.map(({ sentence, notes }) => [sentence, ...notes].join("\n  "));
  expect(lines.join("\n")).toMatchSnapshot();
});

it("whole reports", () => {
  const outputs = new Outputs();
  for (let seed = -1; seed < 140; seed++) {
    const records = seed < 0 ? [] : drawnRuns(seed);
    const content = runContent(records);
    addContent(outputs, content);
    if (seed % 10 === 9 || seed < 0) addFormats(outputs, content);
    outputs.add("terminal", renderSummary(records, PIPE));
  }
  expect.soft(outputs.flaws()).toEqual([]);
  expect(outputs.digests()).toMatchSnapshot();
});

it("answers and first charts of more pages", () => {
  const outputs = new Outputs();
  for (let seed = 1000; seed < 1550; seed++) {
    const runs = prepareRuns(drawnRuns(seed));
    const { sentence, notes, judged } = answerOf(runs);
    outputs.add("answer", [sentence, ...notes, judged?.label ?? ""].join("\n"));
    outputs.add("first chart", answerChart(runs)?.model);
  }
  expect.soft(outputs.flaws()).toEqual([]);
  expect(outputs.digests()).toMatchSnapshot();
});

it.each(["nodes", "loss", "fanout"] as const)("series of runs along %s", (varies) => {
  const outputs = new Outputs();
  for (let seed = 2000; seed < 2024; seed++) {
    const clock = seed % 3 === 0 ? "event" : "round";
    const fixed = { family: "rumor", against: "none", hasGoals: false, varies, clock } as const;
    const asked = varies === "fanout" ? { answer: ["residue"] } : { levels: [1, 2, 2.25, 30] };
    const sizes = { group: 4 + (seed % 2), count: seed % 4 < 2 ? 5 : 10, gaps: seed % 5 ? 0 : 0.2 };
    const content = runContent(drawnRuns(seed, { ...fixed, ...asked, ...sizes }));
    const sections = content.sections.filter(({ id }) => /growth|trade|backends/.test(id));
    addContent(outputs, { ...content, sections });
  }
  expect.soft(outputs.flaws()).toEqual([]);
  expect(outputs.digests()).toMatchSnapshot();
});

it("answers for runs that are compared with the first, and for runs with faults", () => {
  const outputs = new Outputs();
  const answers = [
    ["coverage", "residue"],
    ["timeTo99", "residue", "bytesPerNode"],
    ["bytesPerNode", "residue"],
  ];
  for (let seed = 3000; seed < 3240; seed++) {
    const against = seed % 2 === 0 ? "first" : "none";
    const varies = seed % 4 === 0 ? "loss" : "fanout";
    const fixed = { family: "rumor", clock: "round", hasGoals: seed % 8 === 1, group: 8 } as const;
    const asked = { answer: answers[seed % 3], count: 2 + (seed % 5) };
    const runs = prepareRuns(drawnRuns(seed, { ...fixed, ...asked, against, varies }));
    const { sentence, notes } = answerOf(runs);
    outputs.add("answer", [sentence, ...notes].join("\n"));
    outputs.add("first chart", answerChart(runs)?.model);
  }
  expect.soft(outputs.flaws()).toEqual([]);
  expect(outputs.digests()).toMatchSnapshot();
});

it("counts the runs that meet their goals when no measure answers the question", () => {
  const fixed = { hasGoals: true, varies: "fanout", clock: "round" } as const;
  const records = drawnRuns(1, { ...fixed, answer: ["unknown"], count: 3 });
  expect(answerOf(prepareRuns(records)).sentence).toMatch(/^(All|\d of) 3 runs meet the goals\.$/);
});
