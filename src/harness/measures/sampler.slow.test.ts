/**
 * Tests the sampler with real processes: the sides take turns, results are compared, and no process
 * is left.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { randomRow } from "../../../test/cli/measured.js";
import { timingRowSchema, type TimingRow } from "../../records/timing/record.js";
import { quadLogRatio } from "../../shared/statistics/quads.js";
import { explainLines } from "../verdicts/explain.js";
import type { Block } from "../tasks/processes/messages.js";
import { probePair } from "./timing/probe.js";
import { VariantProcess } from "../tasks/processes/variant-process.js";
import { inspectionOf } from "./timing/dead-code.js";
import { measureRound, type RoundResult } from "./timing/round.js";
import type { Target } from "./timing/row.js";
import { canaryTargets, measureSession } from "./timing/session.js";
import { isSteady, kindOf } from "../../shared/statistics/steady.js";
import { judgeRows, withVerdicts } from "../verdicts/verdicts.js";

const noop = (): void => undefined;
const folders: string[] = [];
afterAll(() => {
  for (const folder of folders) rmSync(folder, { recursive: true, force: true });
});

/** A built folder whose one bench has the given source of `run` and digest. */
function built(run: string, digest: string): string {
  const root = mkdtempSync(join(tmpdir(), "hearsay-variant-"));
  folders.push(root);
  mkdirSync(join(root, "dist", "bench"), { recursive: true });
  writeFileSync(join(root, "package.json"), '{"type":"module"}');
  const text = `let x = 1; const run = ${run}; export const kernelBenches = [{ id: "b", sizes: [1],
    headlineSize: 1, prepare: async () => ({ arms: [{ name: "ts", run, digest: () => ${digest} }] }) }];`;
  writeFileSync(join(root, "dist", "bench", "kernels.js"), text);
  return root;
}

const LOOP =
  "() => { for (let i = 0; i < 2000; i++) x = (Math.imul(x, 1664525) + i) | 0; return x; }";

async function round(
  base: string,
  head: string,
  order: [string, Block][] = [],
): Promise<RoundResult> {
  const source = (root: string) => ({ root, bench: "b", variant: "ts", smallest: false });
  return measureRound(
    { base: source(base), head: source(head) },
    {
      seed: 5,
      confirms: false,
      quads: 6,
      calls: null,
      probedBlocks: 0,
      onBlock: (side, block) => order.push([side, block]),
    },
  );
}

describe("a round", () => {
  it("takes turns block by block, and no two blocks overlap", async () => {
    const same = built(LOOP, '"d"');
    const log: [string, Block][] = [];
    const { status, round: measured } = await round(same, same, log);
    expect(status).toBe("measured");
    const orders = measured!.quads.map(({ order }) => order);
    expect(log.map(([side]) => side).join("")).toBe(orders.join(""));
    expect(new Set(orders).size).toBe(2); // seed 5 gives both
    for (const [index, [, { from, to }]] of log.entries()) {
      expect(BigInt(to)).toBeGreaterThan(BigInt(from));
      if (index > 0) expect(BigInt(from)).toBeGreaterThan(BigInt(log[index - 1]![1].to));
    }
  });

  it("does not time sides whose results differ, and reports what is missing", async () => {
    const right = built(LOOP, '"d"');
    const wrong = await round(right, built(LOOP, '"e"'));
    expect(wrong).toMatchObject({ status: "incorrect", round: null });
    const other = built(LOOP, '"d"');
    writeFileSync(join(other, "dist", "bench", "kernels.js"), "export const kernelBenches = [];");
    expect((await round(right, other)).status).toBe("missing-head");
    expect((await round(other, right)).status).toBe("missing-base");
  });

  it("detects code that does no work", async () => {
    const idle = built("() => 1", '"d"');
    const { status, note, overhead } = await round(idle, idle);
    expect({ status, note }).toEqual({
      status: "dead-code",
      note: "a call takes barely longer than an empty call",
    });
    expect(overhead).toBeGreaterThan(0.5);
    const works = { halving: 0.5, overhead: 0.01, allocated: 8 };
    const dead = { halving: 1, overhead: 0.9, allocated: 0 };
    for (const found of [inspectionOf(works, dead), inspectionOf(dead, works)]) {
      expect(found).toMatchObject({ halving: 1, overhead: 0.9 });
    }
    expect(inspectionOf(works, dead).allocated).toEqual({ base: 8, head: 0 });
  });

  it("keeps blocks small where hooks take far longer than the calls between them", async () => {
    // A call and its hooks take 1 ms, of which its own clock counts a thousandth.
    const root = built(
      "() => { const end = performance.now() + 1; while (performance.now() < end); return ++x; }",
      '"d", ownMs: () => x / 1000',
    );
    const child = new VariantProcess();
    const source = { root, bench: "b", variant: "ts", smallest: false };
    await child.ask({ ask: "prepare", source });
    const { calls } = await child.ask({ ask: "calibrate" });
    child.stop();
    expect(calls).toBeLessThanOrEqual(32);
  });

  it("rejects when a process dies in a block", async () => {
    const dies = built("() => { if (++x > 50) process.exit(9); return x; }", '"d"');
    await expect(round(dies, dies)).rejects.toThrow("exit 9");
  });

  it("reports usage, tails and growth of both sides on request", async () => {
    const source = { root: built(LOOP, '"d"'), bench: "b", variant: "ts", smallest: false };
    const { figures } = await measureRound(
      { base: source, head: source },
      {
        seed: 2,
        confirms: false,
        quads: 1,
        calls: null,
        probedBlocks: 0,
        figures: ["usage", "tails", "growth"],
      },
    );
    // One size is not enough to measure growth.
    expect(Object.keys(figures!)).toEqual(["cpu", "heap", "p50", "p90", "p99"]);
    for (const { base, head } of Object.values(figures!)) {
      expect(Math.min(base, head)).toBeGreaterThan(0);
    }
  });

  it("ends at once when its time is over", async () => {
    const source = { root: built(LOOP, '"d"'), bench: "b", variant: "ts", smallest: false };
    const plan = {
      seed: 1,
      confirms: false,
      quads: 400,
      calls: { base: 1, head: 1 },
      probedBlocks: 0,
    };
    const signal = AbortSignal.timeout(1);
    await expect(measureRound({ base: source, head: source }, { ...plan, signal })).rejects.toThrow(
      "SIGKILL",
    );
  });
});

describe("a session", () => {
  const plan = (targets: readonly Target[], budgetMs: number | null) => ({
    targets,
    looks: [2],
    quads: 2,
    seed: 3,
    budgetMs,
    signal: new AbortController().signal,
  });
  const target = (root: string): Target => {
    const source = { root, bench: "b", variant: "ts", smallest: false };
    return { id: "b/ts", scope: "call", floor: 0.02, base: source, head: source };
  };

  it("measures rows and canaries up to the look, and keeps the evidence of both", async () => {
    const rows = await measureSession(plan([target(built(LOOP, '"d"'))], null), { onRound: noop });
    const [row] = rows.filter(({ scope }) => scope !== "canary");
    expect(row!.rounds.filter(({ confirms }) => !confirms)).toHaveLength(2);
    expect(row!.verdict.look).toBe(1);
    for (const { rounds } of rows.filter(({ scope }) => scope === "canary")) {
      expect(rounds.length).toBeGreaterThan(0);
    }
    for (const { evidence, quads } of rows.flatMap(({ rounds }) => rounds)) {
      expect(evidence!.order).toEqual({ blocks: 4 * quads.length, overlaps: 0 });
    }
    const { tiers, allocated } = row!.evidence!;
    for (const side of [tiers.base!, tiers.head!]) {
      expect([true, false, "unknown"]).toContain(side.run);
      expect(side.exports).toBeNull(); // it makes no WASM instance
    }
    expect(allocated!.base).toBeLessThan(1000); // the loop allocates nothing
    expect(timingRowSchema.parse(row)).toEqual(row);
    const text = explainLines(rows, row!, { looks: [2], seed: 3 }).join("\n");
    expect(text).toContain("0 overlapped the previous block");
    expect(text).toMatch(/tiers, base: function (top|below|unknown)/);
  });

  it("gives one round if the builds have used its budget up", async () => {
    const rows = await measureSession(plan([target(built(LOOP, '"d"'))], 0), { onRound: noop });
    expect(rows.flatMap(({ rounds }) => rounds)).toHaveLength(1);
  });

  it("skips rows that do not fit its budget, and reports it", async () => {
    const rows = await measureSession(plan([target(built(LOOP, '"d"'))], 1), { onRound: noop });
    expect(rows.every(({ rounds }) => rounds.length === 0)).toBe(true);
    expect(rows.at(-1)!.verdict).toMatchObject({
      state: "inconclusive",
      note: "not timed before the run ended",
    });
  });

  it("reads the tiers of WASM exports in a separate process", async () => {
    const pair = canaryTargets().find(({ id }) => id === "canary/wasm-integer")!;
    const { base } = await probePair(pair, { base: 512, head: 512 });
    expect(base!.exports).toMatchObject({ all: 1 });
  });
});

describe("estimates", () => {
  it("a quad cancels linear drift, whichever side is first", () => {
    for (const order of ["ABBA", "BAAB"] as const) {
      // Each block 10 % slower than the one before; B takes twice as long.
      const ns = [...order].map((side, i) => (side === "B" ? 2 : 1) * 1.1 ** i);
      const ratio = quadLogRatio({ order, ns: ns as [number, number, number, number] });
      expect(ratio).toBeCloseTo(Math.log(2), 12);
    }
  });

  it("steady times have neither a trend nor a step", () => {
    const noise = [0, 2, 1, 3, 0, 1, 3, 2, 1, 0, 2, 3, 1, 2, 0, 1].map((v) => 100 + v / 10);
    expect(isSteady(noise)).toBe(true);
    expect(isSteady(noise.map((v, i) => v + i))).toBe(false);
    expect(isSteady(noise.map((v, i) => v + (i < 8 ? 9 : 0)))).toBe(false);
    expect(isSteady(noise.slice(1))).toBe(false);
    expect(kindOf([200, 200, 200, ...noise])).toBe("warm-up");
    expect(kindOf([50, 50, 50, ...noise])).toBe("slowdown");
    expect(kindOf(noise)).toBe("flat");
  });
});

const row = (id: string, percent: number, scope: TimingRow["scope"] = "call"): TimingRow =>
  randomRow({ id, percent, scope });

describe("verdicts of rows", () => {
  const rule = { looks: [8], seed: 1 };

  it("names the slower row, explains it, and is repeatable", () => {
    const rows = withVerdicts([row("slow", 5), row("same", 0)], rule);
    expect(rows.map(({ verdict }) => verdict.state)).toEqual(["regressed", "equivalent"]);
    expect(withVerdicts(rows, rule)).toEqual(rows);
    const text = explainLines(rows, rows[0]!, rule).join("\n");
    expect(text).toContain("slow: regressed");
    expect(text).toContain("confirmation: Delta");
    expect(judgeRows(rows, rule)).toHaveLength(2);
  });

  it("reports noise as a share of the time, not as its square", () => {
    const noisy = row("noisy", 0);
    noisy.rounds.forEach((each, index) => {
      const head = Math.exp(index % 2 === 0 ? 0.01 : -0.01);
      each.quads = [{ order: "ABBA", ns: [1, head, head, 1] }];
    });
    // Eight rounds, each off by 1 %: the root of 8 x 0.01^2 / 7. One quad a round gives no estimate of the noise within a round.
    expect(explainLines([noisy], noisy, rule).join("\n")).toContain(
      "0.00 % from its quads, 1.07 % from other causes",
    );
  });

  it("a canary that moved makes every row inconclusive", () => {
    const rows = withVerdicts([row("slow", 5), row("canary/x", 3, "canary")], rule);
    expect(rows[0]!.verdict).toMatchObject({
      state: "inconclusive",
      note: "unstable: a canary moved",
    });
  });
});
