/** The exact run is the reference for the model, so its own outcomes are stored. They must change only on purpose. */
import { expect, it } from "vitest";
import { hashOf } from "../../../test/outcomes.js";
import { runExactly, type ExactSettings } from "./exact-run.js";

const base: ExactSettings = {
  nodes: 9,
  events: 1,
  eventIntervalMs: 7,
  eventBytes: 100,
  bufferTimes: 512,
  transmitLimit: 4,
  gossipMs: 10,
  gossipNodes: 2,
  latencyMs: 3,
  lossRatio: 0,
  untilMs: 400,
  pushPullMs: 0,
};

it("lets two nodes pass an event to each other until each has used its transmits", () => {
  const two = { ...base, nodes: 2, gossipMs: 1, transmitLimit: 3 };
  expect(runExactly(two, 1)).toEqual({
    spreadMs: [3],
    deliveredShare: 1,
    copiesPerDelivery: 3,
    tooOld: 0,
    queueDepthMax: 1,
  });
  // The first copy arrives in millisecond 3, and a run of 3 ms ends before it.
  expect(runExactly({ ...two, untilMs: 3 }, 1)).toMatchObject({
    spreadMs: [Infinity],
    deliveredShare: 0.5,
  });
});

const many = { events: 30, eventIntervalMs: 2 };
const CASES: Readonly<Record<string, Partial<ExactSettings>>> = {
  "one event": {},
  losses: { events: 5, lossRatio: 0.4 },
  // 3 x (463 + 3) + 2 = 1400.
  "three events fill a packet": { ...many, eventBytes: 463 },
  "one event in a packet": { ...many, eventBytes: 697 },
  "two events in a packet": { ...many, eventBytes: 464, transmitLimit: 3 },
  "a short buffer": { ...many, bufferTimes: 2 },
  exchanges: { ...many, lossRatio: 0.7, transmitLimit: 1, pushPullMs: 26, bufferTimes: 5 },
  "an exchange in each interval": { events: 4, lossRatio: 0.9, pushPullMs: 10 },
  "more peers than nodes": { events: 3, nodes: 3, gossipNodes: 5 },
};

it("keeps its stored outcomes", () => {
  const lines = Object.entries(CASES).map(([name, settings]) => {
    const outcomes = [1, 2, 3].map((seed) => runExactly({ ...base, ...settings }, seed));
    const { spreadMs, deliveredShare, tooOld, queueDepthMax } = outcomes[0]!;
    const first = `${spreadMs[0]} ms, ${deliveredShare.toFixed(3)} delivered, ${tooOld} too old`;
    return `${name}: ${first}, queue ${queueDepthMax}, ${hashOf(outcomes)}`;
  });
  expect(lines.join("\n")).toMatchSnapshot();
});
