/** The parts of a hunt that run no trial: schedules, their flags, the order of the search, lateness and shrinking. */
import { setImmediate as turn } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import type { Case, Fault, Finding } from "../records/record.js";
import { checkFaultKinds, FAULT_KINDS } from "../../../shared/fault-kinds.js";
import { isWeighted, randomCase, styleOf, withWeightedKinds } from "./cases.js";
import type { Outcome } from "./examination.js";
import { caseOf, settingsOf } from "./faults.js";
import { gapAt, relapseOf } from "./lateness.js";
import { search } from "./search.js";
import { keyOf, shrink } from "./shrink.js";
import { SCHEDULE_STAGES } from "./simpler.js";
import { isAllowed, type Space } from "./space.js";

const space: Space = {
  sizes: [3, 5, 7],
  allowsSize: () => true,
  kinds: FAULT_KINDS,
  unit: "ms",
  within: 60_000,
  opening: 20_000,
  cutsMax: 2,
  settings: {},
  laws: {
    always: [],
    eventually: [],
    staying: [],
    sometimes: [],
    within: 60_000,
    from: 0,
    excludedFaults: [],
  },
};
const cases = Array.from({ length: 220 }, (_, index) => randomCase(space, 7, index));
const indicesOf = (style: ReturnType<typeof styleOf>): number[] =>
  Array.from({ length: 450 }, (_, index) => index + 1).filter((index) => styleOf(index) === style);
const withFaults = (nodes: number, faults: Fault[]): Case => ({ ...cases[0]!, nodes, faults });

it("finds the last loss of a law that must stay true, if it was false after it was due", () => {
  const spans = [
    [1, 5],
    [8, 20],
    [23, null],
  ] as const;
  expect([10, 22, 23].map((due) => relapseOf(spans, due))).toEqual([20, 20, undefined]);
  expect(relapseOf([[1, 5]], 10)).toBe(5);
  expect([relapseOf([], 10), relapseOf([[12, null]], 10)]).toEqual([undefined, undefined]);
});

describe("random cases", () => {
  it("have all kinds of faults together, but at most six each", () => {
    const kinds = cases.map(({ faults }) => new Set(faults.map(({ kind }) => kind)));
    expect(new Set(kinds.flatMap((each) => [...each]))).toEqual(new Set(FAULT_KINDS));
    expect(Math.max(...kinds.map(({ size }) => size))).toBe(6);
    expect(cases[0]!.faults).toEqual([]);
  });

  it("prefer the faults that act on what the nodes use", () => {
    const countIn = (each: Space, kinds: string[]): number =>
      indicesOf("storm").filter((index) =>
        randomCase(each, 7, index).faults.some(({ kind }) => kinds.includes(kind)),
      ).length;
    const withDatagrams = withWeightedKinds(space, ["connection", "file"]);
    const withAll = withWeightedKinds(space, []);
    expect(countIn(withDatagrams, ["reset", "split", "slowdisk"])).toBe(0);
    expect(countIn(withAll, ["reset"])).toBeGreaterThan(1.5 * countIn(space, ["reset"]));
    expect(new Set(withAll.kinds)).toEqual(new Set(FAULT_KINDS));
    expect(withWeightedKinds({ ...space, kinds: ["reset"] }, ["connection"]).kinds).toEqual([
      "reset",
    ]);
    expect([0, 17, 18, 71, 72].map(isWeighted)).toEqual([false, false, true, true, false]);
  });

  it("are read back from their flags", () => {
    for (const one of cases) {
      const { nodes, seed } = one;
      const again = caseOf({ ...settingsOf(one), nodes, seed }, "ms");
      expect(settingsOf(again)).toEqual(settingsOf(one));
      expect(new Set(again.faults)).toEqual(new Set(one.faults));
    }
  });

  it("are read from other spellings of their flags", () => {
    const given = { nodes: 3, seed: 1, partition: ["1:out@1.5s..2000ms"], lossy: ["0.07@3s..4s"] };
    expect(caseOf(given, "ms").faults).toEqual([
      { kind: "cut", first: 1, count: 1, from: 1500, until: 2000, direction: "out" },
      { kind: "loss", first: 0, count: 1, from: 3000, until: 4000, amount: 7 },
    ]);
  });

  it("have kinds that any spelling names", () => {
    const given = ["lossy", "loss", "duplicate", "duplicates", "pause"];
    expect(checkFaultKinds("faults", given).join(" ")).toBe(
      "loss loss duplicates duplicates pause",
    );
    expect(() => checkFaultKinds("faults", ["restart"])).toThrow(
      /one of crash, .*lossy, duplicate.*got "restart"/,
    );
  });

  it.each([undefined, null])("refuse %s as a kind, and name it", (given) => {
    expect(() => checkFaultKinds("faults", [given])).toThrow(`got ${given}`);
  });

  it("leave a flag that no hunt writes among the settings", () => {
    const given = { nodes: 3, seed: 1, crash: ["leader@5s"], pause: ["1@2s..3s"] };
    expect(caseOf(given, "ms")).toMatchObject({
      faults: [{ kind: "pause", first: 1, count: 1, from: 2000, until: 3000 }],
      settings: { crash: ["leader@5s"] },
    });
  });

  it("hit a node just after a rare change of its view, and keep what led to it", () => {
    const cause: Fault = { kind: "loss", first: 0, count: 1, from: 100, until: 200, amount: 50 };
    const ticks = Array.from({ length: 200 }, (_, at) => ({ at: 1000 + at, node: 0, part: "n" }));
    const changes = [...ticks, { at: 9000, node: 4, part: "vote" }];
    const earlier = { case: withFaults(7, [cause]), changes };
    const later = indicesOf("mixed").map((index) => randomCase(space, 7, index, earlier));
    const hits = later.filter(({ faults }) =>
      faults.some(({ from, first, count }) => from === 9001 && first === 4 && count === 1),
    );
    expect(hits.length).toBeGreaterThan(5);
    for (const { faults, seed } of later)
      expect([faults[0], seed]).toEqual([cause, cases[0]!.seed]);
  });

  it("pursue a change to the next node, and end the fault before", () => {
    const poor: Fault = { kind: "loss", first: 0, count: 1, from: 1, until: 30_000, amount: 20 };
    const cut: Fault = { kind: "partition", first: 0, count: 1, from: 1000, until: 20_000 };
    // The first values, a change of the node that is cut off, and a reaction.
    const changes = [
      [0, 0],
      [0, 2],
      [3000, 0],
      [5000, 2],
    ].map(([at, node]) => ({ at: at!, node: node!, part: "role" }));
    const earlier = { case: withFaults(3, [poor, cut]), changes };
    let earlierEnds = 0;
    for (const index of indicesOf("pursuit")) {
      const { faults } = randomCase({ ...space, kinds: ["partition", "loss"] }, 7, index, earlier);
      // A short fault waits for the end of the one before, and no change is left then.
      if (faults.length !== 3 || faults[1]!.until !== faults[2]!.from - 1) continue;
      expect(faults[2]).toMatchObject({ kind: "partition", first: 2, count: 1 });
      expect(faults[2]!.from).toBeGreaterThan(5000);
      earlierEnds++;
    }
    expect(earlierEnds).toBeGreaterThan(100);
  });

  it.each(FAULT_KINDS)("are allowed in each style with %s alone, also in few rounds", (kind) => {
    const small: Space = { ...space, kinds: [kind], within: 3, opening: 1 };
    const changes = [0, 1, 2].map((at) => ({ at, node: 1, part: "" }));
    for (const each of [small, { ...space, kinds: [kind] }]) {
      let last = randomCase(each, 7, 0);
      for (let index = 1; index < 36; index++) {
        last = randomCase(each, 7, index, { case: last, changes });
        expect(isAllowed(each, last), JSON.stringify(last)).toBe(true);
      }
    }
  });

  it("have many faults in a storm", () => {
    const counts = indicesOf("storm").map((index) => randomCase(space, 7, index).faults.length);
    expect(Math.min(...counts)).toBeGreaterThan(1);
    expect(counts.filter((count) => count > 10).length).toBeGreaterThan(counts.length / 3);
  });
});

it("the search gives the same cases in order, whichever ends first", async () => {
  const searched = async (ahead: number): Promise<Case[]> => {
    const all: Case[] = [];
    for await (const each of search({
      cases: 22,
      chainLength: 4,
      ahead,
      caseAt: (index, earlier) => randomCase(space, 3, index, earlier),
      async examine({ seed }, index) {
        for (let left = (7 * index) % 5; left > 0; left--) await turn();
        return { changes: [{ at: seed % 9000, node: 1, part: "" }] } as unknown as Outcome;
      },
    }))
      all.push(each.case);
    return all;
  };
  const alone = await searched(1);
  expect(alone).toHaveLength(22);
  expect(await searched(5)).toEqual(alone);
});

it.each<[string, [number, number | null][], unknown]>([
  ["holds", [[5, null]], undefined],
  ["comes true just then", [[40, null]], undefined],
  ["never held", [], { from: 10, until: null }],
  ["was lost before the last fault", [[1, 4]], { from: 10, until: null }],
  ["comes true later", [[70, null]], { from: 10, until: 70 }],
  // prettier-ignore
  ["holds now and then", [[12, 38], [41, 50]], { from: 38, until: 41 }],
])("the gap at 40 of a law that %s", (_, spans, gap) => {
  expect(gapAt(spans, 40, 10)).toEqual(gap);
});

describe("shrinking", () => {
  const finding: Finding = { kind: "always", law: "a law", message: "" };
  const shrunk = (first: Case, breaks: (one: Case) => boolean, width: number) =>
    shrink(
      { case: first, finding },
      {
        stages: SCHEDULE_STAGES,
        isAllowed: (one) => isAllowed(space, one),
        test: (one) => Promise.resolve(breaks(one) ? finding : undefined),
        width,
        triesMax: 500,
        isOver: () => false,
      },
    );

  it("leaves one round fault of a crowd, with any number of workers", async () => {
    const isNeeded = ({ kind, from, until = 0 }: Fault): boolean =>
      (kind === "crash" || kind === "wipe") && from > 2500 && until - from > 1200;
    const breaks = ({ nodes, faults }: Case): boolean => nodes >= 3 && faults.some(isNeeded);
    const failing = cases.filter(breaks).slice(0, 12);
    expect(failing).toHaveLength(12);
    for (const first of failing) {
      const alone = await shrunk(first, breaks, 1);
      expect(alone).toMatchObject({
        isSmallest: true,
        case: { nodes: 3, faults: [{ kind: "crash", count: 1 }] },
      });
      const { from, until } = alone.case.faults[0]!;
      expect([from % 1000, from <= 5000, until! - from]).toEqual([0, true, 2000]);
      expect(await shrunk(first, breaks, 4)).toEqual(alone);
    }
  });

  it("keeps two faults, and the short time between them, when the failure needs that", async () => {
    const first = withFaults(5, [
      { kind: "pause", first: 3, count: 2, from: 7321, until: 9876 },
      { kind: "slow", first: 0, count: 1, from: 8000, until: 8100, amount: 333 },
      { kind: "crash", first: 4, count: 1, from: 9911, until: 9930 },
    ]);
    const breaks = ({ faults }: Case): boolean => {
      const [pause, crash] = ["pause", "crash"].map((name) =>
        faults.find(({ kind }) => kind === name),
      );
      const gap = (crash?.from ?? NaN) - (pause?.until ?? NaN);
      return gap > 0 && gap < 50;
    };
    const { case: simplest } = await shrunk(first, breaks, 2);
    expect([simplest.nodes, simplest.faults.map(({ kind }) => kind)]).toEqual([
      2,
      ["pause", "crash"],
    ]);
    expect(simplest.faults.flatMap(({ from, until }) => [from % 10, until! % 10])).toEqual([
      0, 0, 0, 0,
    ]);
  });

  it("takes errors of one place as one failure, and laws with numbers as several", () => {
    const dies = (law: string, place: string): string =>
      keyOf({ kind: "throws", law, message: "", stack: [place] });
    expect(dies("no peer Qmabc", "a.ts:3")).toBe(dies("no peer Qmxyz", "a.ts:3"));
    expect(dies("no peer", "a.ts:3")).not.toBe(dies("no peer", "a.ts:9"));
    expect(keyOf({ ...finding, law: "law 1" })).not.toBe(keyOf({ ...finding, law: "law 2" }));
  });
});
