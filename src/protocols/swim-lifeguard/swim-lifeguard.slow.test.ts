/**
 * SWIM with and without Lifeguard: bounds of detection, refutation, and the effects of local health and confirmations.
 * test/published/reductions.test.ts compares tracking a few nodes with tracking all.
 */
import { describe, expect, it } from "vitest";
import { eventExecutor, type InlineExecutor } from "../../../bench/inline-trial.js";
import type { EnvironmentSpec } from "../../simulator/network/environment.js";
import { onlyInFull } from "../../../test/sample.js";

const TICKS = 100;
const STEPS_PER_PERIOD = 10;

interface Setting {
  readonly protocol?: string;
  readonly nodes?: number;
  readonly parameters?: Readonly<Record<string, number>>;
  readonly environment?: EnvironmentSpec;
  readonly lossRatio?: number;
  readonly maxRounds?: number;
}

function executor(setting: Setting): Promise<InlineExecutor> {
  const clock = { latencyMs: 1, tickMs: 10, periodMs: 10 * TICKS };
  return eventExecutor({
    protocol: "swim-lifeguard",
    nodes: 64,
    maxRounds: 60,
    ...clock,
    ...setting,
  });
}

async function runTrial(
  setting: Setting,
  seed = 1,
): Promise<Readonly<Record<string, readonly number[]>>> {
  const { series } = (await executor(setting)).runTrial(seed);
  return series.measures;
}
const last = (values: readonly number[] | undefined): number => values!.at(-1)!;
/** Periods from `crash` to the first step at which one node knows, or all nodes know, depending on `values`. */
function delay(values: readonly number[] | undefined, crash: number): number {
  const step = values!.findIndex((count) => count > 0);
  return step < 0 ? Infinity : step / STEPS_PER_PERIOD - crash;
}
const CRASH = { outages: [{ from: 5, first: 0 }] };

describe("detection", () => {
  it("is neither before the shortest suspicion nor long after it", async () => {
    // 4 * log10(64) = 7.22 periods; a period at most to the end of the first probe, and confirmations.
    for (let seed = 1; seed <= 5; seed++) {
      const measures = await runTrial({ environment: CRASH, parameters: { subjects: 8 } }, seed);
      const first = delay(measures.subjectsNoticed, 5);
      expect(first, `seed ${seed}`).toBeGreaterThan(7.2);
      expect(first, `seed ${seed}`).toBeLessThan(20);
      expect(delay(measures.subjectsKnownByAll, 5) - first, `seed ${seed}`).toBeLessThan(3);
      expect(last(measures.falseAlarms), `seed ${seed}`).toBe(0);
    }
  });

  it("reaches every node within 2n - 1 periods when verdicts are not gossiped", async () => {
    const nodes = 12;
    for (let seed = 1; seed <= 10; seed++) {
      const { awareShare } = await runTrial(
        {
          protocol: "swim-basic",
          nodes,
          environment: CRASH,
          maxRounds: 5 + 2 * nodes + 1,
          parameters: { subjects: 1, retransmitMult: 0 },
        },
        seed,
      );
      expect(last(awareShare), `seed ${seed}`).toBe(1);
    }
  });

  it("takes the longest suspicion without confirmations", async () => {
    const parameters = { subjects: 1, suspicionMult: 2, suspicionMaxTimeoutMult: 6 };
    const { subjectsNoticed } = await runTrial({ environment: CRASH, parameters });
    // suspicionMult - 2 = 0 confirmations are waited for: the timer is 2 * log10(64) = 3.6 periods.
    expect(delay(subjectsNoticed, 5)).toBeGreaterThan(3.6);
    expect(delay(subjectsNoticed, 5)).toBeLessThan(3.6 + 6);
  });
});

describe("false alarms", () => {
  it("are not caused by lost datagrams, with TCP pings and indirect probes", async () => {
    const measures = await runTrial({ lossRatio: 0.2, nodes: 300 });
    // The ping and all three helpers fail. TCP has 500 ms, and its first two resends take 200 ms each. So it is too
    // late when its ping and its ack are lost three times in all.
    const inTime = 0.8 ** 2 * (1 + 2 * 0.2 + 3 * 0.2 ** 2);
    const failing = (1 - 0.8 ** 2) * (1 - 0.8 ** 4) ** 3 * (1 - inTime);
    const expected = failing * last(measures.probes);
    expect(Math.abs(last(measures.failedProbes) - expected)).toBeLessThan(3 * Math.sqrt(expected));
    expect(last(measures.falseAlarms)).toBe(0);
  });

  it("are refuted: suspects answer with a later incarnation", async () => {
    const parameters = { tcpPings: 0, indirectChecks: 0, subjects: 64 };
    const measures = await runTrial({ lossRatio: 0.03, nodes: 128, parameters });
    expect(last(measures.falseSuspicions)).toBeGreaterThan(200);
    expect(last(measures.refutations)).toBeGreaterThan(100);
    expect(last(measures.falseAlarms)).toBe(0);
  });

  it("are verdicts at once: without suspicion each failed probe is a verdict", async () => {
    const parameters = { subjects: 32, indirectChecks: 0, retransmitMult: 0 };
    const measures = await runTrial({
      protocol: "swim-basic",
      lossRatio: 0.1,
      nodes: 100,
      parameters,
    });
    expect(last(measures.falseAlarms)).toBeGreaterThan(50);
  });

  it("are fewer with Lifeguard when some nodes are slow", async (context) => {
    onlyInFull(context);
    const slow = { from: 3, until: 11, every: 8.3, share: 0.25, effect: "pause" } as const;
    const rest = { environment: { outages: [slow] }, nodes: 128, maxRounds: 100 };
    const plain = {
      subjects: 64,
      awarenessMaxMultiplier: 1,
      nacks: 0,
      buddy: 0,
      suspicionMult: 3,
      suspicionMaxTimeoutMult: 1,
    };
    const lifeguard = { ...plain, awarenessMaxMultiplier: 8, nacks: 1, buddy: 1 };
    let without = 0;
    let having = 0;
    for (let seed = 1; seed <= 8; seed++) {
      without += last((await runTrial({ ...rest, parameters: plain }, seed)).healthyAccused);
      const dogpile = { ...lifeguard, suspicionMaxTimeoutMult: 6 };
      having += last((await runTrial({ ...rest, parameters: dogpile }, seed)).healthyAccused);
    }
    expect(without).toBeGreaterThan(20);
    expect(having).toBeLessThan(without / 3);
  });
});

describe("return", () => {
  it("of a node that lost its state is known to all soon after its next exchange", async () => {
    const outages = [{ from: 5, until: 40, first: 0, state: "lost" as const }];
    const parameters = { subjects: 4, pushPullInterval: 5000 };
    const measures = await runTrial({ environment: { outages }, parameters, maxRounds: 80 });
    expect(measures.awareShare![39 * STEPS_PER_PERIOD]).toBe(1);
    expect(last(measures.refutations)).toBeGreaterThan(0);
    expect(last(measures.falseBeliefs)).toBe(0);
  });
});

describe("exchanges of full state", () => {
  it("are refused beyond their limit, and then spread no news", async () => {
    const outages = [{ from: 3, until: 6, first: 0, state: "lost" as const }];
    // 6000 members of 182 bytes are 1.04 MiB; every node exchanges in each period.
    const parameters = { subjects: 1, pushPullInterval: 100, gossipNodes: 1 };
    const setting = { nodes: 6000, environment: { outages }, maxRounds: 8 };
    const { exchangesRefused } = await runTrial({
      ...setting,
      parameters: { ...parameters, stateLimit: 1 },
    });
    expect(last(exchangesRefused)).toBeGreaterThan(6 * 6000);
    const allowed = await runTrial({ ...setting, parameters: { ...parameters, stateLimit: 2 } });
    expect(last(allowed.exchangesRefused)).toBe(0);
  });
});

describe("leaving", () => {
  const parameters = { subjects: 8, pushPullInterval: 3000 };

  it("on purpose is known to all before it happens, and is no false alarm", async () => {
    for (let seed = 1; seed <= 5; seed++) {
      const outages = [{ from: 12, until: 30, first: 0, notice: 4 }];
      const measures = await runTrial({ environment: { outages }, parameters }, seed);
      const leaves = measures.subjectsDown!.indexOf(1);
      expect(measures.subjectsKnownByAll![leaves], `seed ${seed}`).toBe(1);
      expect(last(measures.falseAlarms), `seed ${seed}`).toBe(0);
      expect(last(measures.healthyAccused), `seed ${seed}`).toBe(0);
      // The node returns with a later incarnation, and all nodes believe it to be alive again.
      expect(last(measures.falseBeliefs), `seed ${seed}`).toBe(0);
      // The node represents only itself: 1 of 64, where the mean of the 8 tracked nodes is 8.
      expect(last(measures.retractions), `seed ${seed}`).toBe(63 / 8);
    }
  });

  it("also works in swim-basic, with only pings", async () => {
    const outages = [{ from: 30, first: 0, notice: 25 }];
    const setting = { protocol: "swim-basic", environment: { outages }, maxRounds: 35 };
    const measures = await runTrial({
      ...setting,
      parameters: { subjects: 8, suspicionPeriods: 20 },
    });
    expect(last(measures.subjectsKnownByAll)).toBe(1);
    expect(last(measures.failedProbes)).toBe(0);
  });
});
