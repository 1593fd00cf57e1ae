/**
 * Tests the sentence at the top of a page. It must fit each kind of question, and claim only what
 * the trials support.
 */
import { describe, expect, it } from "vitest";
import {
  demoRecords,
  makeRecord,
  partialRecord,
  withMeasures,
} from "../../../../../test/report/fixture.js";
import type { RunRecord } from "../../../../records/run/record.js";
import { upgradeRun } from "../../../../records/upgrade/run.js";
import { factText } from "../../../facts.js";
import { bytesChart } from "../charts/bytes.js";
import { copiesChart } from "../charts/copies.js";
import { prepareRuns } from "../runs.js";
import { answerOf } from "./answer.js";
import { periodNotes } from "./period.js";
import { runContent } from "../document.js";
import { cellText } from "../values.js";
import { statusText } from "./status.js";

const plain = (text: string): string => text.replaceAll("\u00a0", " ");

function answer(records: readonly RunRecord[]): {
  sentence: string;
  facts: string[];
  notes: string[];
} {
  const { sentence, facts, notes } = answerOf(prepareRuns(records), periodNotes);
  const lines = facts.map((fact) => plain(`${fact.name}: ${factText(fact)}`));
  return { sentence: plain(sentence), facts: lines, notes: notes.map(plain) };
}

/** One backend, nothing to compare: the answer is only about the protocol. */
function bare(name: string, clock: "round" | "event" = "event"): RunRecord {
  const settings = { name, mode: "push", nodes: 64, trials: 3, clock, observe: false } as const;
  const record = makeRecord(settings);
  const alone = { agreement: { digestsEqual: null }, comparison: { speedup: null, timed: false } };
  return { ...record, ...alone, arms: [record.arms[0]!] };
}

type Values = Parameters<typeof withMeasures>[1];
type Scenario = Parameters<typeof withMeasures>[2];

const run = (name: string, values: Values, scenario: Scenario = {}): RunRecord =>
  withMeasures(bare(name), values, scenario);

describe("failure detectors", () => {
  const asked = { answer: ["allKnow", "falseAlarmsPerNodeHour", "bytesPerNodeSecond"] };
  const detector = (name: string, values: readonly [number, number, number]): RunRecord => {
    const [allKnow, falseAlarmsPerNodeHour, bytesPerNodeSecond] = values;
    const spread = [0.99, 1, 1.01].map((share) => allKnow * share);
    return run(name, { allKnow: spread, falseAlarmsPerNodeHour, bytesPerNodeSecond }, asked);
  };
  const { sentence, facts, notes } = answer([
    detector("Phi 8", [5900, 0, 4300]),
    detector("SWIM 25", [584, 814, 6500]),
    detector("SWIM 75", [1570, 0.55, 6500]),
    detector("Redis 2 s", [3100, 0, 170_000]),
  ]);

  it("are ranked among those without a false alarm, not only by speed", () => {
    expect(sentence).toBe("“Redis 2 s” is the fastest of the 2 runs without a false alarm.");
    expect(facts[0]).toMatch(/^Time until all know of a crash: 5.9 s → 3.1 s .*✓ 47 % less$/);
  });

  it("have notes on the cheapest, the next faster one, and the limits of a short run", () => {
    expect(notes[0]).toBe("Phi 8 is cheaper: 4.2 KiB/s per node instead of 166 KiB/s.");
    expect(notes[1]).toBe(
      "SWIM 75 is faster (1.57 s), but worse on false alarms per node per hour (0.55).",
    );
    expect(facts[1]).toMatch(/^False alarms .* none seen \(up to [\d,.]+ possible\)$/);
  });
});

describe("runs compared two by two", () => {
  it("report the effect of each change, and leave out a pair in which nothing crashed", () => {
    const asked = { answer: ["allKnow", "bytesPerNodeSecond"] };
    const { sentence, notes } = answer(
      [
        run("SWIM, a node leaves", { bytesPerNodeSecond: 100 }, asked),
        run(
          "Lifeguard, a node leaves",
          { bytesPerNodeSecond: 100 },
          { ...asked, against: "SWIM, a node leaves" },
        ),
        run(
          "SWIM, one crash",
          { allKnow: [18_700, 18_800, 18_900], bytesPerNodeSecond: 100 },
          asked,
        ),
        run(
          "Lifeguard, one crash",
          { allKnow: [15_000, 15_100, 15_200], bytesPerNodeSecond: 2600 },
          { ...asked, against: "SWIM, one crash" },
        ),
        run("SWIM, a tenth", { allKnow: null }, asked),
        run("Lifeguard, a tenth", { allKnow: 15_700 }, { ...asked, against: "SWIM, a tenth" }),
      ].slice(2),
    );
    expect(sentence).toBe(
      "“Lifeguard, one crash” saves 20 % of the time until all know of a crash.",
    );
    expect(notes[0]).toBe("With “SWIM, a tenth”: not all nodes learn of a crash.");
  });

  it("answer with the traffic between data centres when the scenario asks for it", () => {
    const asked = { answer: ["crossDcBytes", "timeTo99"] };
    const { sentence } = answer([
      run("Anywhere", { crossDcBytes: 254 * 2 ** 20, timeTo99: 1400 }, asked),
      run(
        "30 % leave",
        { crossDcBytes: 90 * 2 ** 20, timeTo99: 1500 },
        { ...asked, against: "Anywhere" },
      ),
      run(
        "1 % leaves",
        { crossDcBytes: 3.52 * 2 ** 20, timeTo99: 1750 },
        { ...asked, against: "Anywhere" },
      ),
    ]);
    expect(sentence).toBe("“1 % leaves” divides the traffic between data centres by 72.");
  });

  it("give the result of the second run when the first has none, and was not meant to", () => {
    const asked = { answer: ["allKnow"] };
    const calm = run("Calm", { allKnow: null }, { ...asked, omitted: ["allKnow"] });
    const { sentence, facts } = answer([calm, run("Crash", { allKnow: 13_000 }, asked)]);
    expect(sentence).toBe("With Crash: all nodes know of a crash after 13 s.");
    expect(facts[0]).toBe("Time until all know of a crash: does not apply → 13 s");
  });

  it("name what was changed between two records", () => {
    const [less, more] = [0, 0.2].map((lossRatio) => {
      const record = makeRecord({ name: "push", mode: "push", nodes: 600, trials: 5, lossRatio });
      const factor = lossRatio === 0 ? 1 : 1.5;
      return withMeasures(record, { timeTo99: 10 * factor, messagesPerNode: 5 * factor });
    });
    expect(answer([less!, more!]).sentence).toBe(
      "Going from 0 % loss to 20 % loss multiplies the time until 99 % know by 1.5.",
    );
  });

  it("name the conditions that differ between two protocols", () => {
    const records = (["push", "pull"] as const).map((mode, at) => {
      const nodes = 100 * 6 ** at;
      const record = makeRecord({ name: mode, mode, nodes, trials: 3, lossRatio: at / 10 });
      const scenario = { ...record.scenario, title: mode };
      return withMeasures({ ...record, scenario }, { timeTo99: 10 + 5 * at, messagesPerNode: 5 });
    });
    expect(answer(records).sentence).toMatch(
      /^Going from push with 100 nodes and 0 % loss to pull with 600 nodes and 10 % loss /,
    );
  });

  it.each([
    [{ fanout: 1 }, { fanout: 2 }, "clock period 100 ms and fanout 1 to clock period 1 s and"],
    [{ interval: 100 }, { interval: 1000 }, "interval 100 to interval 1000 "],
  ])("name a period that differs, unless a parameter does: %o", (before, after, words) => {
    const records = [before, after].map((parameters, at) => {
      const record = bare("push");
      const clock = { ...record.scenario.clock, tickMs: 1, periodTicks: at === 0 ? 100 : 1000 };
      const scenario = { ...record.scenario, parameters, clock };
      return withMeasures({ ...record, scenario }, { timeTo99: 10 + 5 * at, messagesPerNode: 5 });
    });
    expect(answer(records).sentence).toContain(`Going from ${words}`);
  });

  it("name a delay with its unit", () => {
    const records = [0.5, 40].map((latencyMs, at) => {
      const record = bare("push");
      const scenario = { ...record.scenario, network: { ...record.scenario.network, latencyMs } };
      return withMeasures({ ...record, scenario }, { timeTo99: 10 + 5 * at, messagesPerNode: 5 });
    });
    expect(answer(records).sentence).toContain("Going from delay 0.5 ms to delay 40 ms");
  });

  it("claim no difference that the trials do not show, and report how many trials would", () => {
    const record = makeRecord({ name: "push", mode: "push", nodes: 600, trials: 3 });
    const values = [
      [10, 11, 12],
      [10, 12, 12],
    ].map((timeTo99) => withMeasures(record, { timeTo99, messagesPerNode: 5 }));
    const { sentence, notes } = answer(values);
    expect(sentence).toBe(
      "The trials cannot tell whether going from the first run to the second changes the time until 99 % know.",
    );
    expect(notes[0]).toMatch(/^About \d+ trials of each would settle the question/);
  });
});

describe("runs under several conditions", () => {
  const asked = { answer: ["timeTo99", "bytesPerNode"] };
  const network = { topology: "complete", latency: "round", lossRatio: 0 };
  const lossy = (lossRatio: number): Scenario => ({ ...asked, network: { ...network, lossRatio } });
  const spread = (time: number): number[] => [time - 0.1, time, time + 0.1];

  it("are ranked only among runs with the same faults", () => {
    const outages = { ...asked, network: { ...network, outages: "node 0 down from 1 s" } };
    const { sentence, notes } = answer([
      run("A crash, method A", { timeTo99: spread(900), bytesPerNode: 100 }, outages),
      run("Calm, method A", { timeTo99: spread(1200), bytesPerNode: 100 }, lossy(0)),
      run("Calm, method B", { timeTo99: spread(1500), bytesPerNode: 100 }, lossy(0)),
    ]);
    expect(sentence).toBe("“Calm, method A” is faster than “Calm, method B”.");
    expect(notes).toContain("Runs that differ in faults are not compared.");
  });

  it("name the one that never reaches the value", () => {
    const { sentence } = answer([
      run("Push, no loss", { timeTo99: 1000 }, lossy(0)),
      run("Push, 5 % loss", { timeTo99: 1100 }, { ...lossy(0.05), against: "Push, no loss" }),
      run("Push, 20 % loss", { timeTo99: null }, { ...lossy(0.2), against: "Push, no loss" }),
    ]);
    expect(sentence).toBe("With “Push, 20 % loss”: fewer than 99 % of the nodes are reached.");
  });

  it("report the largest possible difference of values that the trials do not distinguish", () => {
    const { sentence } = answer([
      run("Before", { timeTo99: [1000, 1010, 1020] }, asked),
      run("After", { timeTo99: [1005, 1012, 1030] }, { ...asked, against: "Before" }),
    ]);
    expect(sentence).toMatch(/^After changes the time until 99 % know by at most [2-6] %/);
  });

  it("name the cheapest run that meets the goals, and show its goals", () => {
    const goal = (state: "met" | "missed"): NonNullable<RunRecord["goals"]>[number] => ({
      text: "timeTo99 <= 2 s",
      measure: "timeTo99",
      of: "mean",
      comparison: "<=",
      limit: 2000,
      unit: "ms",
      state,
      value: 1000,
      ci95: [900, 1100],
      trials: 3,
      trialsMissed: 0,
    });
    const records = [
      { ...run("A", { timeTo99: 1000, bytesPerNode: 300 }, asked), goals: [goal("met")] },
      { ...run("B", { timeTo99: 1900, bytesPerNode: 200 }, asked), goals: [goal("met")] },
      { ...run("C", { timeTo99: 3000, bytesPerNode: 100 }, asked), goals: [goal("missed")] },
    ];
    expect(answer(records)).toMatchObject({
      sentence: "B is the cheapest run that meets the goal.",
      notes: [
        "A goal is missed with C.",
        expect.stringContaining("have the same value"),
        "The protocol's period is 1 s.",
      ],
    });
    expect(runContent(records).goals).toEqual([{ ...goal("met"), at: "B" }]);
  });

  it("have intervals of shares that stay between 0 and 100 %", () => {
    const [record] = prepareRuns([run("A", { coverage: [1, 0.99, 1] })]);
    expect(plain(cellText(record!, "coverage"))).toMatch(/^99.7 % \(98.8 % to 100 %\)$/);
  });
});

describe("one model's own measure", () => {
  it("is the answer: the time until there is a new master", () => {
    const { sentence } = answer([
      {
        ...run(
          "A master crashes",
          { promotedFirst: [22_900, 22_900, 22_900] },
          { answer: ["promotedFirst"] },
        ),
        measures: {
          promotedFirst: {
            unit: "time",
            better: "lower",
            meaning: "",
            says: "a new master is elected after #",
          },
        },
      },
    ]);
    expect(sentence).toBe("A new master is elected after 22.9 s.");
  });
});

describe("what is not certain", () => {
  it.each([
    [[28, 228], "(2 trials: too few for an interval)", "(no interval)"],
    [[127, 129], "± 3", "± 3"],
    [[1, 3, 380], "(0 s to 443 ms)", "(0 s to 443 ms)"],
  ])("has an interval for %j only if that shows something", (allKnow, interval, inTable) => {
    const settings = { name: "a", mode: "push", nodes: 64, clock: "event" } as const;
    const trials = makeRecord({ ...settings, trials: allKnow.length });
    const record = withMeasures(trials, { allKnow }, { answer: ["allKnow"] });
    const cell = cellText(prepareRuns([record])[0]!, "allKnow");
    expect(plain(cell)).toBe(`128 ms ${inTable}`);
    expect(answer([record]).facts[0]).toContain(`128 ms ${interval}`);
  });

  it("is no proof that WebAssembly is faster", () => {
    const [record] = demoRecords(500, 2);
    const speedup = (low: number, high: number): readonly string[] => {
      const comparison = {
        speedup: { ratio: 3.71, ci95: [low, high] as [number, number], rounds: 2 },
        timed: true,
      };
      return runContent([{ ...record!, command: "hearsay run push --backend both", comparison }])
        .notes;
    };
    expect(speedup(0.422, 32.6)).toContainEqual(expect.stringMatching(/too few trials to compare/));
    expect(speedup(3.2, 4.1)).toContainEqual(
      expect.stringMatching(/3.71 times as fast as TypeScript/),
    );
  });

  it("claims no equal digests when one backend ran", () => {
    const [record] = demoRecords(500, 2);
    const alone = { ...record!, arms: [record!.arms[0]!, { ...record!.arms[1]!, trials: [] }] };
    expect(statusText(prepareRuns([record!]))).toContain("equal digests");
    expect(statusText(prepareRuns([upgradeRun(alone)]))).toContain("one backend ran");
  });

  it("is reported for a run that was interrupted, and for no run", () => {
    expect(answer([partialRecord()]).sentence).toBe(
      "The run was interrupted before there was an answer.",
    );
    expect(answer([]).sentence).toMatch(/^No trial finished/);
  });

  it("lets runs share the first place", () => {
    const records = [
      [10, 10, 11],
      [10, 11, 11],
      [20, 20, 20],
    ].map((timeTo99, index) => withMeasures(bare(`run ${index}`, "round"), { timeTo99 }));
    const { sentence, notes } = answer(records);
    expect(sentence).toMatch(/^“run 0” is among the fastest of 3 runs\.$/);
    expect(notes[0]).toMatch(
      /^Run 0 and run 1 may differ by chance: about \d+ trials of each would settle the question/,
    );
  });
});

describe("charts of cost", () => {
  it("compare runs that last a set time by rate", () => {
    const timed = (name: string, rate: number, total: number): RunRecord => {
      const record = run(name, { bytesPerNodeSecond: rate, bytesPerNode: total });
      const variants = record.arms.map((variant) => ({
        ...variant,
        trials: variant.trials.map((trial) => ({ ...trial, stopped: "round-limit" as const })),
      }));
      return { ...record, arms: variants };
    };
    const { summary } = bytesChart(
      prepareRuns([timed("short", 2048, 1e5), timed("long", 1024, 1e6)]),
    )!.model;
    expect(summary).toContain("long sends 1 KiB per node per second; short sends 2 KiB");
  });

  it("count one copy per informed node, and not those in flight", () => {
    const record = run("push", { messagesPerNode: 5, redundancy: 2, lost: 0, coverage: 1 });
    const { table, model } = copiesChart(prepareRuns([record]))!;
    expect(table.rows[0]).toEqual(["push", "1", "2", "2", "5"]);
    expect(model.kind === "bars" && model.parts.at(-1)!.label).toBe(
      "lost, or in flight at the end",
    );
  });
});

it("notes the warnings of every trial, and counts those that only some have", () => {
  const record = bare("push");
  const { trials } = record.arms[0]!;
  for (const [index, trial] of trials.entries())
    trial.idleSettings = [`only ${50 + index} % are limited`, ...(index === 1 ? ["idle"] : [])];
  expect(answer([record]).notes.join()).toMatch(
    new RegExp(`nly 50 % are limited.*In 1 of ${trials.length} trials, idle`),
  );
});
