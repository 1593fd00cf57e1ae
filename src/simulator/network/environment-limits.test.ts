/** Complete environments and complete error messages, on both sides of each limit. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { lineOf, outcomesOf } from "../../../test/outcomes.js";
import { readChurnTrace } from "./churn-trace.js";
import { durationText, isLater, parseDuration } from "./duration.js";
import { dutyCycle } from "./duty-cycle.js";
import { buildEnvironment, type EnvironmentSpec } from "./environment.js";
import type { Surroundings } from "./faults.js";

const folder = mkdtempSync(join(tmpdir(), "hearsay-environment-"));
afterAll(() => {
  rmSync(folder, { recursive: true });
});

const ZONED: Surroundings = { nodes: 37, zones: { dcs: 3, racks: 2 }, clock: "event" };
const PLAIN: Surroundings = { nodes: 37, zones: undefined, clock: "round" };

function built(place: Surroundings, specs: readonly EnvironmentSpec[]): Promise<string> {
  return outcomesOf(specs, (spec) => {
    const { environment, description } = buildEnvironment(spec, place);
    const set = Object.entries(environment).filter(([, value]) => !/^(0|\[])$/.test(lineOf(value)));
    const text = lineOf(Object.fromEntries(set)).replace(/ \w+: (null|false),?/g, "");
    return `${lineOf(description).slice(0, 200)}\n${text}`;
  });
}

type Outage = NonNullable<EnvironmentSpec["outages"]>[number];
const outages = (...each: Partial<Outage>[]): EnvironmentSpec[] =>
  each.map((outage) => ({ outages: [{ from: 2, ...outage }] }));

it("outages name their nodes", async () => {
  const specs = outages(
    ...[0, 0.1, 0.3, 0.99, 1, 36, 37, 1.5].map((first) => ({ first })),
    ...[0, 7, 8].map((count) => ({ first: 30, count })),
    ...[0, 0.1, 0.3, 0.9].map((share) => ({ first: 20, share })),
    { first: 1, share: 0.1, count: 2 },
    { first: 1, share: 0.1, of: "racks" },
    { first: 1, share: 0.1, dc: 0 },
    { first: 1, of: "racks" },
    {},
    { dc: 2 },
    { dc: 3 },
    { share: 0.5, of: "racks", tracked: true },
  );
  expect(await built(ZONED, specs)).toMatchSnapshot();
});

it("outages have times", async () => {
  const specs = outages(
    { first: 3, until: 2 },
    { first: 3, until: "9 s" },
    { first: 3, until: 5, every: 3 },
    { first: 3, until: 5, every: 3.5, notice: 1, state: "lost" },
    { first: 3, until: 5, every: "9 s" },
    { first: 3, every: 9 },
    { first: 3, effect: "pause" },
    { first: 3, effect: "pause", notice: 1 },
    { first: 3, effect: "pause", state: "lost" },
    { first: 3, count: 8, from: "2 s", until: "5 s", batches: 3 },
    { first: 3, count: 2, until: 5, batches: 2 },
    { first: 3, count: 2, until: 5, batches: 3 },
    { first: 0, count: 37, until: 5, batches: 31 },
    { first: 0, count: 37, until: 5, batches: 32 },
    { first: 3, count: 2, batches: 2 },
    { first: 3, count: 2, until: 5, every: 9, batches: 2 },
    { share: 0.5, until: 5, batches: 2 },
  );
  const rolling = { from: 2, first: 0, count: 37, until: 5, batches: 16 };
  expect(await built(ZONED, [...specs, { outages: [rolling, rolling] }])).toMatchSnapshot();
});

it("partitions, links, energy and churn", async () => {
  const early = { from: 1, until: 4, share: 0.1 };
  const specs: EnvironmentSpec[] = [
    {},
    { duplicateRatio: 0.01 },
    { partitions: [early, { from: 4, share: 0.3 }] },
    { partitions: [early, { from: 3, dc: 0 }] },
    { partitions: [{ from: 1, dc: 0 }, early] },
    { partitions: [{ from: 1 }] },
    { partitions: [{ ...early, dc: 0 }] },
    { uplinkKbps: 8 },
    { downlinkKbps: 9, queueMs: 5 },
    { queueMs: 5 },
    { awakeMilliwatts: 3 },
    { awakeMilliwatts: 3, sendMicrojoules: 2 },
    { sendMicrojoules: 2 },
    { awakeShare: 0.5 },
    { wakeEvery: 4 },
    { churn: { law: "exponential", session: "90 s" } },
    { churn: { session: 5, downtime: 2, state: "lost" } },
    { churn: { law: "exponential", session: 5, shape: 2 } },
    { churn: {} },
    { churn: { law: "trace", hour: 5 } },
  ];
  expect(await built(ZONED, specs)).toMatchSnapshot();
});

it("a network without zones on a round clock allows less", async () => {
  const specs = [
    ...outages({ dc: 0 }, { dc: 1 }, { share: 0.5 }, { share: 0.5, of: "dcs" }),
    ...outages({ first: 1, effect: "pause" }, { first: "a" }, { first: 1, from: "1 s" }),
    { awakeShare: 0.5, wakeEvery: 4 },
    { awakeMilliwatts: 3 },
    { downlinkKbps: 9, queueMs: 5 },
  ];
  expect(await built(PLAIN, specs)).toMatchSnapshot();
  const named = buildEnvironment(outages({ first: "a" })[0]!, { ...PLAIN, names: ["a", "b"] });
  expect(named.description).toEqual({ outages: "nodes a to a down from 2 rounds, state kept" });
});

it("groups of a duty cycle sleep in turns, and empty groups are left out", () => {
  const sleeps = dutyCycle(3, 0.25, { rounds: 20 }).map(({ nodes, from, until, every }) =>
    [nodes, from, until, every]
      .map((each) =>
        Object.values(each ?? {})
          .map(lineOf)
          .join("-"),
      )
      .join(" "),
  );
  // The groups 1, 4 and 8 have a node. They wake at 2, 8 and 16, and stay awake for 5 rounds.
  expect(sleeps).toEqual([
    "range-0-1 0 2 ",
    "range-0-1 7 22 20",
    "range-1-2 0 8 ",
    "range-1-2 13 28 20",
    "range-2-3 1 16 20",
  ]);
  const { description } = buildEnvironment({ awakeShare: 0.25, wakeEvery: "2 s" }, ZONED);
  expect(description).toEqual({ awakeShare: 0.25, wakeEvery: "2 s" });
});

it("spans of time are read, written and compared", async () => {
  const texts = [0, 1e9, 1e9 + 1, -1, "3 r", "0 ms", "0.5 ms", "999 ms", "1000 ms", "24 h", "-1 s"];
  const read = (text: string | number): string => durationText(parseDuration("at", text, "event"));
  expect(await outcomesOf(texts, read)).toMatchSnapshot();
  expect([1, 2, 3].map((ms) => isLater({ ms }, { ms: 2 }))).toEqual([false, false, true]);
  expect([isLater({ ms: 3 }, { rounds: 2 }), isLater({ rounds: 3 }, { ms: 2 })]).toEqual([
    false,
    false,
  ]);
});

it("traces of churn are read", async () => {
  const file = join(folder, "trace.csv");
  const sessions = ["7,5,9\n2,0,0.5\n\n7,1,5\n2,3,-1", "1,0,-1", "1,4,4", "1,-1,4", "1.5,1,4"];
  const texts = [...sessions, "1,1,4\n1,2", "1,1,4\n1,3,5", ""];
  const read = await outcomesOf(texts, (text) => {
    writeFileSync(file, `node,up_s,down_s\n${text}`);
    const spec = { churn: { law: "trace", file, hour: 5 } } as const;
    return { ...readChurnTrace(file), ...buildEnvironment(spec, PLAIN).description };
  });
  expect(read.replaceAll(file, "FILE")).toMatchSnapshot();
});
