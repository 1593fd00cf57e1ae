/** Compares the model's bytes and round trips with those of the real reconcilers, for sets of the same size. */
import { describe, expect, it } from "vitest";
import { inlineExecutor } from "../../../bench/inline-trial.js";
import { expectedCosts } from "../../../test/published/merkle-costs.js";
import { differingSets } from "../../library/reconcile/curve.js";
import { reconcile, type ReconcileOptions } from "../../library/reconcile/reconcile.js";
import { METHODS } from "./protocol.js";
import { onlyInFull, sample } from "../../../test/sample.js";
import { mean } from "../../shared/statistics/sum.js";

interface Cost {
  readonly bytes: number;
  /** Standard error of the mean. */
  readonly error: number;
  readonly trips: number;
}

interface Sets {
  readonly keys: number;
  readonly difference: number;
  readonly runs: number;
}

function costOf(runs: readonly { readonly bytes: number; readonly trips: number }[]): Cost {
  const bytes = mean(runs.map((run) => run.bytes));
  const variance = mean(runs.map((run) => (run.bytes - bytes) ** 2));
  return {
    bytes,
    error: Math.sqrt(variance / runs.length),
    trips: mean(runs.map((run) => run.trips)),
  };
}

/** Cost of an exchange between two nodes that differ in `difference` updates. */
async function modelled(
  method: (typeof METHODS)[number],
  { keys, difference, runs }: Sets,
  more: Readonly<Record<string, number>> = {},
): Promise<Cost> {
  const executor = await inlineExecutor("wasm", {
    protocol: "anti-entropy",
    nodes: 2,
    maxRounds: 1,
    untilQuiet: true,
    parameters: {
      method: METHODS.indexOf(method),
      keys,
      initialUpdates: difference,
      slots: 512,
      ...more,
    },
  });
  return costOf(
    Array.from({ length: runs }, (_, run) => {
      const { measures } = executor.runTrial(run + 1).series;
      expect(measures.differencePerExchange?.[1]).toBe(difference);
      // Each node calls the other, so a node's cost is that of one exchange.
      const bytes = measures.comparingBytesPerNode;
      const trips = measures.tripsPerExchange;
      return { bytes: bytes![1]!, trips: trips![1]! };
    }),
  );
}

/** Cost of real sets that differ in this many ids; both hold `keys` others. */
function real(options: ReconcileOptions, { keys, difference, runs }: Sets): Cost {
  const extra = Math.floor(difference / 2);
  return costOf(
    Array.from({ length: runs }, (_, run) => {
      const [a, b] = differingSets(keys + extra, difference, run + 1);
      const { bytes, roundTrips, fellBack } = reconcile(a, b, options);
      expect(fellBack).toBe(false);
      return { bytes, trips: roundTrips };
    }),
  );
}

type Setting = readonly [
  (typeof METHODS)[number],
  ReconcileOptions,
  Readonly<Record<string, number>>,
];
const SETTINGS: readonly Setting[] = [
  ["full", { method: "full", checksumFirst: false }, {}],
  ["merkle", { method: "merkle" }, {}],
  ["merkle", { method: "merkle", fanout: 2, leaves: 4096 }, { childBits: 1, leafBits: 12 }],
  [
    "merkle",
    { method: "merkle", levelsPerMessage: 2, leaves: 1024 },
    { levelsPerTrip: 2, leafBits: 10 },
  ],
  ["iblt", { method: "iblt" }, {}],
  ["rateless-iblt", { method: "rateless-iblt" }, {}],
  ["rateless-iblt", { method: "rateless-iblt", symbolsPerMessage: 4 }, { firstSize: 4 }],
  ["range", { method: "range" }, {}],
  ["pinsketch", { method: "pinsketch", capacity: 16 }, { firstSize: 16 }],
];
const KEYS = [2000, 20_000];
const DIFFERENCES = [0, 1, 3, 12, 60, 300];
/** Allows for the rounding of means, and for the number of symbols of a rateless stream, which is a fit. */
const TOLERANCE = 0.025;
const RATELESS_TOLERANCE = 0.05;

describe.each(SETTINGS)("%s %j", (method, options, parameters) => {
  it.for(KEYS)("costs as much as the real reconciler, with %i keys", async (keys, context) => {
    onlyInFull(context);
    for (const difference of sample(DIFFERENCES, keys > 2000 ? 1 : 3)) {
      // Sketches of many elements take long to decode.
      if (method === "pinsketch" && difference > 100) continue;
      const isRateless = method === "rateless-iblt";
      // The length of a short stream varies widely.
      const realRuns = isRateless && difference <= 12 ? 100 : 5;
      const expected = real(options, { keys, difference, runs: realRuns });
      // Only trees and ranges depend on the positions of the keys.
      const runs = method === "merkle" || method === "range" ? 60 : 2;
      const found = await modelled(method, { keys, difference, runs }, parameters);
      const tolerance = isRateless ? RATELESS_TOLERANCE : TOLERANCE;
      const noise = 4 * Math.hypot(expected.error, found.error);
      const off = Math.abs(found.bytes - expected.bytes);
      const message = `${difference} differences: ${found.bytes} bytes, really ${expected.bytes}`;
      expect(off, message).toBeLessThanOrEqual(tolerance * expected.bytes + noise);
      expect(found.trips, message).toBe(expected.trips);
    }
  });
});

describe("merkle", () => {
  it.each([
    { fanout: 2, leaves: 2 ** 15, differing: 10 },
    { fanout: 2, leaves: 2 ** 20, differing: 100 },
    { fanout: 16, leaves: 2 ** 16, differing: 10 },
    { fanout: 16, leaves: 2 ** 20, differing: 100 },
  ] as const)("compares as many hashes as the published derivation has: %j", async (setting) => {
    const { fanout, leaves, differing } = setting;
    const { hashes_compared: hashes, round_trips_level_by_level: trips } = expectedCosts(setting);
    const found = await modelled(
      "merkle",
      { keys: 1000, difference: differing, runs: 100 },
      { leafBits: Math.log2(leaves), childBits: Math.log2(fanout) },
    );
    expect(found.trips).toBe(trips);
    // Form, headers, hashes, a bit for each (rounded up by half a byte), the list of the callee's ids.
    const listed = 28 + 2 + 8 * ((differing * 1000) / leaves + differing / 2);
    const bytes = 2 + trips! * 56.5 + hashes! * 8.125 + listed;
    expect(Math.abs(found.bytes / bytes - 1)).toBeLessThan(0.015);
  });
});

describe("checksum", () => {
  const cost = (keys: number, difference: number, more: Readonly<Record<string, number>>) =>
    modelled("checksum", { keys, difference, runs: 1 }, more);

  it("costs a request and a word when nothing differs, like the real reconciler", async () => {
    const expected = real({ method: "full" }, { keys: 2000, difference: 0, runs: 1 });
    expect((await cost(2000, 0, {})).bytes).toBe(expected.bytes);
  });

  it("lists recent updates, and all keys only where older ones differ", async () => {
    const executor = await inlineExecutor("wasm", {
      protocol: "anti-entropy",
      nodes: 2,
      maxRounds: 8,
      untilQuiet: true,
      // Exchanges begin late: each node has its turn in a random one of 8 rounds.
      parameters: { method: 1, keys: 2000, initialUpdates: 40, every: 8, recentRounds: 4 },
    });
    const kinds = new Set<string>();
    for (let seed = 1; seed <= 40; seed++) {
      const { measures } = executor.runTrial(seed).series;
      const first = measures.exchangesPerNode!.findIndex((count) => count > 0);
      const bytes = measures.comparingBytesPerNode![first]! / measures.exchangesPerNode![first]!;
      // The update is as old as the round of the exchange.
      const isOld = first > 4;
      kinds.add(isOld ? "old" : "young");
      if (isOld) expect(bytes).toBeGreaterThan(8 * 2000);
      else expect(bytes).toBeLessThan(4 * 28 + 3 * 16 + 8 * 40);
      expect(measures.sentAllShare![first]).toBe(Number(isOld));
    }
    expect([...kinds].sort()).toEqual(["old", "young"]);
  });
});
