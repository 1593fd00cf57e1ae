/** The titles of a sweep's CSV stay as released, for every measure, however the measure is worded. */
import { expect, it } from "vitest";
import type { Protocol } from "../../src/protocols/protocol.js";
import { protocols } from "../../src/protocols/registry.js";
import { titlesOf } from "../../src/report/documents/sweep/titles.js";
import table from "../../src/report/documents/sweep/titles.json" with { type: "json" };
import { spreadMeasures, type Measure } from "../../src/simulator/metrics/common.js";
import {
  modelMeasures,
  NODE_TEXTS,
  SHARED_MEASURES,
} from "../../src/simulator/metrics/measures.js";
import { READY_MADE_MEASURES } from "../../src/simulator/metrics/ready-made.js";
import { workloadMeasures } from "../../src/simulator/programs/clients/protocol.js";
import { hashOf } from "../outcomes.js";

/** The table's length at each release, and the hash of those lines. A release adds a row, and changes none. */
const RELEASES = [
  ["1.3.0", 750, "95b3957637"],
  ["1.4.0", 762, "281aa80d33"],
  ["1.6.0", 764, "cf0fd95222"],
  ["1.8.0", 766, "24e2f2d52c"],
  ["1.9.0", 779, "de361fcd01"],
  ["1.9.1", 782, "5f64c231e6"],
  ["1.10.0", 789, "924cd2acbb"],
] as const;

it.each(RELEASES)("the table keeps the titles of %s", (_, length, hash) => {
  const lines = Object.entries(table).map(([key, titles]) => `${key}: ${titles}`);
  expect(hashOf(lines.slice(0, length).join("\n")), "a line of titles.json changed").toBe(hash);
});

function measuresOfModel(model: Protocol): Measure[] {
  const reached = model.measures?.reached;
  return [...modelMeasures(model), ...(reached === undefined ? [] : spreadMeasures(reached))];
}

function measuresOfNodes(): Measure[] {
  const times = { latency: "", spread: "", stable: "" };
  const ofWorkload = workloadMeasures({ isSet: true, times } as never);
  const named = { ...NODE_TEXTS, ...ofWorkload.named };
  return modelMeasures({ measures: { ...ofWorkload, named }, program: { declared: {} } as never });
}

/** The part of a record that describes these measures. */
const runOf = (protocol: string, measures: readonly Measure[], steps?: string) => ({
  scenario: { protocol, steps, clock: { kind: "event" as const } },
  measures: Object.fromEntries(measures.map((each) => [each.name, each])),
});

const REWORDED = { label: "reworded", meaning: "reworded" };

it.each([
  { owner: "*", measures: [...SHARED_MEASURES.values()] },
  { owner: "(node)", measures: measuresOfNodes() },
  ...protocols.map((model) => ({ owner: model.id, measures: measuresOfModel(model) })),
])("no title of $owner follows the wording of its measure", ({ owner, measures }) => {
  const run = runOf(owner, owner === "*" ? [] : measures, owner === "(node)" ? "key" : undefined);
  const followers = measures.filter((measure) => {
    const { title, longTitle } = titlesOf(run, { ...measure, ...REWORDED });
    return /reworded/i.test(title + longTitle);
  });
  const keys = followers.map(({ name }) => `${owner} ${name}`);
  expect(keys, "add these at the end of src/report/documents/sweep/titles.json").toEqual([]);
});

it("a user's protocol gets the table's titles for every ready-made measure", () => {
  const run = runOf("mine", READY_MADE_MEASURES, "key");
  for (const measure of READY_MADE_MEASURES)
    expect(titlesOf(run, { ...measure, label: "reworded" }).title).not.toBe("Reworded");
});

it.each([
  ["protocol", [], { name: "allKnow" }],
  ["protocol", [], { name: "operations" }],
  ["node's gauge", ["diedNodes"], { name: "operations", isDeclared: true }],
  ["workload", ["diedNodes"], { name: "stableMsP50" }],
] as const)("a user's %s keeps its own wording under a known name", (_, others, fields) => {
  const measure: Measure = { ...fields, unit: "ms", label: "my label", meaning: "of mine" };
  const run = runOf("mine", [measure, ...others.map((name) => ({ ...measure, name }))], "key");
  expect(titlesOf(run, measure)).toEqual({
    title: "My label",
    longTitle: "Time of mine",
    formerTitles: [],
  });
});

it("a title names the unit of the run's clock", () => {
  const measure = READY_MADE_MEASURES.find(({ name }) => name === "newAgreement")!;
  const run = runOf("mine", [measure], "key");
  expect(titlesOf(run, { ...measure, unit: "ms" }).longTitle).toMatch(/^Time from/);
  expect(titlesOf(run, { ...measure, unit: "rounds" }).longTitle).toMatch(/^Rounds from/);
});

it("a record of 1.2.0 keeps the title that it stores", () => {
  const measure = { ...SHARED_MEASURES.get("falseAlarmsPerNodeHour")! };
  const old = { ...measure, label: "false alarms per node and hour" };
  const run = runOf("swim-basic", [old]);
  expect(titlesOf(run, measure).title).toBe("False alarms per node per hour");
  expect(titlesOf(run, old).title).toBe("False alarms per node and hour");
});
