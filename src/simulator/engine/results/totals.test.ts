/** The counters of two workers are written by hand. The tests check the totals of each step, and the end of the trial. */
import { describe, expect, it } from "vitest";
import * as CONTEXT from "../../../../assembly/runtime/layout/context.js";
import {
  ACTIVE,
  BYTES,
  CARRIED,
  COUNTERS,
  CROSS_DC,
  CROSS_RACK,
  INFORMED,
  KIND_COUNTS,
  LAST_TICK,
  LIVE,
  LIVE_INFORMED,
  LOST,
  REDUNDANT,
  REQUESTED,
  REQUESTS_ARRIVED,
  REQUESTS_LOST,
  SENT,
  UNDER_WAY,
  WAITING,
} from "../../../../assembly/runtime/layout/counters.js";
import { settingsOf } from "../../../../bench/inline-trial.js";
import type { Backend } from "../../../kernels/backend/backend.js";
import { Cells } from "./cells.js";
import { COUNT_RING } from "../plan/engine-fields.js";
import type { TrialPlan } from "../plan/plan.js";
import { prepareTrial } from "../plan/prepare.js";
import { Ending, type Question } from "../ending.js";
import { Totals } from "./totals.js";
import { TrialRun } from "../trial-run.js";

const NODES = 100;
const STEP_TICKS = 2;
const EVENTS = { kind: "event", tickMs: 1, periodTicks: 20, timer: "periodic" } as const;
const ROUNDS = { kind: "round", tickMs: 0, periodTicks: 2, timer: "periodic" } as const;

type Counts = Readonly<Record<number, number>>;

/** A run of two workers. No test here reads its digest. */
function runOf(changed: Partial<TrialPlan>, reachable = NODES, protocol = "push"): TrialRun {
  const nodes = changed.nodes ?? NODES;
  const given = settingsOf({ protocol, nodes, clock: EVENTS, observe: true }, 2);
  const { plan, memory } = prepareTrial(given);
  const task = { plan: { ...plan, ...changed }, seed: 1, origin: 0, reachable, worker: 0 };
  const backend = { kernels: { digestRange: () => undefined } } as unknown as Backend;
  return new TrialRun({ ...task, digestEachRound: false, now: () => 0 }, backend, memory);
}

function trial(changed: Partial<TrialPlan> = {}, reachable = NODES, question?: Question) {
  const run = runOf(changed, reachable);
  const ending = new Ending(run, question);
  const totals = new Totals(run, STEP_TICKS);
  let step = 0;
  /** @param gains nodes that each worker informed in each tick */
  const close = (counts: readonly Counts[], gains: number[][] = [], covered?: number) => {
    for (const worker of [0, 1]) {
      const table = worker * COUNT_RING + (step % COUNT_RING);
      const values = Array.from({ length: COUNTERS }, (_, at) => counts[worker]?.[at] ?? 0);
      run.doubles.set(values, run.at("counts") / 8 + table * COUNTERS);
      run.doubles.set(gains[worker] ?? [0, 0], run.at("gains") / 8 + table * STEP_TICKS);
    }
    const activity = totals.close(step++, covered);
    return ending.after(totals.rounds, activity);
  };
  /**
   * Closes the given steps, and then steps with the counts `later`.
   * @returns "quiescent in step 3"
   */
  const end = (steps: readonly Counts[], later: Counts = {}): string => {
    for (let index = 0; index < 400; index++) {
      const reason = close([steps[index] ?? later]);
      if (reason !== undefined) return `${reason} in step ${index + 1}`;
    }
    return "no end";
  };
  return { run, totals, close, end };
}

const mortal = { environment: { ...runOf({}).task.plan.environment, mortal: true } };

describe("the totals of a step", () => {
  it("add the counters of all workers", () => {
    const { run, totals, close } = trial();
    const one = { [SENT]: 4000, [REQUESTED]: 2000, [UNDER_WAY]: 7000, [LOST]: 1 };
    const arrived = { [REQUESTS_LOST]: 2, [REDUNDANT]: 4, [REQUESTS_ARRIVED]: 8 };
    const bytes = { [BYTES]: 5, [CARRIED]: 6, [CROSS_DC]: 7 };
    const other = { [SENT]: 1, [INFORMED]: 16, [UNDER_WAY]: -62, [CROSS_RACK]: 9 };
    close([
      { ...one, ...arrived },
      { ...bytes, ...other },
    ]);
    close([{ [LOST]: 38, [UNDER_WAY]: -38 }]);
    expect(run.series).toEqual({
      time: [2, 4],
      informed: [17, 17],
      sent: [4001, 0],
      requests: [2000, 0],
      lost: [1, 38],
      redundant: [4, 0],
      bytes: [5, 0],
      inFlight: [6938, 6900],
      live: [],
      returning: [],
      returningInformed: [],
      carriedBytes: [6, 0],
      crossDcBytes: [7, 0],
      crossRackBytes: [9, 0],
      measures: {},
    });
    expect(totals.rounds).toBe(0.2);
  });

  it("have the ticks in which nodes were informed", () => {
    const { totals, close } = trial();
    expect([totals.rounds, totals.spread.lastInformedTick]).toEqual([0, 0]);
    close([{ [INFORMED]: 1 }], [[1, 0]]);
    for (let step = 1; step < 5; step++) close([]);
    close(
      [{ [INFORMED]: 2 }, { [INFORMED]: 7 }],
      [
        [0, 2],
        [3, 4],
      ],
    );
    expect(totals.spread.points).toMatchObject({ ticks: [0, 10, 11], informed: [2, 5, 11] });
    expect(totals.spread.lastInformedTick).toBe(11);
  });

  it("count back from the nodes that the model covers, or take the tick that it reports", () => {
    const { totals, close } = trial();
    close([{ [INFORMED]: 3 }], [[1, 2]], 5);
    close([{}, { [LAST_TICK]: 3 }], [], 6);
    close([], [], 7);
    expect(totals.spread.points).toMatchObject({ ticks: [0, 1, 2, 6], informed: [3, 5, 6, 7] });
  });

  it("count only nodes that are up where nodes can be down", () => {
    const { run, totals, close } = trial(mortal);
    const up = { [LIVE]: 30, [LIVE_INFORMED]: 4, [INFORMED]: 3 };
    close([up], [[3, 0]]);
    expect([run.series.live, run.series.informed]).toEqual([[30], [4]]);
    expect(totals.spread.points).toEqual({ ticks: [0], informed: [4], live: [30] });
    const model = trial({ ...mortal, protocolFields: ["rows"] });
    model.close([up], [], 9);
    expect(model.run.series.informed).toEqual([9]);
  });

  it("have messages and bytes of each kind, for one node and since the start", () => {
    const { run, close } = trial({ kinds: ["ping", "pong"] });
    const first = KIND_COUNTS + 2;
    const counts = { [first]: 100, [first + 1]: 200, [first + 2]: 300, [first + 3]: 400 };
    close([counts]);
    close([counts, counts]);
    expect(run.series.measures).toEqual({
      messagesPing: [0, 1, 3],
      bytesPing: [0, 2, 6],
      messagesPong: [0, 3, 9],
      bytesPong: [0, 4, 12],
    });
  });
});

describe("a trial ends", () => {
  const lostCopy = { [SENT]: 1, [LOST]: 1 };
  const flyingCopy = { [SENT]: 1, [UNDER_WAY]: 1 };
  const lostRequest = { [REQUESTED]: 1, [REQUESTS_LOST]: 1 };
  const informing = (count: number): Counts => ({ [SENT]: count, [INFORMED]: count });
  const poisson = { ...EVENTS, timer: "poisson" } as const;
  const stop = { coverage: 0.495, maxRounds: 3 };
  const dies = { dies: true, delayTicksMax: 50 };

  // A period has 10 steps.
  it.each<[string, Partial<TrialPlan>, Counts[], string]>([
    ["with a silent round", { clock: ROUNDS }, [lostCopy, lostRequest], "quiescent in step 3"],
    ["after two silent periods", {}, [], "quiescent in step 20"],
    ["two periods after a request", {}, [{}, {}, lostRequest], "quiescent in step 23"],
    ["not while a copy is under way", {}, [flyingCopy], "no end"],
    ["not while a model rests", { rests: true }, [], "no end"],
    ["after 16 silent Poisson periods", { clock: poisson }, [], "quiescent in step 160"],
    ["at its coverage", { stop }, [informing(48), informing(1)], "coverage in step 2"],
    ["at its last round", { stop, rests: true }, [], "round-limit in step 30"],
    [
      "only at its last round without an end",
      { stop, endless: true, rests: true },
      [informing(99)],
      "round-limit in step 30",
    ],
    [
      "with the round in which a rumor has died",
      { ...dies, clock: ROUNDS },
      [informing(99), { [ACTIVE]: 1 }, { [ACTIVE]: 1, ...lostCopy }, lostRequest],
      "coverage in step 4",
    ],
    [
      "not while a timer may wake a rumor",
      { ...dies, rests: true },
      new Array(400).fill({ [WAITING]: 16 }),
      "no end",
    ],
    ["two periods after a rumor has died", dies, [{ [ACTIVE]: 1 }], "quiescent in step 21"],
    ["after the longest delay of a dead rumor", dies, [flyingCopy], "quiescent in step 27"],
    ["after 16 Poisson periods", { ...dies, clock: poisson }, [], "quiescent in step 160"],
    [
      "when nothing waits on links",
      { ...dies, linkWords: 1 },
      [{ [WAITING]: 1 }, lostCopy, { [WAITING]: 2 }],
      "quiescent in step 4",
    ],
  ])("%s", (_, plan, steps, expected) => {
    expect(trial(plan).end(steps)).toBe(expected);
  });

  it("when all nodes are informed that can be reached, also where nodes can be down", () => {
    expect(trial({}, 5).end([informing(3), informing(1)])).toBe("quiescent in step 2");
    const up = { ...lostCopy, [LIVE]: 50, [LIVE_INFORMED]: 5 };
    expect(trial(mortal, 5).end([], up)).toBe("quiescent in step 1");
    expect(trial(mortal, 6).end([], up)).toBe("no end");
    expect(trial(mortal).end([up, { ...up, [LIVE]: 5 }])).toBe("coverage in step 2");
  });

  const goesOn = { patienceRounds: 2, mostRounds: 9 };
  const usual = { stop: { coverage: 1, maxRounds: 3, goesOn }, rests: true };

  it("after its default length only when coverage has stopped growing", () => {
    const slowly = (steps: number): Counts[] => new Array<Counts>(steps).fill(informing(1));
    expect(trial(usual).end(slowly(5))).toBe("round-limit in step 30");
    expect(trial(usual).end(slowly(35))).toBe("round-limit in step 60");
    expect(trial(usual).end(slowly(95))).toBe("round-limit in step 90");
    const chosen = { ...usual, stop: { coverage: 1, maxRounds: 3 } };
    expect(trial(chosen).end(slowly(95))).toBe("round-limit in step 30");
  });

  it.each<[string, (step: number) => number, boolean, string]>([
    ["when nothing is open", () => 0, false, "round-limit in step 30"],
    ["when what is open stays open", () => 5, false, "round-limit in step 30"],
    ["when it has fallen to 0", (step) => Math.max(0, 44 - step), false, "round-limit in step 44"],
    [
      "when it has stopped falling",
      (step) => Math.max(9, 44 - step),
      false,
      "round-limit in step 60",
    ],
    ["when it only goes up and down", (step) => 5 + (step % 2), false, "round-limit in step 30"],
    [
      "with its answer, if it asks for that",
      (step) => Math.max(0, 7 - step),
      true,
      "coverage in step 7",
    ],
  ])("of a model without an end %s", (_, open, endsWhenAnswered, expected) => {
    let step = 0;
    const question = { endsWhenAnswered, unanswered: 0 };
    const { close } = trial({ ...usual, endless: true }, NODES, question);
    let reason: string | undefined;
    while (reason === undefined) {
      question.unanswered = open(++step);
      reason = close([], [], NODES);
    }
    expect(`${reason} in step ${step}`).toBe(expected);
  });
});

it("combines the cells of all shards, and keeps those of the start", () => {
  const run = runOf({ nodes: 3000 }, NODES, "push-sum");
  const cells = (["sum", "min", "max"] as const).map((combine) => ({ name: combine, combine }));
  const derive = (now: readonly number[], first: readonly number[]) => {
    return { grown: now[0]! - first[0]! };
  };
  const measures = { cells, covered: 2, derive, summary: () => ({}) };
  const all = new Cells(run, measures, { nodes: 3000, parameters: [] });
  const context = run.at("contexts");
  const fill = (parity: number, rows: readonly number[][]): void => {
    rows.forEach((row, shard) => {
      all.beginShard(context, shard, parity);
      const at = run.words[context / 4 + CONTEXT.CELLS_AT]! / 8;
      expect([...run.doubles.subarray(at, at + 3)]).toEqual([0, Infinity, -Infinity]);
      run.doubles.set(row, at);
    });
  };
  const own = run.at("allCells") / 8;
  const kept = (): number[] => [...run.doubles.subarray(own - 1, own + 7)];
  all.clear();
  expect(kept()).toEqual([0, ...new Array<number>(6).fill(NaN), 0]);
  fill(1, [
    [1, 5, 7],
    [2, 3, 9],
    [4, 6, 8],
  ]);
  fill(0, [
    [10, 2, 1],
    [20, 3, 2],
    [40, 4, 3],
  ]);
  expect([all.finishSample(1, true), all.finishSample(0, false)]).toEqual([9, 3]);
  expect(kept()).toEqual([0, 7, 3, 9, 70, 2, 3, 0]);
  expect(run.series.measures).toEqual({ grown: [0, 63] });
  fill(0, [[0, 0, 0]]);
});
