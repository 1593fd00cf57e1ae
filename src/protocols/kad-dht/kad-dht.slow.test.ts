/**
 * Lookups over stored and lazy tables, the effect of table maintenance, and sizes. Published figures:
 * test/published/dht.test.ts.
 */
import { describe, expect, it } from "vitest";
import { eventExecutor } from "../../../bench/inline-trial.js";
import { isFull } from "../../../test/sample.js";
import type { EnvironmentSpec } from "../../simulator/network/environment.js";
import { PRESETS } from "../../simulator/scenario/presets.js";
import kadDht from "./protocol.js";
import { sizeOf } from "../model-layout.js";
import { FEW_NODES, model } from "./state.js";

interface Setting {
  readonly nodes: number;
  readonly environment?: EnvironmentSpec;
  readonly parameters?: Readonly<Record<string, number>>;
  readonly backend?: "wasm" | "ts";
}

/** Measures at the end of a trial; a tick is 10 ms, a message takes 20. */
async function measured(
  { parameters = {}, backend = "wasm", ...setting }: Setting,
  seed = 1,
): Promise<{ readonly digest: string; readonly last: Readonly<Record<string, number>> }> {
  const given = { lookups: 2000, interval: 10, after: 0, ...parameters };
  const times = { maxRounds: kadDht.length!(given), latencyMs: 20, tickMs: 10, periodMs: 60_000 };
  const { runTrial } = await eventExecutor(
    { protocol: "kad-dht", ...setting, parameters: given, ...times },
    backend,
  );
  const { digest, series } = runTrial(seed);
  const last = Object.entries(series.measures).map(([name, values]) => [name, values.at(-1)!]);
  return { digest, last: Object.fromEntries(last) as Record<string, number> };
}

const LAZY = { tables: 1 };
const FIGURES = ["success", "hops", "queries", "roundsPerLookup", "lookupMs"] as const;

describe("lazy tables", () => {
  it("give the same results as full stored tables", async () => {
    const kept = await measured({ nodes: 700 });
    const sampled = await measured({ nodes: 700, parameters: LAZY });
    for (const name of FIGURES) expect(sampled.last[name], name).toBe(kept.last[name]);
    expect(kept.last.success).toBe(1);
  });

  it("give nearly the same results under churn", async () => {
    const churn = { law: "exponential", session: "1 h", downtime: "20 min" } as const;
    const setting = { nodes: 600, environment: { churn } };
    const after = 3_600_000;
    const kept = await measured({ ...setting, parameters: { after } });
    const sampled = await measured({ ...setting, parameters: { after, ...LAZY } });
    expect(kept.last.silentShare).toBeGreaterThan(0.05);
    expect(kept.last.success).toBeGreaterThan(0.99);
    expect(sampled.last.success).toBeGreaterThan(0.99);
    for (const name of ["hops", "queries"]) {
      expect(Math.abs(sampled.last[name]! / kept.last[name]! - 1), name).toBeLessThan(0.06);
    }
  });
});

describe("after half of the nodes are gone", () => {
  const environment = { outages: [{ from: "10 s", share: 0.5 }] } as const;
  const after = 2_400_000;

  it("tables with maintenance drop the dead nodes", async () => {
    const shares: number[] = [];
    for (const upkeep of [0, 3]) {
      const { last } = await measured({ nodes: 400, environment, parameters: { after, upkeep } });
      expect(last.success).toBeGreaterThan(0.99);
      shares.push(last.silentShare!);
    }
    const [neglected, kept] = shares;
    expect(neglected).toBeGreaterThan(0.1);
    expect(kept).toBeLessThan(0.01);
  });
});

it("keeps the same tables when node ids need more bits", async ({ skip }) => {
  if (!isFull) skip("two large networks take half a minute; HEARSAY_FULL=1 runs them");
  const parameters = { k: 4, upkeep: 3, refreshMs: 30_000, lookups: 500 };
  const few = await measured({ nodes: FEW_NODES - 1, parameters });
  const many = await measured({ nodes: FEW_NODES, parameters });
  expect(few.last.upkeep).toBeGreaterThan(0);
  for (const name of ["upkeep", "contacts", "hops"]) {
    expect(Math.abs(many.last[name]! / few.last[name]! - 1), name).toBeLessThan(0.05);
  }
});

it("finds records until they expire", async () => {
  const parameters = { records: 10, after: 40_000, lookups: 200 };
  const kept = await measured({ nodes: 200, parameters });
  const expired = await measured({ nodes: 200, parameters: { ...parameters, expiryMs: 30_000 } });
  expect([kept.last.success, expired.last.success]).toEqual([1, 0]);
});

it("has the messages of BEP 5", async () => {
  const { last } = await measured({ nodes: 1000, parameters: LAZY });
  const headers = 28;
  expect(last.bytesFindNode! / last.messagesFindNode!).toBeCloseTo(92 + headers, 6);
  expect(last.bytesNodes! / last.messagesNodes!).toBeCloseTo(266 + headers, 6);
});

it.each([
  ["bep5", 1000],
  ["ipfs", 2000],
  ["webtorrent", 2000],
  ["libtorrent", 2000],
] as const)("a table of %s takes less than %i bytes among 100,000 nodes", (preset, most) => {
  const { k, wideBuckets = "off" } = PRESETS[preset]!.parameters!;
  const parameters = { k: Number(k), wideBuckets: Number(wideBuckets === "on") };
  expect(sizeOf(model, "Table", { nodes: 1e5, parameters })).toBeLessThan(most);
});
