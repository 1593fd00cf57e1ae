/** Tests the account of a round in reports of runs: its figures add up, and it has ratios only for equal work. */
import { expect, it } from "vitest";
import { busyRunNotes } from "../../busy.js";
import { partsTable } from "../../../../tools/speedup-ranges.ts";
import {
  alone,
  kernelRecords,
  lead,
  timedRecord,
  variants,
} from "../../../../test/report/kernel-fixture.js";
import { terminalText } from "../../../../test/terminal.js";
import { answerFor } from "../../../optional/playground/browser/answer.js";
import type { RunRecord, TrialRecord } from "../../../records/run/record.js";
import { upgradeRun } from "../../../records/upgrade/run.js";
import { sum } from "../../../shared/statistics/sum.js";
import { askingForSpeed } from "../../../../test/report/fixture.js";
import type { LinesModel } from "../../chart.js";
import type { ReportContent } from "../../content.js";
import { renderPage } from "../../formats/render-page.js";
import { accountOf } from "../round/account.js";
import { wholeTimes } from "../round/parts.js";
import { runContent } from "./document.js";
import { timedRoundOf } from "./kernels.js";
import { prepareRuns } from "./runs.js";

const accountIn = (record: RunRecord) => accountOf(timedRoundOf(prepareRuns([record])[0]!)!);

function withTrials(change: (trial: TrialRecord, index: number) => TrialRecord): RunRecord {
  const changed = variants.map((variant) => ({ ...variant, trials: variant.trials.map(change) }));
  return timedRecord("sync", changed);
}

function chartIn({ sections }: ReportContent, id: string): LinesModel | undefined {
  return sections
    .flatMap(({ blocks }) =>
      blocks.flatMap((block) => (block.kind === "charts" ? block.charts : [])),
    )
    .find(({ model }) => model.id === id)?.model as LinesModel | undefined;
}

it.each([
  [true, "", true],
  [false, "--backend both", false],
  [undefined, "", false],
  [undefined, "--backend both", true],
  [undefined, "--backend=ts,wasm", true],
])("with timed: %s and the flags “%s”, shows a speed-up: %s", (timed, flags, isShown) => {
  const record = upgradeRun({
    ...timedRecord("sync", variants, ["timeTo99"]),
    command: `hearsay run sync ${flags}`,
    comparison: { ...lead.comparison, timed },
  });
  expect(/\d×|as fast as/.test(terminalText(runContent([record])))).toBe(isShown);
  // Another run's timing changes nothing.
  const round = timedRoundOf(prepareRuns([record, lead])[0]!)!;
  expect(round.parts.backends).toHaveLength(isShown ? 2 : 1);
});

it("gives the speed-up of a timed run without kernel times", () => {
  const record = withTrials(({ kernelMs: _, ...trial }) => trial);
  expect(runContent([record]).notes.join()).toContain("2.5 times as fast as TypeScript (");
});

it("keeps the warnings of all runs under a headline about speed", () => {
  const events = [{ name: "node 5 down", from: 1e6, until: null }];
  const late = { ...lead, scenario: { ...lead.scenario, events } };
  const other = { ...alone, outsideDomain: "the model differs here" };
  const { answer, notes } = runContent([late, other], { notes: ["A hint."] });
  expect(answer).toContain("as fast as TypeScript");
  for (const warning of ["node 5 down", "the model differs here", "A hint."])
    expect(notes.join()).toContain(warning);
  expect(answerFor(late, undefined).notes[0]).toContain("node 5 down");
});

it("gives each part its time, share and speed-up, also where TypeScript is faster", () => {
  const rows = accountIn(lead).map(({ part, ms, percent, speedup }) => [
    part,
    ...[...ms, percent, speedup!.ratio].map((value) => Number(value.toFixed(2))),
  ]);
  expect(rows).toEqual([
    ["sampling", 1, 6, 5, 6],
    ["dedup", 2, 8, 10, 4],
    ["merkleDiff", 4, 2, 20, 0.5],
    ["merkleUpdate", 3, 9, 15, 3],
    ["model", 10, 25, 50, 2.5],
    ["whole", 20, 50, 100, 2.5],
  ]);
});

it.each([7.3, 0])("adds up to the whole if one trial has %s times the sampling", (factor) => {
  const record = withTrials((trial, index) => {
    if (index !== 1) return trial;
    const { sampling } = trial.kernelMs!;
    const kernelMs = { ...trial.kernelMs!, sampling: factor * sampling };
    return { ...trial, kernelMs, elapsedMs: trial.elapsedMs + (factor - 1) * sampling };
  });
  const parts = accountIn(record).slice(0, 5);
  for (const [index, { trials }] of record.arms.entries()) {
    const product = trials.reduce((all, { elapsedMs, rounds }) => (all * elapsedMs) / rounds, 1);
    expect(sum(parts, ({ ms }) => ms[index]!)).toBeCloseTo(Math.cbrt(product), 9);
  }
  expect(sum(parts, ({ percent }) => percent)).toBe(100);
  expect(parts[0]!.ms[0]).toBeGreaterThan(0);
});

it("keeps the speed-ups of a busy machine, and names its clock", () => {
  const comparison = { ...lead.comparison, waitedShare: 0.75, clock: "running" as const };
  const busy = { ...lead, comparison };
  expect(accountIn(busy)).toEqual(accountIn(lead));
  const map = { ...lead, arms: [], comparison: { speedup: null, waitedShare: 0.9, timed: false } };
  expect(busyRunNotes([busy, map])).toEqual([expect.stringMatching(/running times.*75\s%/)]);
});

it("pairs trials by seed if an interrupted run lacks one", () => {
  const [wasm, ts] = variants;
  const record = { ...lead, arms: [wasm!, { ...ts!, trials: ts!.trials.slice(1) }] };
  expect(accountIn(record)[0]!.speedup!.ratio).toBeCloseTo(6 * Math.sqrt(1.012 / 1.01), 9);
});

it("writes the same figures into the docs", () => {
  // The parts' shares differ between the trials, so the kind of mean matters.
  const record = withTrials((trial, index) => {
    const parts = trial.partMsByRound!;
    const partMsByRound = { ...parts, model: parts.model.map((ms) => ms * 2 ** index) };
    const roundMs = sum(wholeTimes(partMsByRound).slice(4, 7)) / 3;
    return {
      ...trial,
      partMsByRound,
      loaded: { from: 4, until: 7, bytesPerNode: 1, roundMs },
    };
  });
  const cells = accountIn(record).map(({ ms }) => ms.map((each) => each.toFixed(1)));
  expect(partsTable([record]).rows.map((row) => [row[1], row[3]])).toEqual(cells);
});

it("shows each speed-up once in the terminal, and the times of five parts on the page", () => {
  const content = runContent(kernelRecords());
  expect(content.answer).toContain("2.5×");
  const page = renderPage(content, "");
  const race = /<ul class="race">.*?<\/ul>/s.exec(page)![0];
  expect(race.match(/(?<=<b>)[\d.]+/g)).toEqual(["6.0", "4.0", "0.50", "3.0", "2.5"]);
  const widths = race.match(/(?<=width=")[\d.]+/g)!.map(Number);
  expect(widths).toEqual([1, 6, 2, 8, 4, 2, 3, 9, 10, 25].map((ms) => (100 * ms) / 25));
  expect(content.notes[0]).toMatch(/20\sms on WASM.* 50\sms on TypeScript/);
  expect(page).toContain(" docs/speed-results.md compares");
  const terminal = terminalText(content);
  expect(terminal).toMatch(/Model and messages +10 ms +50 % +25 ms +2\.5×/);
  expect(terminal.match(/6\.0×/g)).toHaveLength(1);
  expect(terminal).toContain("1.8 times as fast as one");
});

it("names the load beside the time of a round", () => {
  const scenario = { ...lead.scenario, parameters: { updates: 48 } };
  expect(runContent([{ ...lead, scenario }]).notes[0]).toMatch(/20\sms.*10\srounds.*48\supdates/);
  expect(runContent([lead]).notes[0]).not.toContain("update");
});

it("stacks the parts by round, and finds the busiest rounds", () => {
  const content = runContent([lead]);
  const { series, areas, summary } = chartIn(content, "time-by-round")!;
  const sixth = (panel: string): number =>
    sum(series, (each) => (each.panel === panel ? each.points[5]![1] : 0));
  expect([areas, sixth("WASM").toFixed(6), sixth("TypeScript").toFixed(6)].join()).toBe(
    "stacked,80.000000,200.000000",
  );
  expect(summary).toMatch(/5 to 7 of 10\D+80\s%/);
  const coverages = lead.arms[0]!.trials.map((trial) => trial.series.coverage[6]!);
  const progress = chartIn(content, "progress-by-round")!.series.at(-1)!;
  expect(progress.points[5]).toEqual([6, sum(coverages) / 3]);
});

it("has the table but no time by round for an old record", () => {
  const old = withTrials(({ partMsByRound: _, ...trial }) => trial);
  expect(accountIn(old)).toEqual(accountIn(lead));
  expect(chartIn(runContent([old]), "time-by-round")).toBeUndefined();
});

it("takes results, spread and cost from the headline run, and only the map from the other", () => {
  const content = runContent([lead, kernelRecords().at(-1)!]);
  expect(content.picture).toContain("push-pull-cities");
  const results = content.sections.filter(({ id }) => id !== "data" && id !== "try");
  expect(results.map(({ id }) => id)).toEqual(expect.arrayContaining(["spread", "cost"]));
  expect(JSON.stringify([results, content.tables])).not.toContain("push-pull-cities");
  // Runs without a map are not there for the picture, so their results stay.
  expect(JSON.stringify(runContent(kernelRecords()).tables)).toContain("push-pull-cities");
});

const profiled = upgradeRun(
  withTrials((trial) => ({
    ...trial,
    profile: [
      { name: "small", place: "a.ts:1", share: 0.1 },
      { name: "large", place: "a.ts:2", share: 0.3 },
    ],
  })),
);

it("leads with a profile, and keeps the run's own answer and facts", () => {
  const content = runContent([profiled]);
  const { answer, facts } = runContent([lead]);
  expect(content).toMatchObject({ answer, facts });
  const page = renderPage(content, "");
  expect(/<h1.*<\/h1>/.exec(page)![0]).toMatch(/large\D+30\s%/);
  expect(page.indexOf('<figure class="flame">')).toBe(page.indexOf("<figure"));
  expect(page).toContain(answer);
  const paragraphs = terminalText(content).split("\n\n");
  expect(paragraphs[0]).toMatch(/large.*30 %\nsmall/);
  expect(paragraphs.at(-1)).toMatch(/large\D+30 %.*small 10 %/s);
});

it("lets no profile hide that the backends disagree, or that the machine was busy", () => {
  const wrong = runContent([{ ...profiled, agreement: { digestsEqual: false } }]);
  expect(wrong.lead).toBeUndefined();
  const comparison = { ...profiled.comparison, waitedShare: 0.75 };
  const page = renderPage(runContent([{ ...profiled, comparison }]), "");
  expect(/<header>.*<\/header>/s.exec(page)![0]).toContain("busy");
});

it("says beside the time of a run that is not timed that the machine was busy", () => {
  const comparison = { speedup: null, waitedShare: 0.75, timed: false };
  const withKernels = { ...timedRecord("sync", variants, ["timeTo99"]), comparison };
  expect(runContent([withKernels]).notes.join()).toContain("busy");
  // Its only wall time is in one line. A note would seem to be about the simulated times.
  const plain = runContent([{ ...kernelRecords().at(-1)!, command: "hearsay run", comparison }]);
  expect(terminalText(plain)).toMatch(/simulates a trial in .* on a busy machine/);
  expect(plain.notes.join()).not.toContain("busy");
});

it("does not compare threads with a run of different trials", () => {
  const trials = alone.arms[0]!.trials.map((trial) => ({ ...trial, digest: "0".repeat(16) }));
  const other = { ...alone, arms: [{ ...alone.arms[0]!, trials }] };
  expect(runContent([lead, other]).notes.join()).not.toContain("as fast as one");
});

it("gives no ratio when the digests differ", () => {
  const content = runContent([{ ...lead, agreement: { digestsEqual: false } }]);
  expect(terminalText(content)).not.toMatch(/\d×|times as fast/);
  expect(content.state).toBe("wrong");
});

it("keeps the model's answer where time is not the question, and has the same account", () => {
  const record = timedRecord("sync", variants, ["timeTo99"]);
  const content = runContent([askingForSpeed(record)]);
  expect(content.answer).toMatch(/^99\s% know after/);
  expect(terminalText(content)).toMatch(/Peer sampling +1 ms +5 % +6 ms +6\.0×/);
  expect(chartIn(content, "time-by-round")).toEqual(chartIn(runContent([lead]), "time-by-round"));
});
