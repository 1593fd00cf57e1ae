/** Small complete runs on threads: the order of their trials, their records, and how they stop early. */
import { availableParallelism } from "node:os";
import { describe, expect, it } from "vitest";
import type { Program } from "../protocols/program.js";
import type { RunRecord } from "../records/run/record.js";
import { planTrial } from "../simulator/engine/plan/plan.js";
import { INSTANCES_MAX } from "../optional/own-code/programs/instances.js";
import { limitsOf } from "../optional/own-code/programs/protocol.js";
import { resolveScenario } from "../simulator/scenario/resolve.js";
import type { ScenarioSettings } from "../simulator/scenario/schema.js";
import type { Scenario } from "../simulator/scenario/scenario.js";
import { runScenario as runShortOrWhole } from "./run-protocol.js";
import { slotsOf, runScenario, scenarioRecord, Session } from "./run-scenario.js";
import { slotsFor } from "./side-by-side.js";
import type { RunHooks, TrialProgress } from "./types.js";

function scenarioOf(settings: Partial<ScenarioSettings>): Promise<Scenario> {
  const given = { protocol: "push", nodes: 20, seed: 7, trials: 2, ...settings };
  return resolveScenario([{ settings: given, label: (field) => field }]).build();
}

/** The record, and the last progress of each trial by its name, such as "wasm 0/3". */
async function runOf(settings: Partial<ScenarioSettings>, hooks: RunHooks = {}) {
  const ends = new Map<string, TrialProgress>();
  const onProgress = (progress: TrialProgress): void => {
    const name = `${progress.backend} ${progress.trial}/${progress.trials}`;
    ends.delete(name);
    ends.set(name, progress);
    hooks.onProgress?.(progress);
  };
  const record = await runScenario(await scenarioOf(settings), { ...hooks, onProgress });
  return { record, ends, order: [...ends.keys()].join(", ") };
}

const seedsOf = ({ arms: variants }: RunRecord): string =>
  variants
    .map(({ backend, trials }) => `${backend} ${trials.map(({ seed }) => seed).join()}`)
    .join(" ");

describe("a run", () => {
  it("alternates the backends, compares them, and traces the first seed again", async () => {
    const goals = ["max(rounds) < 2 rounds"];
    const { record, ends, order } = await runOf(
      { trials: 3, goals, backend: "both" },
      { command: "run" },
    );
    expect(order).toBe("wasm 0/4, ts 0/4, ts 1/4, wasm 1/4, wasm 2/4, ts 2/4, wasm 3/4");
    expect(seedsOf(record)).toBe("wasm 7,8,9 ts 7,8,9");
    const [wasm, ts] = record.arms;
    const { digest, rounds } = wasm!.trials[0]!;
    expect(ends.get("ts 0/4")).toMatchObject({ round: rounds, coverage: 1 });
    expect(record).toMatchObject({
      status: "complete",
      command: "run",
      observed: { seed: 7, digest },
      agreement: { digestsEqual: true },
      comparison: { timed: true },
      goals: [{ state: "missed", trials: 3 }],
    });
    expect([record.id.length, "measures" in record]).toEqual([8, false]);
    const names = [
      ...Object.keys(wasm!.trials[0]!.metrics),
      "rounds",
      "elapsedMs",
      "nsPerNodeRound",
    ];
    expect(Object.keys(wasm!.summary)).toEqual(names);
    const ratios = ts!.trials.map(({ elapsedMs }, at) => elapsedMs / wasm!.trials[at]!.elapsedMs);
    const { ratio } = record.comparison.speedup!;
    expect(ratio >= Math.min(...ratios) && ratio <= Math.max(...ratios)).toBe(true);
  });

  it("keeps the order of the seeds when one backend runs trials in parallel", async () => {
    const network = { latency: "constant", latencyMs: 30 } as const;
    const given = { protocol: "swim-basic", backend: "ts", trials: 3, network } as const;
    const { record, ends } = await runOf({
      ...given,
      stop: { maxRounds: 2 },
      goals: ["max(rounds) > 1 r"],
    });
    expect(seedsOf(record)).toBe("ts 7,8,9");
    expect([...ends].map(([name, { round }]) => `${name} ${round}`).sort()).toEqual(
      [0, 1, 2].map((trial) => `ts ${trial}/4 2`),
    );
    expect(record).toMatchObject({
      observed: null,
      agreement: { digestsEqual: null },
      comparison: { speedup: null },
      goals: [{ state: "met", trials: 3 }],
    });
    // Nothing crashes, so the measures of a crash are left out.
    expect(Object.keys(record.measures!)).toContain("falseAlarmsPerNodeHour");
    expect(Object.keys(record.measures!)).not.toContain("allKnow");
  });

  it("keeps the finished trials when it is aborted", async () => {
    const stop = new AbortController();
    const failures: string[] = [];
    const onProgress = ({ trial, coverage }: TrialProgress): void => {
      if (trial === 1 && coverage === 1) stop.abort();
    };
    const hooks = {
      signal: stop.signal,
      onProgress,
      onFailure: (cause: string) => failures.push(cause),
    };
    const { record } = await runOf({ trials: 4, observe: false, backend: "both" }, hooks);
    expect(record).toMatchObject({
      status: "partial",
      observed: null,
      agreement: { digestsEqual: true },
    });
    expect([record.arms[0]!.trials.length, failures]).toEqual([1, []]);
  });
});

it("gives the same result for the settings of a library call and for their complete scenario", async () => {
  const settings = {
    protocol: "pull",
    nodes: 20,
    trials: 1,
    backend: "wasm",
    observe: false,
  } as const;
  const records = [
    await runShortOrWhole(settings),
    await runShortOrWhole(await scenarioOf({ ...settings, seed: 1 })),
  ];
  const [short, whole] = records.map(({ scenario, arms: variants }) => [
    scenario,
    variants[0]!.trials[0]!.digest,
  ]);
  expect(short).toEqual(whole);
});

it("stores a scenario with the parts that it has", async () => {
  const plain = Object.keys(scenarioRecord(await scenarioOf({})));
  const given = { protocol: "swim-basic", answer: ["rounds"], against: "b", crash: ["3@2s"] };
  const scenario = await scenarioOf(given);
  const record = scenarioRecord({
    ...scenario,
    protocol: { ...scenario.protocol, built: "a/key" },
  });
  expect(record.answer).toEqual(["rounds"]);
  const more = Object.entries(record).filter(([name]) => !plain.includes(name));
  expect(Object.fromEntries(more)).toEqual({
    steps: "key",
    against: "b",
    choices: { backgroundLoad: "on", targets: "round-robin" },
    endless: true,
    events: [{ name: "node 3 down", from: 2000, until: null }],
    recovery: { faultEnd: 2000, lasting: {}, spreadStart: 0 },
  });
});

it("runs trials in parallel only when they are small and not timed", async () => {
  const cores = availableParallelism();
  const scenario = await scenarioOf({ backend: "wasm", trials: 5000 });
  const slots = (more: Partial<Scenario>): number => slotsOf({ ...scenario, ...more });
  expect(slots({ nodes: 1e7 })).toBe(cores);
  expect(slots({ backends: ["wasm", "ts"] })).toBe(cores);
  const alone = [
    { nodes: 1e7 + 1 },
    { trials: 1 },
    { workers: cores },
    { answer: ["elapsedMs"] },
    { isTimed: true },
  ];
  expect(alone.map(slots)).toEqual([1, 1, 1, 1, 1]);
  const programs = (nodes: number, program: Partial<Program>): number =>
    slots({
      nodes,
      protocol: {
        ...scenario.protocol,
        programLimits: limitsOf({ instanceBytes: 1, ...program } as Program),
      },
    });
  expect([
    programs(2, {}),
    programs(INSTANCES_MAX - 1, {}),
    programs(2, { instanceBytes: 1e15 }),
  ]).toEqual([Math.min(cores, INSTANCES_MAX / 2), 1, 1]);
  expect([
    slotsFor(1, 1e7),
    slotsFor(1, 1e7 + 1),
    slotsFor(cores, 5),
    slotsFor(cores + 1, 5),
  ]).toEqual([cores, 1, 1, 1]);
});

it("compares the digests of an untimed run, without a warm-up or a running speed-up", async () => {
  const seen: TrialProgress[] = [];
  const { record } = await runOf({ trials: 3 }, { onProgress: (each) => seen.push(each) });
  expect(seen.filter(({ isWarmUp, speedup }) => isWarmUp ?? speedup)).toEqual([]);
  expect(seedsOf(record)).toBe("wasm 7,8,9 ts 7,8,9");
  expect(record).toMatchObject({
    agreement: { digestsEqual: true },
    comparison: { timed: false, speedup: { rounds: 3 } },
  });
});

it("marks the progress of warm-up trials, and of no others", async () => {
  const phases: string[] = [];
  const onProgress = ({ backend, trial, isWarmUp }: TrialProgress): void => {
    phases.push(`${backend} ${isWarmUp ? "warm-up" : trial}`);
  };
  await runOf({ backend: "both" }, { onProgress });
  expect([...new Set(phases)].join(", ")).toBe(
    "wasm warm-up, ts warm-up, wasm 0, ts 0, ts 1, wasm 1, wasm 2",
  );
});

it.each([
  ["replica-sync", 0.5, 0.5],
  ["replica-sync", 0.05, undefined],
  ["push", 0.5, undefined],
])(
  "a tiny run of %s that is not timed, and waits %d, records %s",
  async (protocol, share, kept) => {
    const scenario = await scenarioOf({ protocol, backend: "wasm" });
    const session = new Session(scenario, {});
    session.noteWait(() => share);
    const { comparison } = session.record({ plan: planTrial(scenario) });
    expect([comparison.timed, comparison.waitedShare]).toEqual([false, kept]);
  },
);
