/** The error of a full filter against its formula, and the deliveries that it costs against those of an exact set. */
import { describe, expect, it } from "vitest";
import { completeGraph, inlineExecutor, type InlineOptions } from "../../../bench/inline-trial.js";
import { falsePositiveRate } from "../../library/filters/sizing.js";
import { mean } from "../../shared/statistics/sum.js";
import { buildEnvironment } from "../../simulator/network/environment.js";
import { onlyInFull, sample } from "../../../test/sample.js";

const EXACT = 0;
const CLASSIC = 2;
const ROTATING = 3;
const SALTS = [
  ["own", 0],
  ["shared", 1],
] as const;

type Rule = Readonly<Record<string, number>>;

/** @returns a function that gives the mean of a measure over the trials */
async function meansOf(parameters: Rule, trials: number, options: Partial<InlineOptions> = {}) {
  const all = { protocol: "rumor-stream", nodes: 40, parameters, ...options };
  const executor = await inlineExecutor("wasm", all);
  const results = Array.from({ length: trials }, (_, index) => executor.runTrial(index + 1));
  return (name: string): number =>
    mean(results, ({ inspected, series }) => inspected![name] ?? series.measures[name]!.at(-1)!);
}

const splitBlockRate = (bits: number, ids: number): number =>
  falsePositiveRate({ kind: "split-block", bits, probes: 8, blockBits: 256 }, ids);

describe.each(sample(SALTS, 1))("falsePositiveRate with %s salt", (_, salt) => {
  /** The rate, divided by what is expected. */
  const ratioOf = async (rule: Rule, trials: number, expected: number): Promise<number> =>
    (await meansOf({ fanout: 10, salt, ...rule }, trials))("falsePositiveRate") / expected;

  it("is that of the full split-block filter", async () => {
    expect(await ratioOf({ rumors: 120 }, 60, splitBlockRate(512, 120))).toBeCloseTo(1, 1);
  });

  it("is that of the full classic filter", async () => {
    const rule = { filter: CLASSIC, filterBits: 7168, rumors: 1000, rumorsPerRound: 10 };
    expect(await ratioOf(rule, 10, 0.0366)).toBeCloseTo(1, 1);
  });

  it("is that of two full generations, and does not grow with their number", async (context) => {
    onlyInFull(context);
    const rule = { filter: ROTATING, filterBits: 512, rotateRounds: 100, rumorsPerRound: 0.2 };
    // A generation has 20 rumors, or 21 if one is still spreading when it begins.
    const ratio = await ratioOf({ ...rule, rumors: 400 }, 60, 2 * splitBlockRate(256, 20));
    expect(ratio).toBeGreaterThan(0.9);
    expect(ratio).toBeLessThan(1.25);
  });
});

describe("lostToFilterShare is what an exact set delivers more", () => {
  const nodes = 500;
  const { environment } = buildEnvironment(
    { partitions: [{ from: 0, until: 500, share: 0.1 }] },
    { nodes, zones: undefined, clock: "round" },
  );
  const cases = [
    ["one hash for all nodes", { salt: 1, fanout: 8 }, {}],
    ["one hash and loss", { salt: 1, fanout: 4 }, { network: completeGraph(nodes, 0.3) }],
    [
      "one hash and a partition",
      { salt: 1, fanout: 8 },
      { network: { ...completeGraph(nodes), environment } },
    ],
    ["own hashes and few peers", { fanout: 3 }, {}],
    ["a filter that fills up entirely", { fanout: 4, filterBits: 256 }, {}],
  ] as const;

  it.each(sample(cases, 2))("with %s", async (_, rule, options) => {
    const stream = { rumors: 120, rumorsPerRound: 4, ...rule };
    const filtered = await meansOf(stream, 6, { nodes, ...options });
    const exact = await meansOf({ ...stream, filter: EXACT }, 6, { nodes, ...options });
    const cost = exact("deliveredShare") - filtered("deliveredShare");
    expect(cost).toBeGreaterThan(0.02);
    expect(filtered("lostToFilterShare") / cost).toBeCloseTo(1, 0.5);
  });

  it("and nothing where rumors die by themselves", async () => {
    const network = completeGraph(nodes, 0.4);
    const means = await meansOf({ fanout: 2, salt: 1, filterBits: 8192 }, 3, { nodes, network });
    expect(means("rumorsUnderHalf")).toBeGreaterThan(30);
    expect(means("lostToFilterShare")).toBe(0);
  });
});
