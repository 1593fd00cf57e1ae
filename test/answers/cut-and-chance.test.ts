/** Headlines claim no more than few or short trials show. */
import { expect, it } from "vitest";
import { areApart } from "../../src/report/documents/run/answer/certainty.js";
import { prepareRuns } from "../../src/report/documents/run/runs.js";
import { bestOf } from "../../src/report/documents/run/answer/choice.js";
import { overviewContent } from "../../src/report/documents/overview.js";
import { factText } from "../../src/report/facts.js";
import { summarize } from "../../src/simulator/metrics/summary.js";
import { recordOf, runOf, sweptOf } from "./inline.js";

it.each([
  [2, 11, false],
  [3, 11, false],
  [4, 11, true],
  [2, 13, true],
  [2, 10.5, true],
])("%i trials of 10 rounds each, against as many of %d: apart is %s", async (count, other, is) => {
  const [run] = prepareRuns([await recordOf({ protocol: "push", nodes: 4 })]);
  const withAll = (value: number) => ({
    ...run!,
    variant: { summary: { timeTo99: summarize(Array<number>(count).fill(value)) } },
  });
  expect(areApart(withAll(10), withAll(other), "timeTo99")).toBe(is);
});

it("no run is called best when the limit cut all of them off", async () => {
  const short = { nodes: 64, trials: 40, stop: { maxRounds: 9 } };
  const records = ["push", "pull"].map((protocol) => recordOf({ protocol, ...short }));
  const { sentence } = bestOf(prepareRuns(await Promise.all(records)), ["timeTo99"]);
  expect(sentence).toBe("the trials are too short to tell which run is best");
});

const cut = { protocol: "push", nodes: 1000, trials: 8, stop: { maxRounds: 15 } };

it("a time of at least 15 rounds is longer than one of 9, by an unknown factor", async () => {
  const slow = cut;
  const fast = { ...cut, parameters: { fanout: 2 } };
  const first = async (...runs: (typeof cut)[]) => factText((await runOf(...runs)).facts![0]!);
  expect(await first(slow, fast)).toMatch(/^at least 15.rounds .* → 9.rounds.±.0\.3 +✓ better$/);
  expect(await first(fast, slow)).toMatch(/^9.rounds → at least 15.rounds.* ✕ worse$/);
});

it("the notes of a sweep do not repeat its headline with the settings in another order", async () => {
  const { answer, notes } = await sweptOf({
    ...cut,
    parameters: { fanout: [1, 2] },
    network: { lossRatio: [0, 0.05] },
  });
  const texts = [answer, ...notes].filter((each) => each.includes("too short"));
  expect(texts.map((each) => /\d+(?=.% loss)/.exec(each)?.[0])).toEqual(["0", "5"]);
});

it("an overview begins with its most serious report", async () => {
  const fine = await runOf({ protocol: "push", nodes: 50 });
  const missed = await runOf({
    protocol: "push",
    nodes: 50,
    goals: ["timeTo99 <= 0.5"],
    trials: 5,
  });
  const { answer, facts, notes } = overviewContent([fine, missed]);
  expect([answer, facts, notes]).toEqual([missed.answer, missed.facts, [fine.answer]]);
});
