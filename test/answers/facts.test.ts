/** Rules for the headline and the facts of every answer, and the same facts in every format. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { ELECTION_MEASURES } from "../../src/protocols/shared/offered.js";
import { recordSchema } from "../../src/records/run/record.js";
import { answerOf } from "../../src/report/documents/run/answer/answer.js";
import { prepareRuns } from "../../src/report/documents/run/runs.js";
import { factText, factTiles, type Fact } from "../../src/report/facts.js";
import { renderMarkdown } from "../../src/report/formats/markdown.js";
import { renderPage } from "../../src/report/formats/render-page.js";
import { measureIn } from "../../src/simulator/metrics/stored.js";
import { hearsayHere } from "../cli/in-process.js";
import { randomRuns } from "../documents/random-runs.js";
import { terminalText } from "../terminal.js";
import { plain, runOf, sweptOf, type Settings } from "./inline.js";

const push: Settings = { protocol: "push", nodes: 500, trials: 4 };
const redis: Settings = { protocol: "redis-cluster", nodes: 6 };

it("gives a short headline and at most four facts, for any runs", () => {
  for (let seed = 0; seed < 300; seed++) {
    const { sentence, facts } = answerOf(prepareRuns(randomRuns(seed)));
    expect.soft(sentence, `seed ${seed}`).not.toMatch(/;|instead of|--|, but .*, but /);
    expect.soft(facts.length, `seed ${seed}`).toBeLessThanOrEqual(4);
    for (const { verdict, trials, before } of facts) {
      // A mean that lacks some trials proves no gain.
      if (trials !== undefined && before !== undefined)
        expect.soft(["better", "same"], `seed ${seed}`).not.toContain(verdict);
      if (before?.trials !== undefined)
        expect.soft(["worse", "same"], `seed ${seed}`).not.toContain(verdict);
    }
  }
});

describe("a headline", () => {
  it.each<[string, () => ReturnType<typeof runOf>, RegExp]>([
    [
      "names the nodes that are not reached, whatever measure was asked for",
      () =>
        runOf({ ...push, answer: ["bytesPerNode"], parameters: { fanout: 2, activeRounds: 1 } }),
      /^\d+ % of the nodes are not reached\.$/,
    ],
    [
      "does not let a goal hide them",
      () =>
        runOf({
          ...push,
          goals: ["bytesPerNode <= 1MB"],
          parameters: { fanout: 2, activeRounds: 1 },
        }),
      /^The goal .* is met, but \d+ % of the nodes are not reached\.$/,
    ],
    [
      "does not let a goal hide the round limit",
      () => runOf({ ...push, goals: ["bytesPerNode <= 1MB"], stop: { maxRounds: 3 } }),
      /^The trials are too short to decide the goal “bytesPerNode <= 1MB”\.$/,
    ],
    [
      "does not let a sweep hide a fault that never began",
      () => sweptOf({ ...push, crash: ["5@90r"], parameters: { fanout: [1, 8] } }),
      /^The trials end before a fault begins\.$/,
    ],
    [
      "names no setting when the limit is too short for all",
      () =>
        sweptOf({
          ...push,
          parameters: { fanout: [1, 2] },
          stop: { maxRounds: [1, 2, 3] },
        }),
      /^The round limit is too short to measure the time until 99 % know\.$/,
    ],
    [
      "says when a change was seen in one trial only",
      () => sweptOf({ ...push, trials: 1, parameters: { fanout: [1, 8] } }),
      /^In one trial, going from fanout 1 to 8 saves/,
    ],
    [
      "writes sizes in full",
      () => sweptOf({ ...push, nodes: [100, 9600] }),
      /^Going from 100 to 9,600 nodes multiplies the time until 99 % know by/,
    ],
  ])("%s", async (_, content, expected) => {
    expect(plain((await content()).answer)).toMatch(expected);
  });
});

describe("a goal in trials that the round limit ends", () => {
  const stateOf = async (settings: Settings) => (await runOf(settings)).goals[0]!.state;

  it.each<[string, Settings, number]>([
    ["messagesPerNode <= 3", push, 5],
    ["max(falsePfails) <= 0", { ...redis, pause: ["0@2s..40s"] }, 6],
    ["shardsWithoutMaster <= 0", { ...redis, crash: ["0..1@10s"] }, 5],
  ])("is not met if whole trials miss it: %s, case %#", async (goal, given, maxRounds) => {
    const settings = { ...given, goals: [goal] };
    expect(await stateOf(settings)).toBe("missed");
    expect(await stateOf({ ...settings, stop: { maxRounds } })).toBe("undecided");
  });

  it.each(["timeTo50 <= 13 rounds", "coverage >= 50%", "messagesPerNode >= 1"])(
    "is met if no later round can change that: %s",
    async (goal) =>
      expect(await stateOf({ ...push, trials: 8, goals: [goal], stop: { maxRounds: 13 } })).toBe(
        "met",
      ),
  );
});

it.each([
  ["5@2s", /all nodes know of a crash/, false],
  ["0..1@2s", /no replica becomes a master/, true],
])("tells a crashed replica of Redis from a failed failover: %s", async (who, text, isFailed) => {
  const { answer, facts } = await runOf({ ...redis, crash: [who] });
  expect(answer).toMatch(text);
  expect(facts!.some(({ value }) => value === null)).toBe(isFailed);
});

it("has a tile of its own kind for a value that was not reached", async () => {
  const content = await runOf({ ...push, stop: { maxRounds: 5 } });
  expect(content.facts![0]).toMatchObject({
    measure: "timeTo99",
    value: null,
    cutShortAt: "5 rounds",
  });
  expect(renderPage(content, "")).toMatch(
    /<li class="fact unreached">.*?not reached.*?within 5 rounds/,
  );
  expect(terminalText(content)).toMatch(/Time until 99 % know +not reached within 5 rounds\n/);
  expect(plain(renderMarkdown(content))).toContain(
    "- Time until 99 % know: not reached within 5 rounds",
  );
  expect(content.notes).toContain(
    "The round limit ended trials after 5 rounds: try --max-rounds 1000.",
  );
});

it("claims no rate of 0 from a short trial", async () => {
  const swim = { protocol: "swim-basic", nodes: 8, stop: { maxRounds: 30 } };
  const { answer, facts } = await runOf(swim);
  expect(answer).not.toMatch(/false alarm/);
  // Two trials of 30 s, and the rule of three.
  expect(facts!.map(factText)).toContain("none seen (up to 180 possible)");
});

it("prints a goal first, and shows it once on the page", async () => {
  const content = await runOf({ ...push, goals: ["messagesPerNode <= 1"] });
  expect(terminalText(content)).toMatch(/^✕ messagesPerNode <= 1: missed/);
  expect(content.facts![0]).toMatchObject({ measure: "messagesPerNode", verdict: "missed" });
  expect(renderPage(content, "")).not.toContain('<ul class="goals">');
});

it.each<[Partial<Fact>, string]>([
  [
    { before: { value: 12_400 }, ci95: [7100, 8700], verdict: "better" },
    "12.4 s → 7.9 s ± 0.8  ✓ 36 % less",
  ],
  [{ before: { value: 8000 }, verdict: "undecided" }, "8 s → 7.9 s  ? may be chance"],
  [{ before: { value: null, cutShortAt: "1 min" } }, "not reached within 1 min → 7.9 s"],
  [
    { value: null, cutShortAt: "9 s", before: { value: null, cutShortAt: "9 s" } },
    "not reached within 9 s in both",
  ],
  [{ trials: [3, 5], cutShortAt: "9 s" }, "7.9 s, in 3 of 5 trials, cut short at 9 s"],
  [
    { isLeast: true, trials: [17, 20], cutShortAt: "9 s" },
    "at least 7.9 s, not reached within 9 s in 3 of 20 trials",
  ],
  [{ unit: "ratio", value: 2.9, ci95: [2.7, 3.3] }, "2.9× (2.7× to 3.3×)"],
  [{ unit: "count", value: 3, total: 1200 }, "3 of 1,200"],
])("writes a fact as a line, case %#", (fields, expected) => {
  expect(plain(factText({ name: "", unit: "ms", value: 7900, ...fields }))).toBe(expected);
});

it("keeps users' text as text in a tile", () => {
  const texts = {
    name: "<a>",
    value: "<b>",
    of: "<c>",
    note: "<d>",
    goal: "<e>",
    cutShortAt: "<f>",
  };
  expect(factTiles([{ ...texts, unit: "number", verdict: "met" }])).not.toMatch(/<[a-f]>/);
});

it("repeats all settings in each part of a folded table", async () => {
  const answer = [
    "timeTo50",
    "timeTo90",
    "timeTo99",
    "timeTo100",
    "residue",
    "messagesPerNode",
    "bytesPerNode",
  ];
  const settings = {
    ...push,
    answer,
    parameters: { fanout: [1, 2] },
    network: { lossRatio: [0, 0.1] },
  };
  const heads = terminalText(await sweptOf(settings)).match(/^ *fanout +\S+(?= {2})/gm)!;
  expect(heads.length).toBeGreaterThan(1);
  for (const head of heads) expect(head).toMatch(/loss$/);
});

it("gives a time that is counted in steps the unit of the clock", () => {
  const unitOn = (kind: "round" | "event") =>
    measureIn({ scenario: { clock: { kind } }, measures: ELECTION_MEASURES.named }, "leaderlessMs")!
      .unit;
  expect([unitOn("round"), unitOn("event")]).toEqual(["rounds", "ms"]);
});

describe("the command line", () => {
  it.each([
    ["run push --fanout 3", "did you mean --set fanout=3?"],
    [
      "tune swim-basic --least bytesPerNode --probe-interval=2s",
      "did you mean --set probeInterval=2s?",
    ],
    ["run push --ndoes 3", "Did you mean --nodes?"],
    ["run push --loss 10", 'got "10"; did you mean 10%?'],
    ["run push --loss 200", 'got "200"\n'],
  ])("has a hint for %s", async (line, hint) => {
    const { code, stderr } = await hearsayHere(line.split(" "));
    expect([code, stderr]).toEqual([2, expect.stringContaining(hint)]);
  });

  it.each(["1", "1,2"])(
    "prints the facts with --json, and reads that output again: fanout %s",
    async (fanout) => {
      const folder = mkdtempSync(join(tmpdir(), "hearsay-facts-"));
      try {
        const line = `run push --nodes 64 --trials 2 --backend wasm --no-observe --no-report --json --set fanout=${fanout}`;
        const { stdout } = await hearsayHere(line.split(" "), folder);
        const printed = JSON.parse(stdout) as { kind: string; facts: Fact[] };
        expect(printed.facts[0]).toMatchObject({ measure: "timeTo99", unit: "rounds" });
        if (printed.kind === "run") recordSchema.parse(printed);
        writeFileSync(join(folder, "printed.json"), stdout);
        expect((await hearsayHere(["report", "printed.json", "-o", "a.md"], folder)).code).toBe(0);
      } finally {
        rmSync(folder, { recursive: true });
      }
    },
  );
});

describe("a sweep of two settings", () => {
  const fanouts = { ...push, parameters: { fanout: [1, 4] } };

  it("gives the range of an effect that each line proves", async () => {
    const lines = await Promise.all([100, 9600].map((nodes) => sweptOf({ ...fanouts, nodes })));
    const [least, most] = lines
      .map(({ facts = [] }) => 1 - Number(facts[0]!.value) / Number(facts[0]!.before!.value))
      .map((share) => Math.round(100 * share))
      .sort((a, b) => a - b);
    expect(least).toBeLessThan(most!);
    const { answer, facts = [] } = await sweptOf({ ...fanouts, nodes: [100, 9600] });
    expect(plain(answer)).toBe(
      `Going from fanout 1 to 4 saves ${least} to ${most} % of the time until 99 % know.`,
    );
    expect(facts[0]!.of).toBe("fanout 4, with 100 nodes");
  });

  it("keeps its condition when one line proves nothing", async () => {
    // With fanout 1, 100 nodes need about 11 rounds, and 9,600 about 18.
    const { answer } = await sweptOf({ ...fanouts, nodes: [100, 9600], stop: { maxRounds: 15 } });
    expect(answer).toMatch(/^With 100 nodes, going from fanout 1 to 4 saves/);
  });
});
