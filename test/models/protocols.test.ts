/**
 * Checks every built-in protocol in one small run on each of its clocks. A new protocol is covered
 * automatically. The metrics of a run with faults are kept in a snapshot. If you change one,
 * explain it in the commit, and rewrite them with `npx vitest run test/models/protocols.test.ts -u`.
 */
import { describe, expect, it } from "vitest";
import type { InlineExecutor } from "../../bench/inline-trial.js";
import { loadDistribution, loadOfNodes } from "../../src/simulator/metrics/load.js";
import { protocols } from "../../src/protocols/registry.js";
import { rawTrialRecord } from "../../src/runs/trial-record.js";
import type { ScenarioSettings } from "../../src/simulator/scenario/schema.js";
import { executorOf, smallExecutor, smallScenario } from "../engine/small-trial.js";

/** Two data centres, so that the transport counts the traffic between them. */
const ZONES = { dcs: 2 } as const;
/** A protocol's handling of losses and failures shows only if there are some. */
const ROUGH = {
  network: { ...ZONES, racks: 2, lossRatio: 0.05 },
  environment: {
    duplicateRatio: 0.02,
    duplicated: "all",
    outages: [{ from: 2, until: 6, share: 0.1 }],
    partitions: [{ from: 3, until: 9, share: 0.3 }],
  },
} satisfies Partial<ScenarioSettings>;

const cases = protocols.flatMap((protocol) =>
  protocol.clocks.map((kind) => ({ protocol, kind, name: `${protocol.id} by ${kind}s` })),
);

const sum = (counts: Iterable<number>): number => [...counts].reduce((all, each) => all + each, 0);

const rounded = (value: number): number => Number(value.toPrecision(6));

/** Messages that each node sent and received; undefined for a protocol that does not count them. */
function loadsOf({ plan, memory }: InlineExecutor, rounds: number): Uint32Array | undefined {
  const { load } = plan.fields;
  if (load === undefined) return undefined;
  const rows = new Uint32Array(memory.buffer, load.at, load.count);
  return loadOfNodes(rows, plan.clock.kind === "event" ? Infinity : rounds);
}

describe.each(cases)("$name", ({ protocol, kind }) => {
  it("receives what it sends, and reports the bytes that are carried", async () => {
    const executor = await smallExecutor(protocol, { network: ZONES, clock: { kind } });
    const { series, rounds } = executor.runTrial(1);
    const { sent, requests, bytes, carriedBytes, inFlight } = series;
    const messages = sum(sent) + sum(requests);
    expect(messages).toBeGreaterThan(0);

    const { delayTicks, windowTicks, wireBytes } = executor.plan;
    // Without losses, every message in flight was sent within one delay.
    const steps = kind === "round" ? 0 : Math.ceil(delayTicks / windowTicks) + 1;
    inFlight.forEach((count, step) => {
      const recent = [Math.max(0, step + 1 - steps), step + 1] as const;
      const most = sum(sent.slice(...recent)) + sum(requests.slice(...recent));
      expect(count, `under way after step ${step}`).toBeGreaterThanOrEqual(0);
      expect(count, `under way after step ${step}`).toBeLessThanOrEqual(most);
    });

    const counted = sum(sent) * wireBytes.rumor + sum(requests) * wireBytes.control + sum(bytes);
    // A mean size may have a fraction, but a message in flight has whole bytes.
    const cut = Number.isInteger(sum(bytes)) ? 0 : messages;
    expect(sum(carriedBytes)).toBeLessThanOrEqual(counted);
    expect(sum(carriedBytes)).toBeGreaterThanOrEqual(counted - cut);

    const loads = loadsOf(executor, rounds);
    if (loads !== undefined) expect(sum(loads)).toBe(2 * messages - inFlight.at(-1)!);
  });

  it("has the stored digest and measures", async () => {
    const scenario = await smallScenario(protocol, { ...ROUGH, clock: { kind } });
    // test/cases checks that both backends give the same bytes.
    // After the partition all missed decisions are sent at once; a run would then take more capacity, too.
    const larger = { ...scenario, capacity: 4 };
    const executor = await executorOf(larger);
    const result = executor.runTrial(1);
    const { digest, rounds, stopped, metrics } = rawTrialRecord(scenario, result);
    const loads = loadsOf(executor, rounds);
    const load = loads && loadDistribution(loads);
    const figures = { rounds, ...metrics, ...(load && { loadP50: load.p50, loadMax: load.max }) };
    const short = Object.entries(figures).map(([name, value]) => {
      return `${name} ${value === null ? "-" : rounded(value)}`;
    });
    const curves = Object.entries(result.series.measures).map(([name, values]) => {
      return `${name} over time: first ${rounded(values[0]!)}, sum ${rounded(sum(values.filter(Number.isFinite)))}`;
    });
    expect([`${stopped} ${digest}`, ...short, ...curves].join("\n")).toMatchSnapshot();
  });
});

/**
 * Guards fields and traffic bounds. Too little capacity fails only in large trials, and too much is
 * never noticed.
 */
it.each(protocols)("$id needs the stored amount of memory", async (protocol) => {
  const bytes = protocol.clocks.map(async (kind) => {
    const { plan } = await smallExecutor(protocol, { clock: { kind } });
    const cells = sum(Object.values(plan.fields).map(({ count }) => count));
    return `by ${kind}s ${plan.memoryBytes} bytes, ${cells} cells`;
  });
  expect((await Promise.all(bytes)).join(", ")).toMatchSnapshot();
});
