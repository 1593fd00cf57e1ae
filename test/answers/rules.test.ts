/**
 * Rules for all answers: they use a declared measure, values keep their unit, and only comparable
 * runs are ranked.
 */
import { describe, expect, it } from "vitest";
import { completeProtocol } from "../../src/protocols/define.js";
import type { Protocol } from "../../src/protocols/protocol.js";
import type { Answers } from "../../src/protocols/measure-text.js";
import { findProtocol, protocols } from "../../src/protocols/registry.js";
import type { RunRecord } from "../../src/records/run/record.js";
import type { SweepRecord } from "../../src/records/sweep/record.js";
import { upgradeRun } from "../../src/records/upgrade/run.js";
import { upgradeSweep } from "../../src/records/upgrade/sweep.js";
import type { ReportContent } from "../../src/report/content.js";
import { runContent } from "../../src/report/documents/run/document.js";
import { sweepContent } from "../../src/report/documents/sweep/document.js";
import { answerOfRun, checkAnswer } from "../../src/simulator/metrics/answer.js";
import {
  countedIn,
  measuresOf,
  modelMeasures,
  SHARED_MEASURES,
} from "../../src/simulator/metrics/measures.js";
import { comparable, withRate } from "../../src/simulator/metrics/rates.js";
import { wholeText } from "../../src/report/table.js";
import { terminalText } from "../terminal.js";
import { plain, recordOf, runOf, sweepRecordOf, sweptOf, type Settings } from "./inline.js";

const output = ({ answer, notes }: ReportContent): string => plain([answer, ...notes].join("\n"));
const cells = ({ tables }: ReportContent): string[][] =>
  tables[0]![1].rows.map((row) => row.map(wholeText).map(plain));
const EVENTS = {
  clock: { kind: "event" },
  network: { environment: { outages: [{ effect: "crash" as const }] } },
} as const;

function answersOf({ answer, parameters, clocks }: Protocol): Answers[] {
  if (typeof answer !== "function") return [answer!];
  return (["min", "default", "max"] as const).flatMap((end) => {
    const values = Object.fromEntries(
      Object.entries(parameters).map(([name, spec]) => [name, spec[end]]),
    );
    return clocks.map((clock) => answer(values, clock));
  });
}

it.each(protocols.map((protocol) => [protocol.id, protocol] as const))(
  "%s declares its answer, in words",
  (_, protocol) => {
    expect(protocol.answer).toBeDefined();
    const measures = measuresOf({ protocol, ...EVENTS });
    for (const { spreads: __, ...situations } of answersOf(protocol)) {
      for (const name of Object.values(situations).flat()) {
        const { label, says } = measures.find((measure) => measure.name === name) ?? {};
        expect([name, typeof label, says?.includes("#")]).toEqual([name, "string", true]);
      }
    }
    expect(Object.keys(protocol.parameters)).toEqual(
      expect.arrayContaining([...(protocol.workload ?? [])]),
    );
    for (const { name, unit, from } of modelMeasures(protocol)) {
      if (from !== undefined)
        expect(countedIn(from) !== undefined, name).toBe(unit === "time" || unit === "ms");
    }
  },
);

describe("a declaration without an answer", () => {
  const answerOf = (
    declared: Partial<Protocol>,
    outages: readonly { effect: "crash"; until?: unknown }[] = [],
  ): string[] =>
    answerOfRun({
      protocol: completeProtocol({ summary: "s", ...declared, parameters: {} }, "own"),
      parameters: {},
      clock: { kind: "round" },
      network: { environment: { outages } },
    });
  const { measures } = findProtocol("push-sum")!;
  const named = {
    found: { unit: "time", meaning: "m", needs: "crash" },
    beats: { unit: "number", meaning: "m" },
  } as const;
  const own = { endless: true, measures: { ...measures!, named } };

  it("spreads a rumor, or answers with its own measures that the run can have", () => {
    expect(answerOf({})).toEqual(["timeTo99", "residue", "messagesPerNode"]);
    expect(answerOf(own)).toEqual(["beats", "bytesPerNode"]);
    expect(answerOf(own, [{ effect: "crash", until: null }])).toEqual([
      "found",
      "beats",
      "bytesPerNode",
    ]);
  });
});

it("refuses a declared answer with a name that does not exist", () => {
  const check = (declared: object) => () =>
    checkAnswer({ ...findProtocol("push")!, ...declared }, "p.ts");
  expect(check({ answer: { calm: ["timeTo98"] } })).toThrow(
    /^p.ts: answer.calm must be .*timeTo98/,
  );
  expect(check({ answer: ["timeTo99"] })).toThrow("answer.calm must be a list of names");
  expect(check({ answer: { calm: [], crashed: [] } })).toThrow(/answer must be .*crashed/);
  expect(check({ workload: ["size"] })).toThrow(/workload must be .*size/);
  for (const protocol of protocols) checkAnswer(protocol, protocol.id);
});

/** The record as it is read, had an earlier release written it. */
function asOld<T extends RunRecord | SweepRecord>(record: T): T {
  const { answer: _, omitted: __, workload: ___, stop: ____, ...scenario } = record.scenario;
  if (record.kind === "run") return upgradeRun({ ...record, scenario }) as T;
  // Early releases gave every run on an event clock a send rate.
  const runs = record.runs.map(({ scenario: own, summary, ...run }) => {
    const hasSeconds = (own?.clock ?? scenario.clock).kind === "event";
    return {
      ...run,
      summary: { ...(hasSeconds && { bytesPerNodeSecond: summary["bytesPerNode"]! }), ...summary },
    };
  });
  return upgradeSweep({ ...record, scenario, measures: undefined, runs }) as T;
}

describe("a measure that means nothing for a run", () => {
  const raft: Settings = { protocol: "raft-gossip", nodes: 3, crash: ["0@300ms"] };

  it("is in the record and the CSV, and in no table", async () => {
    const content = await runOf(raft);
    expect(output(content)).toMatch(/^With node 0 down: a new leader is elected after \d+ ms/);
    expect(JSON.stringify([content.sections, content.tables])).not.toMatch(
      /99 % of the nodes|timeTo99|Ticks|rumor/i,
    );
    const units = Object.fromEntries(
      [...content.csv().rows].map((row) => [String(row.at(-3)), row.at(-1)]),
    );
    expect(units).toMatchObject({
      timeTo99: "ms",
      leaderlessMs: "ms",
      leaderlessTicks: "ticks",
    });
    expect(Object.values(units)).not.toContain("");
  });

  it("is shown when the user asks for it", async () => {
    expect(output(await runOf({ ...raft, answer: ["timeTo99"] }))).toMatch(
      /99 % of the nodes have all entries after/,
    );
    expect(cells(await runOf({ ...raft, goals: ["timeTo99 <= 60 s"] })).at(-1)![0]).toMatch(
      /^Time until 99 %/,
    );
  });

  it("is not used as the answer of an old record", async () => {
    const record = await recordOf(raft);
    expect(runContent([asOld(record)]).answer).toBe(runContent([record]).answer);
  });
});

describe("a value keeps its unit", () => {
  const clocks: Settings[] = [
    { name: "rounds", protocol: "push", nodes: [100, 1000] },
    { name: "timed", protocol: "push", nodes: [100, 1000], clock: { kind: "event" } },
  ];

  it.each([
    ["new", (record: SweepRecord) => record],
    ["old", asOld<SweepRecord>],
  ])("in a sweep over two clocks, in the %s record", async (_, as) => {
    const content = sweepContent([as(await sweepRecordOf(...clocks))]);
    expect(cells(content).map((row) => /rounds|s/.exec(row[2]!)![0])).toEqual([
      "rounds",
      "rounds",
      "s",
      "s",
    ]);
    expect(output(content)).not.toMatch(/best|fastest/);
    expect(output(content)).toContain("differ in clock");
    expect(content.chart!.model).toMatchObject({
      y: { format: "number" },
      series: [{ label: "rounds" }],
    });
    const { columns, rows } = content.csv();
    expect([...rows].map((row) => row[columns.indexOf("timeTo99_unit")])).toEqual([
      "rounds",
      "rounds",
      "ms",
      "ms",
    ]);
  });

  it("in runs of two clocks, also where one is compared with the other", async () => {
    const content = await runOf(
      { ...clocks[0], nodes: 100 },
      { ...clocks[1], nodes: 100, against: "rounds" },
    );
    expect(output(content)).not.toMatch(/rounds? instead|instead of [\d.]+ rounds|fastest/);
  });

  it("of a model's own measure in a sweep", async () => {
    const record = await sweepRecordOf({
      protocol: "raft-gossip",
      nodes: 3,
      parameters: { heartbeatInterval: [25, 75] },
    });
    for (const each of [record, asOld(record)])
      expect(cells(sweepContent([each]))[0]![1]).toMatch(/^[\d.]+ ms/);
  });
});

it("does not report the end of a short trial as a result", async () => {
  const answerOf = async (settings: Settings): Promise<string> =>
    plain((await runOf(settings)).answer);
  expect(await answerOf({ protocol: "push", nodes: 1000, stop: { maxRounds: 5 } })).toBe(
    "The round limit is too short to measure the time until 99 % know.",
  );
  const swim: Settings = { protocol: "swim-lifeguard", nodes: 10, stop: { maxRounds: 4 } };
  expect(await answerOf({ ...swim, crash: ["5@2s"] })).toMatch(
    /^The round limit is too short to measure the time until all know of a crash\.$/,
  );
  expect(await answerOf({ ...swim, crash: ["5@9s"] })).toMatch(
    /^The trials end after 4 s, before the event “node 5 down” at 9 s\.$/,
  );
});

describe("runs of different length", () => {
  const swim: Settings = {
    protocol: "swim-basic",
    nodes: 8,
    stop: { maxRounds: 10 },
    answer: ["bytesPerNode"],
  };

  it("are compared by rate", async () => {
    const content = await sweptOf({ ...swim, parameters: { probeInterval: [1000, 2000] } });
    expect(output(content)).toMatch(
      /^Going from probeInterval 1 s to 2 s saves \d+ % of the send rate per node/,
    );
  });

  it("are searched by rate", async () => {
    const run = { protocol: findProtocol("swim-basic")!, ...EVENTS };
    expect(comparable(SHARED_MEASURES.get("bytesPerNode")!, run).name).toBe("bytesPerNodeSecond");
    const rate = comparable(SHARED_MEASURES.get("messagesPerNode")!, run);
    const [trial] = (await recordOf(swim)).arms[0]!.trials;
    expect(withRate(trial!, rate, "event").metrics[rate.name]).toBeCloseTo(
      trial!.metrics["messagesPerNode"]! / 10,
    );
    expect(
      comparable(SHARED_MEASURES.get("bytesPerNode")!, { ...run, protocol: findProtocol("push")! })
        .name,
    ).toBe("bytesPerNode");
  });
});

describe("a comparison", () => {
  const push: Settings = { protocol: "push", nodes: 1000, trials: 5 };

  it("reports what a parameter does", async () => {
    expect(output(await sweptOf({ ...push, parameters: { fanout: [1, 2, 8] } }))).toMatch(
      /^Going from fanout 1 to 8 saves [67]\d % of the time until 99 % know/,
    );
  });

  it("never ranks a run first that is worse in a measure of faults", async () => {
    const dying = {
      ...push,
      name: "dying",
      title: "Dying",
      parameters: { fanout: 6, activeRounds: 1 },
    };
    const slow = [1, 2].map((fanout) => ({
      ...push,
      name: `f${fanout}`,
      title: `Fanout ${fanout}`,
      parameters: { fanout },
    }));
    expect(output(await runOf(dying, ...slow))).toMatch(
      /^“Fanout 2” is the fastest of the 2 runs without a missed node.*\nDying is faster .* worse on share of nodes not reached/s,
    );
  });

  it("does not rank runs with different workloads", async () => {
    const sized = [10, 1000, 100_000].map((payloadBytes) => ({
      ...push,
      name: `b${payloadBytes}`,
      parameters: { payloadBytes },
      answer: ["bytesPerNode"],
    }));
    expect(output(await runOf(...sized))).not.toMatch(/cheapest|best|fastest/);
    const goals = ["coverage >= 99%"];
    expect(
      output(
        await sweptOf({ ...push, goals, trials: 30, parameters: { payloadBytes: [10, 1000] } }),
      ),
    ).toMatch(/^Both settings meet the goal/);
  });

  it("names the settings that miss a goal, and then has the state of its exit code", async () => {
    const content = await sweptOf({
      ...push,
      goals: ["coverage >= 99%"],
      trials: 30,
      parameters: { fanout: [1, 2, 3, 8, 9], activeRounds: 1 },
    });
    expect(output(content)).toMatch(
      /^Fanout \d is .* the goal\.\nA goal is missed with fanout 1 to 3\./,
    );
    expect(content.state).toBe("missed");
    expect(terminalText(content, 80)).toMatch(/^✓ coverage >= 99%.*\nfanout .*fanout 1 to 3\./s);
  });
});

describe("Raft without a new leader", () => {
  const after = async (...crash: string[]): Promise<string> =>
    output(await runOf({ protocol: "raft-gossip", nodes: 3, crash, trials: 1 }));

  it("continues after a follower's crash", async () => {
    expect(await after("1@0.5s")).toContain("no new leader is needed");
  });

  it("needs no new leader while entries wait for a slow leader that has its majority", async () => {
    const parameters = { entryInterval: 5000 };
    const slow = { protocol: "raft-gossip", nodes: 3, crash: ["1@0.5s"], trials: 1, parameters };
    const { facts } = await runOf({ ...slow, stop: { maxRounds: 3 } });
    expect(facts![0]).toMatchObject({ value: null, note: "no new leader is needed" });
  });

  it("says that the time without a leader does not end", async () => {
    const crash = ["0@0.5s", "1@0.5s"];
    const { facts } = await runOf({ protocol: "raft-gossip", nodes: 3, crash, trials: 1 });
    expect(facts![0]).toMatchObject({ measure: "leaderlessMs", missing: "does not end" });
  });

  it.each(["0@0.5s", "2@0.5s"])("stops without a majority: %s", async (second) => {
    expect(await after("1@0.5s", second)).toContain("decisions stop, and no new leader is elected");
  });
});
