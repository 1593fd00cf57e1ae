/** Every number of the rule for simulated rounds. Stored records are judged again, so these numbers must not move. */
import { describe, expect, it } from "vitest";
import { randomRound, rowOf } from "../../test/gate/random-rows.js";
import { hashOf, lineOf } from "../../test/outcomes.js";
import type { TimingRow } from "../records/timing/record.js";
import { explainLines } from "./verdicts/explain.js";
import { valueRound } from "./measures/timing/figures.js";
import { judge, type Evidence } from "./verdicts/judge.js";
import { childSeed, shuffled, uniform } from "./verdicts/random.js";
import { simulateRuns, simulate } from "./verdicts/simulation.js";
import { pairEstimate } from "../records/timing/estimate.js";
import { variantTime, varianceSplit } from "./verdicts/variance.js";
import { canariesOf, percent, plainVerdict, withVerdicts } from "./verdicts/verdicts.js";

it("a seed gives the same random values", () => {
  const random = uniform(-5);
  const cases = [
    random() * 2 ** 32,
    childSeed(-5, "né"),
    childSeed(-5, ""),
    shuffled([..."abcdefg"], random).join(""),
  ];
  expect(lineOf(cases)).toMatchSnapshot();
  expect(shuffled([1, 2], () => 0)).toEqual([2, 1]);
});

describe("the rule", () => {
  /** Changes near the floor, much and little noise, some wild rounds, and too few rounds. */
  function family(seed: number, rounds: number): Evidence[] {
    const random = uniform(seed);
    return Array.from({ length: 12 }, (_, row) => {
      const centre = 0.16 * (random() - 0.45);
      const noise = 0.2 * random() ** 2;
      const sample = (share: number) => (): number =>
        share * centre + noise * (random() - 0.5) * (random() < 0.1 ? 6 : 1);
      return {
        id: `row ${row}`,
        rounds: Array.from({ length: row === 0 ? seed % 5 : rounds }, sample(1)),
        confirmRounds: Array.from({ length: row === 1 ? 7 : 8 }, sample(random())),
        floor: [0.02, 0.02, 0.02, 0.01, 0.1, 0.11][row % 6]!,
      };
    });
  }

  it.each([
    [[4, 8, 14, 20], 8, 12],
    [[4, 8, 14, 20], 20, 2],
    [[8, 10], 10, 6],
    [[3, 5], 5, 6],
    [[7, 9], 9, 3],
  ])("with the looks %j judges %i rounds", (looks, rounds, count) => {
    const lines = Array.from({ length: count }, (_, seed) => {
      const judged = judge(family(seed, rounds), { looks, seed });
      const states = judged.map(
        ({ state, look, isOpen }) => `${state.slice(0, 3)}${look}${isOpen ? "?" : ""}`,
      );
      return `${states.join(" ")} ${hashOf(lineOf(judged))}`;
    });
    expect(lines.join("\n")).toMatchSnapshot();
  });

  it("counts a run once when rows of equal code are called slower", () => {
    // Only the recorded change decides whether code is equal; these rounds are all slower.
    const rounds = [randomRound(1, false, { change: 0.5 })];
    const recorded = [-0.01, 0.5].map((change) => ({ task: `${change}`, change, rounds }));
    expect(simulateRuns(recorded, { runs: 2, rows: 2, seed: 1 })).toMatchObject({
      falseRed: 1,
      found: 1,
    });
  });

  it("gives the same shares in simulations of a seed", () => {
    const noise = { sd: 0.01, noisyShare: 0.2, biasSd: 0.02 };
    const cells = [0, 0.03].map((change) =>
      simulate(noise, { runs: 11, rows: 3, change, seed: 2 }),
    );
    const recorded = [0, 0, 0.035].map((change, task) => ({
      task: `task ${task}`,
      change,
      rounds: Array.from({ length: 5 }, (_, seed) =>
        randomRound(9 * task + seed, false, { change, drift: 0.04 + 0.2 * (task % 2) }),
      ),
    }));
    expect(
      lineOf([...cells, simulateRuns(recorded, { runs: 13, rows: 3, seed: 4 })]),
    ).toMatchSnapshot();
  });
});

describe("a machine is unstable", () => {
  const disturbed = (steal: number | null, throttled: number | null): TimingRow => {
    const none = { ms: 0, majorBlocks: [] };
    const evidence = {
      order: { blocks: 4, overlaps: 0 },
      collections: { base: none, head: none },
      steal,
      throttled,
    };
    const round = randomRound(1, false);
    return {
      ...rowOf("a", 0),
      rounds: [
        { ...round, costMs: 100, evidence },
        ...Array.from({ length: 3 }, () => ({ ...round, costMs: 100 })),
      ],
    };
  };

  it("when more than 1 % of the time of all rounds was lost to a quota", () => {
    const rows = [
      disturbed(0.04, 0.04),
      disturbed(0.5, null),
      disturbed(null, 0.044),
      disturbed(null, 0.5),
      rowOf("a", 4),
    ];
    const verdicts = rows.map((row) => withVerdicts([row], { looks: [4], seed: 1 })[0]!.verdict);
    expect(verdicts).toMatchObject([
      { state: "equivalent", note: null },
      { state: "equivalent", note: null },
      { state: "inconclusive", note: "unstable: a quota throttled it 1.1 % of the time" },
      { state: "inconclusive", note: "unstable: a quota throttled it 12.5 % of the time" },
      { state: "equivalent", note: null },
    ]);
  });

  it("when a canary moved by more than its floor and than the noise of all canaries", () => {
    const lines = [0.002, 0.03, 0.1].map((drift) => {
      const changes = Array.from({ length: 40 }, (_, step) => -step / 400);
      const moved = changes.map((change) => {
        const others = [
          rowOf("canary/b", 5, { drift }),
          rowOf("canary/c", 2),
          rowOf("canary/d", 1),
        ];
        return canariesOf([rowOf("canary/a", 4, { change, drift: 0.02 }), ...others]);
      });
      const first = moved.find(([canary]) => !canary!.stable)!;
      return `others drift by ${drift}: ${lineOf(first)}`;
    });
    expect(lines.join("\n")).toMatchSnapshot();
  });
});

it("noise is split, and times have intervals", () => {
  const cases = [
    { noise: 0.05, drift: 0.06, quads: 9 },
    { noise: 0.001, drift: 0.2, quads: 2 },
    { noise: 0.2, drift: 0, quads: 5 },
  ];
  const lines = cases.flatMap((distribution, index) => {
    const row = rowOf("a", 6 - 2 * index, { ...distribution, confirms: 1 });
    const splits = [
      { base: 700, head: 100 },
      { base: 1, head: 1 },
    ].map((calls) => varianceSplit(row.rounds, calls));
    return [lineOf(splits), lineOf([variantTime(row, "A", 3), pairEstimate(row)])];
  });
  const short = [rowOf("a", 0), rowOf("a", 1, { quads: 1 }), rowOf("a", 1, { quads: 2 })];
  lines.push(lineOf(short.map(pairEstimate)), lineOf(variantTime(short[2]!, "B", 3)));
  expect(lines.join("\n")).toMatchSnapshot();
});

describe("an explanation", () => {
  const rule = { looks: [4, 8], seed: 1 };
  const explained = (row: TimingRow): string => {
    const rows = withVerdicts([row], rule);
    return `${explainLines(rows, rows[0]!, rule).join("\n")}\n${lineOf(rows[0]!.verdict)}`;
  };

  it("has all evidence of a row that ended early", () => {
    const row = rowOf("a", 4);
    const collections = {
      base: { ms: 1.25, majorBlocks: [1] },
      head: { ms: 4, majorBlocks: [0, 2] },
    };
    const evidence = {
      order: { blocks: 12, overlaps: 1 },
      collections,
      steal: null,
      throttled: null,
    };
    const base = {
      run: false,
      loop: "unknown",
      exports: { top: 2, all: 3 },
      deopts: 4,
      blocks: 9,
    } as const;
    const tiers = { base, head: { ...base, run: true, exports: { top: 0, all: 0 } } };
    const whole = {
      ...row,
      rounds: row.rounds.map((round, index) => (index === 0 ? { ...round, evidence } : round)),
      evidence: { allocated: { base: 7.6, head: 2.4 }, tiers },
      blockCallsHead: 64,
      halving: 0.52,
      overhead: 0.0123,
    };
    expect(explained(whole)).toMatchSnapshot();
  });

  it("covers few rounds, confirmations, figures and rows without times", () => {
    const exact = {
      kind: "exact",
      metric: "bytes",
      unit: "bytes",
      exact: { base: 5, head: 5 },
    } as const;
    const grown = Array.from({ length: 10 }, (_, seed) =>
      valueRound(
        { seed, confirms: seed >= 8 },
        { base: 2 + (seed % 2) / 100, head: 2.2 + seed / 500 },
      ),
    );
    const rows: TimingRow[] = [
      { ...rowOf("one", 1), halving: 0.5 },
      rowOf("two", 2, { noise: 0.1 }),
      { ...rowOf("slow", 0), rounds: grown, metric: "growth", unit: "x per doubling" },
      { ...rowOf("failed", 0), status: "failed", note: "it ended" },
      { ...rowOf("same", 0), ...exact },
      { ...rowOf("one seed", 1), ...exact, note: "a note" },
      { ...rowOf("seeds", 2, { change: -0.1 }), ...exact },
    ];
    expect(rows.map(explained).join("\n\n")).toMatchSnapshot();
    expect(plainVerdict({ ...rowOf("timed", 2), exact: exact.exact }).state).toBe("inconclusive");
    expect([0, Math.log(0.995)].map(percent)).toEqual(["+0.00 %", "-0.50 %"]);
  });
});
