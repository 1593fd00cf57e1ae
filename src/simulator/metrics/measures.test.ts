/** Names, units and values of measures: every model names what it measures, and rates fit all nodes. */
import { describe, expect, it } from "vitest";
import { protocols } from "../../protocols/registry.js";
import { ALARM_TOTALS } from "./totals.js";
import { kindTotals } from "./kinds.js";
import type { MeasuredRun } from "./common.js";
import {
  COMMON_MEASURES,
  measuresOf,
  measureValues,
  modelMeasures,
  SHARED_MEASURES,
  whyAbsent,
  type MeasuredRecord,
} from "./measures.js";

const models = protocols.filter(({ measures }) => measures !== undefined);

describe("measures of models", () => {
  it.each(models.map((protocol) => [protocol.id, protocol] as const))(
    "%s names each figure of a trial",
    (_, protocol) => {
      const named = modelMeasures(protocol);
      // alarms.ts computes the totals of alarms.
      const used = named
        .map(({ name, from = name }) => from)
        .filter((name) => !Object.values(ALARM_TOTALS).includes(name));
      const figures = Object.keys({
        ...protocol.measures!.summary({}),
        ...kindTotals(protocol.kinds, {}),
      });
      expect(figures.filter((figure) => !used.includes(figure))).toEqual([]);
      const isDynamic = ["rumor-stream", "serf-event"].includes(protocol.id);
      if (!isDynamic) expect(used.filter((name) => !figures.includes(name))).toEqual([]);
      // A name has one meaning.
      const common = new Set(COMMON_MEASURES.map(({ name }) => name));
      expect(
        named
          .filter(({ name }) => common.has(name) && name !== "redundancy")
          .map(({ name }) => name),
      ).toEqual([]);
    },
  );
});

const swim = protocols.find(({ id }) => id === "swim-basic")!;
const push = protocols.find(({ id }) => id === "push")!;
const outage = { outages: [{ effect: "crash" as const }] };

describe("the measures that a run can have", () => {
  const run = (given: Partial<MeasuredRun>): MeasuredRun => ({
    protocol: swim,
    clock: { kind: "event" },
    network: { environment: outage },
    ...given,
  });

  it("need the event that they measure", () => {
    expect(whyAbsent("allKnow", run({}))).toBeUndefined();
    expect(whyAbsent("allKnow", run({ network: {} }))).toContain("requires a node that crashes");
    expect(whyAbsent("allKnow", run({ protocol: push }))).toBe("is not a measure of push");
    expect(whyAbsent("coverage", run({}))).toContain("spreads no news");
    expect(whyAbsent("bytesPerNodeSecond", run({ clock: { kind: "round" } }))).toContain("event");
    expect(whyAbsent("crossDcBytes", run({ protocol: push }))).toContain("data centres");
  });

  it("gives times in the unit of the clock", () => {
    const unitOf = (kind: "round" | "event"): string | undefined =>
      measuresOf(run({ protocol: push, clock: { kind } })).find(({ name }) => name === "timeTo99")
        ?.unit;
    expect([unitOf("round"), unitOf("event")]).toEqual(["rounds", "ms"]);
  });
});

describe("values of a record", () => {
  /** An hour in steps of half an hour, in which 8 of 64 nodes are tracked, four of them down at the end. */
  const record: MeasuredRecord = {
    scenario: { clock: { kind: "event", tickMs: 5 }, parameters: { subjects: 8 } },
    arms: [
      {
        trials: [
          {
            rounds: 36,
            elapsedMs: 1,
            nsPerNodeRound: 1,
            metrics: { falseAlarms: 12, allKnowSteps: 2, timeTo99: 70 },
            series: { time: [0, 1_800_000, 3_600_000], measures: { subjectsDown: [0, 0, 4] } },
          },
        ],
      },
    ],
  };

  const values = (name: string) =>
    measureValues(record, SHARED_MEASURES.get(name) ?? { name, unit: "number", meaning: "" });

  it("are times and rates, also in old records without these names", () => {
    expect(values("allKnow")).toEqual([3_600_000]);
    expect(values("timeTo99")).toEqual([70]);
    // 8 nodes for half an hour and 4 for another: 6 hours.
    expect(values("falseAlarmsPerNodeHour")).toEqual([2]);
    expect(values("promotedFirst")).toEqual([null]);
  });
});
