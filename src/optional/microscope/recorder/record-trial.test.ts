/** Whole recordings of small trials: each message with its fate and its cause, and each change of knowledge. */
import { join } from "node:path";
import { expect, it } from "vitest";
import { hashOf } from "../../../../test/outcomes.js";
import { RECORDED_MESSAGES_MAX, type Recording } from "../records/record.js";
import { packageRoot } from "../../../shared/artifacts.js";
import { loadProgram } from "../../own-code/run/own-program.js";
import { resolveScenario } from "../../../simulator/scenario/resolve.js";
import type { ScenarioSettings } from "../../../simulator/scenario/schema.js";
import { checkRecordable, recordTrial } from "./record-trial.js";

type Settings = Partial<ScenarioSettings>;

async function recordingOf(settings: Settings): Promise<Recording> {
  const layer = {
    settings: { stop: { maxRounds: 6 }, ...settings },
    label: (field: string) => field,
  };
  return (await recordTrial(await resolveScenario([layer]).build(), 1)).recording;
}

const delays = { latency: "uniform", latencyMsMin: 20, latencyMsMax: 400 } as const;
const clock = { tickMs: 10 };
const faults = {
  duplicateRatio: 0.2,
  outages: [
    { from: 1, until: 3, share: 0.3, state: "lost" },
    { from: 2, until: 4, share: 0.3, effect: "pause" },
  ],
  partitions: [{ from: 2, until: 5, share: 0.4 }],
} satisfies Settings["environment"];
const lossy = { lossRatio: 0.25 };

const CASES: Readonly<Record<string, Settings>> = {
  "lost pushes": { protocol: "push", nodes: 40, parameters: { fanout: 2 }, network: lossy },
  "requests and copies": { protocol: "push-pull", nodes: 9, network: lossy },
  "three messages": { protocol: "push-pull-3msg", nodes: 9, network: lossy },
  "own fields": { protocol: "median-counter", nodes: 9, environment: { duplicateRatio: 0.3 } },
  "values of nodes": { protocol: "push-sum", nodes: 5, network: lossy },
  "rows of bits": { protocol: "anti-entropy", nodes: 7, network: lossy },
  faults: {
    protocol: "push-pull",
    nodes: 11,
    network: { ...delays, ...lossy },
    clock,
    environment: faults,
  },
  "only a pause": {
    protocol: "pull",
    nodes: 7,
    network: delays,
    clock,
    environment: { outages: faults.outages.slice(1) },
  },
  "spread subjects": { protocol: "swim-basic", nodes: 11, parameters: { subjects: 3 }, clock },
  "a table of subjects": {
    protocol: "swim-basic",
    nodes: 11,
    parameters: { subjects: 3 },
    clock,
    crash: ["4@1s"],
  },
  writers: { protocol: "chitchat-scuttlebutt", nodes: 7, parameters: { writers: 2 } },
  "kinds over links": {
    protocol: "eth-tx-sqrt",
    nodes: 12,
    network: { degree: 3, ...delays },
    clock,
  },
  "shared fields": { protocol: "raft-gossip", nodes: 6, clock, stop: { maxRounds: 2 } },
};

it.each(Object.keys(CASES))("records %s", async (name) => {
  const { heading, events } = await recordingOf(CASES[name]!);
  const kinds = events.map((event) => {
    if ("message" in event) return event.lost === undefined ? event.kind : `lost ${event.lost}`;
    return "is" in event ? event.is : Object.keys(event).find((key) => !/^(at|node)$/.test(key))!;
  });
  const counts = Object.entries(Object.groupBy(kinds.sort(), String)).map(
    ([kind, list]) => `${list!.length} ${kind}`,
  );
  const digest = hashOf([Object.keys(heading.kinds ?? {}), heading.isWhole, events]);
  expect(`${heading.until} ${heading.unit}: ${counts.join(", ")}; ${digest}`).toMatchSnapshot();
});

it("records a push between two nodes", async () => {
  expect((await recordingOf({ protocol: "push", nodes: 2 })).events).toMatchSnapshot();
});

it("ends a recording at its largest number of messages", async () => {
  const given = { protocol: "push", nodes: 100, parameters: { fanout: 64 }, crash: ["3@1"] };
  const partitions = [{ from: 0, share: 0.02 }];
  const { heading, events } = await recordingOf({
    ...given,
    environment: { partitions },
    stop: {},
  });
  const numbers = events.flatMap((event) => ("message" in event ? [event.message] : []));
  expect(heading.isWhole).toBe(false);
  expect(numbers.at(-1)).toBeLessThanOrEqual(RECORDED_MESSAGES_MAX);
});

it("names messages by their kind of traffic where a protocol has no names", async () => {
  const layer = {
    settings: { protocol: "swim-basic", nodes: 7, clock, crash: ["3@0"] },
    label: String,
  };
  const { protocol, ...scenario } = await resolveScenario([layer]).build();
  const unnamed = {
    ...scenario,
    protocol: { ...protocol, messages: {} },
    stop: { coverage: 1, maxRounds: 3 },
  };
  const { events } = (await recordTrial(unnamed, 1)).recording;
  const kinds = new Set(events.flatMap((event) => ("message" in event ? [event.kind] : [])));
  expect([...kinds].sort().join(", ")).toMatchInlineSnapshot(`"request, request 3"`);
});

it("ends a recording at the time and the node at which a program breaks its law", async () => {
  const { id } = await loadProgram(join(packageRoot, "test", "programs", "faults.wasm"));
  const { heading, events } = await recordingOf({
    protocol: id,
    nodes: 5,
    parameters: { fault: 4 },
    clock,
  });
  expect(events.at(-1)).toEqual({ at: 2150, node: 3, broken: "law 7" });
  expect(heading).toMatchObject({ until: 2150, isWhole: true });
});

it("records why a node of a program died", async () => {
  const { id } = await loadProgram(join(packageRoot, "test", "programs", "faults.wasm"));
  const { events } = await recordingOf({ protocol: id, nodes: 5, parameters: { fault: 1 }, clock });
  const cause = expect.stringMatching(/^unreachable in .*, in timer\(\)$/) as unknown;
  expect(events.filter((event) => "is" in event)).toEqual([
    { at: 2150, node: 3, is: "down", cause },
  ]);
});

it("records up to 100 nodes", () => {
  expect(() => checkRecordable(100)).not.toThrow();
  expect(() => checkRecordable(101)).toThrow("at most 100 nodes, got 101");
});
