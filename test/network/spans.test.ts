/** Loss and duplicates that last for a span, and the faults that a model cannot have. */
import { describe, expect, it } from "vitest";
import { runNodes } from "../../bench/nodes/trial.js";
import { inlineExecutor } from "../../bench/inline-trial.js";
import { sum } from "../../src/shared/statistics/sum.js";
import { resolveScenario } from "../../src/simulator/scenario/resolve.js";
import type { ScenarioSettings } from "../../src/simulator/scenario/schema.js";
import { deliver, LATENCY_MS, type Message } from "./scripted-messages.js";

const build = (settings: Partial<ScenarioSettings>) =>
  resolveScenario([
    { settings: { protocol: "push", nodes: 9, ...settings }, label: (field) => `--${field}` },
  ]).build();
const lossy = (ratio: number, from: number, until: number) =>
  ({ effect: "lossy", ratio, from: `${from} ms`, until: `${until} ms` }) as const;

describe("a span of loss", () => {
  it("drops its share of the datagrams, on top of the usual loss and of other spans", () => {
    const messages = Array.from({ length: 4000 }, (_, at): Message => ({
      at,
      bytes: 9,
      isDatagram: true,
    }));
    const lostBySecond = (lossRatio: number): number[] => {
      const outages = [lossy(0.5, 1000, 3000), lossy(0.6, 2000, 3000)];
      const { times } = deliver({ messages, lossRatio, environment: { outages } });
      const isLost = messages.map((_, index) => Number(times[index] === undefined));
      return [0, 1, 2, 3].map(
        (second) => sum(isLost.slice(1000 * second, 1000 * (second + 1))) / 1000,
      );
    };
    const near = (...shares: number[]): unknown[] =>
      shares.map((share): unknown => expect.closeTo(share, 1));
    expect(lostBySecond(0)).toEqual([0, ...near(0.5, 0.8), 0]);
    expect(lostBySecond(0.2)).toEqual(near(0.2, 0.6, 0.84, 0.2));
  });

  it.each([100, 50_000])(
    "delays %i bytes over a connection only until the first resend after it",
    (bytes) => {
      const messages = [
        { at: 0, bytes },
        { at: 1100, bytes },
        { at: 9000, bytes: 100 },
      ];
      const { times } = deliver({ messages, environment: { outages: [lossy(0.99, 1000, 2000)] } });
      expect([times[0], times[2]]).toEqual([LATENCY_MS, 9000 + LATENCY_MS]);
      expect(times[1]).toBeGreaterThan(2000);
      expect(times[1]).toBeLessThan(5000);
    },
  );

  it("acts on a round clock, and the same on both backends", async () => {
    const { network } = await build({ nodes: 500, lossy: ["50%@4..7"] });
    const [wasm, ts] = await Promise.all(
      (["wasm", "ts"] as const).map(async (backend) =>
        (await inlineExecutor(backend, { protocol: "push", nodes: 500, network })).runTrial(1),
      ),
    );
    expect(wasm!.digest).toBe(ts!.digest);
    const rounds = [...wasm!.series.lost].flatMap((lost, round) => (lost > 0 ? round : []));
    expect(rounds).toEqual([4, 5, 6]);
  });
});

it("duplicates datagrams only within the span", async () => {
  const start = `({ id, addressOf }, need) => {
    const socket = need("dgram").createSocket("udp4").on("message", (text) => console.log(String(text)));
    socket.bind(7000);
    let count = 0;
    if (id === 0) setInterval(() => socket.send(String(++count), 7000, addressOf(1)), 100);
  }`;
  const { printed } = await runNodes(start, { duplicate: ["99%@2s..2500ms"] });
  const twice = printed(1).filter((text, index, all) => all.indexOf(text) < index);
  expect(twice).toEqual(["20", "21", "22", "23", "24"]);
});

it("skews only the clocks of its nodes, and adds up skews", async () => {
  const start = `() => void setInterval(() => console.log(Date.now() - performance.timeOrigin - performance.now()), 1000)`;
  const { printed } = await runNodes(start, { skew: ["0:-500ms@1500ms..3500ms", "0:2s@2500ms"] });
  expect(printed(0)).toEqual(["0", "-500", "1500", "2000"]);
  expect(new Set(printed(1))).toEqual(new Set(["0"]));
});

it.each<[Partial<ScenarioSettings>, RegExp]>([
  [{ skew: ["1:+5s@3"] }, /^--skew 1:\+5s@3: effect "skew" needs programs or TypeScript nodes/],
  [{ wipe: ["1@3..5"] }, /^--wipe 1@3..5: state "wiped" needs TypeScript nodes/],
  [{ lossy: ["100%@3..5"] }, /^--lossy 100%@3..5: ratio must be .*0\.99/],
  [{ lossy: ["1:30%@3..5"] }, /^--lossy must be SHARE@FROM..UNTIL/],
  [
    { environment: { outages: [{ from: 1, effect: "lossy", ratio: 0.5, first: 2 }] } },
    /first has no effect for loss bursts/,
  ],
  [{ environment: { outages: [{ from: 1, effect: "duplicate" }] } }, /ratio must be set/],
])("refuses %j", async (settings, message) => {
  await expect(build(settings)).rejects.toThrow(message);
});
