/**
 * A law of all models: a headline or a met goal under a fault never rests on a time before the fault's end, unless it says so.
 * The times are checked against the trial's own series. A run checks a sample of the models.
 */
import { expect, it } from "vitest";
import type { Protocol } from "../../src/protocols/protocol.js";
import { protocols } from "../../src/protocols/registry.js";
import type { RunRecord } from "../../src/records/run/record.js";
import { answerOf } from "../../src/report/documents/run/answer/answer.js";
import { prepareRuns } from "../../src/report/documents/run/runs.js";
import { answerOfRun } from "../../src/simulator/metrics/answer.js";
import { measuresOf } from "../../src/simulator/metrics/measures.js";
import { sample } from "../sample.js";
import { plain, recordOf, scenarioOf, type Settings } from "./inline.js";
import { settingsOf } from "./small-runs.js";

const NODES = 12;
const ADMITS = /before (the|a) (last )?(fault|event)|before \d+ events/;
const LEVELS: Readonly<Record<string, number>> = {
  timeTo50: 0.5,
  timeTo99: 0.99,
  timeTo100: 1,
  timeToEqual: 1,
};

/** @param late a round after the first convergence */
function situationsOf(late: number): [string, Settings][] {
  const outage = (fields: object) => ({
    environment: { outages: [{ first: 8, count: 3, ...fields }] },
  });
  return Object.entries({ early: 1, late }).flatMap(([when, from]) => {
    const span = { from, until: from + 12 };
    const lost = outage({ ...span, state: "lost" });
    return Object.entries({
      crash: lost,
      outage: outage({ ...span, state: "kept" }),
      restart: outage({ from, until: from + 2, state: "lost", batchSize: 1 }),
      pause: { clock: { kind: "event" }, ...outage({ ...span, effect: "pause" }) },
      partition: { environment: { partitions: [{ ...span, share: 0.34 }] } },
      permanent: outage({ from }),
      "cut short": { ...lost, stop: { maxRounds: from + 10 } },
    }).map(([name, settings]): [string, Settings] => [`${when} ${name}`, settings as Settings]);
  });
}

/** The answer with all its notes if a limit of the model has displaced the headline, and otherwise the headline. */
function headlineOf(record: RunRecord) {
  const { sentence, notes, facts } = answerOf(prepareRuns([record]));
  const isDisplaced = (record.arms[0]!.trials[0]!.overflows ?? []).length > 0;
  return { text: plain([sentence, ...(isDisplaced ? notes : [])].join(" ")), fact: facts[0] };
}

/** @returns the number of times that it has checked */
async function checkLaw(protocol: Protocol, place: string, situation: Settings): Promise<number> {
  const settings = {
    ...settingsOf(protocol, NODES, situation),
    ...(situation.stop && { stop: situation.stop }),
    trials: 1,
  };
  const scenario = await scenarioOf(settings);
  const asked = [...answerOfRun(scenario), ...Object.keys(LEVELS)];
  const times = measuresOf(scenario).filter(
    ({ name, unit }) => asked.includes(name) && (unit === "ms" || unit === "rounds"),
  );
  const goals = times.map(({ name, unit }) => `min(${name}) <= 1e9 ${unit}`);
  const record = await recordOf({ ...settings, goals });
  const { series, stopped } = record.arms[0]!.trials[0]!;
  const { time, coverage, measures } = series;
  const { from, until } = record.scenario.events![0]!;
  const { tickMs, periodTicks } = scenario.clock;
  const start = protocol.leadMs?.(scenario.parameters, tickMs * periodTicks) ?? 0;
  const isStream = (measures?.["itemsInAll"]?.at(-1) ?? 1) > 1;
  const met = record.goals!.filter(({ state }) => state === "met");
  let checked = 0;
  for (const goal of [undefined, ...met]) {
    const { text, fact } = headlineOf({ ...record, goals: goal ? [goal] : [] });
    const { measure = "", value } = goal ?? fact ?? {};
    // The share of unreached nodes may replace a headline's time.
    const isStated = goal !== undefined || !/of the nodes (are not|do not)|none of the/.test(text);
    const isTime = isStated && times.some(({ name }) => name === measure);
    if (typeof value !== "number" || !(isTime || stopped === "round-limit")) continue;
    checked++;
    const where = `${place}, ${measure} = ${value}`;
    const level = isStream ? undefined : LEVELS[measure];
    const moment = level === undefined ? time.at(-1)! : start + value;
    const lastBelow = time[coverage.findLastIndex((share) => share < (level ?? 0))] ?? 0;
    expect.soft(moment, where).toBeGreaterThanOrEqual(lastBelow);
    if (moment < (until ?? from)) {
      expect.soft(text, where).toMatch(ADMITS);
      if (goal) expect.soft(goal.beforeFaultEnd, where).toBe(true);
    } else if (level !== undefined) expect.soft(text, where).not.toMatch(/measured before/);
  }
  return checked;
}

it.each(sample(protocols, 4).map((protocol) => [protocol.id, protocol] as const))(
  "the times of %s cover a fault, or admit that they do not",
  async (_, protocol) => {
    const calm = protocol.endless ? undefined : await recordOf(settingsOf(protocol, NODES, {}));
    const late = Math.ceil(calm?.arms[0]!.summary["rounds"]!.max ?? 10) + 3;
    let checked = 0;
    for (const [place, situation] of situationsOf(late))
      checked += await checkLaw(protocol, place, situation);
    expect(checked).toBeGreaterThan(0);
  },
);
