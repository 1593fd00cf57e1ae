/** A partial partition cuts the links between two groups, and no others. */
import { expect, it } from "vitest";
import { inlineExecutor } from "../../bench/inline-trial.js";
import { sum } from "../../src/shared/statistics/sum.js";
import { scenarioOf } from "../../src/simulator/scenario/resolve.js";
import type { PlainSettings } from "../../src/simulator/scenario/schema.js";
import { deliver, LATENCY_MS, type Message } from "./scripted-messages.js";

const NODES = 7;
const PAIRS = Array.from({ length: NODES ** 2 }, (_, at) => ({
  from: Math.floor(at / NODES),
  to: at % NODES,
})).filter(({ from, to }) => from !== to);
const CUT = { from: "50 ms", until: "1 s", first: 1, count: 2, otherFirst: 4, otherCount: 2 };

it.each([true, false])("hits exactly the links between its groups; datagrams: %s", (isDatagram) => {
  const hit = (direction: "both" | "out"): string => {
    const messages = PAIRS.map((pair): Message => ({ ...pair, at: 100, bytes: 9, isDatagram }));
    const { times } = deliver({
      messages,
      nodes: NODES,
      environment: { partitions: [{ ...CUT, direction }] },
    });
    const late = [...PAIRS.keys()].filter((index) => times[index] !== 100 + LATENCY_MS);
    // A connection delivers after the cut.
    for (const index of late) expect((times[index] ?? 0) > 1000).toBe(!isDatagram);
    return late.map((index) => `${PAIRS[index]!.from}>${PAIRS[index]!.to}`).join(" ");
  };
  expect(hit("both")).toBe("1>4 1>5 2>4 2>5 4>1 4>2 5>1 5>2");
  expect(hit("out")).toBe("1>4 1>5 2>4 2>5");
});

async function trialOf(settings: PlainSettings, backend: "wasm" | "ts", observe: boolean) {
  const { network, protocol, nodes } = await scenarioOf(settings);
  // A trial that leaves a node uninformed runs to its last round.
  const options = { protocol: protocol.id, nodes, network, observe, maxRounds: 60 };
  return (await inlineExecutor(backend, options)).runTrial(1);
}

it.each([{}, { topology: "cyclon", degree: 6 }] as const)(
  "lets a rumor pass through the other nodes, alike on all paths, in %j",
  async (network) => {
    const settings = { protocol: "push-pull", nodes: 2000, network, partial: ["30%/60%@0"] };
    const first = await trialOf(settings, "wasm", true);
    // Changing views may leave a few nodes with peers only beyond the cut.
    expect(first.series.informed.at(-1)).toBeGreaterThan(1990);
    expect(sum(first.series.lost)).toBeGreaterThan(1000);
    for (const [backend, observe] of [
      ["wasm", false],
      ["ts", false],
      ["ts", true],
    ] as const)
      expect((await trialOf(settings, backend, observe)).digest).toBe(first.digest);
    // Without a third group it is an ordinary partition.
    const { partial: _, ...calm } = settings;
    const whole = await trialOf({ ...calm, partition: ["30%@0..9"] }, "wasm", false);
    expect((await trialOf({ ...calm, partial: ["30%/70%@0..9"] }, "wasm", false)).digest).toBe(
      whole.digest,
    );
  },
);

it.each([
  [{ partial: ["1@3..5"] }, /must be WHO\/OTHERS@FROM..UNTIL/],
  [{ partial: ["1/leader@3..5"] }, /must be WHO\/OTHERS@FROM..UNTIL/],
  [{ partial: ["1..3/3..4@3..5"] }, /both contain node 3/],
  [{ partial: ["1/9@3..5"] }, /otherFirst must be a whole number from 0 to 8/],
  [{ cut: ["1@3..5"] }, /must be WHO:in@FROM..UNTIL or WHO:out/],
  [{ kill: ["1@3..5"] }, /effect kill needs TypeScript nodes/],
  [{ reset: ["1@3"] }, /effect reset needs TypeScript nodes/],
  [{ split: ["1@3..5"] }, /effect split needs TypeScript nodes/],
  [{ slowdisk: ["1:5ms@3..5"] }, /effect slowdisk needs TypeScript nodes/],
])("refuses %j for a model", async (faults, message) => {
  await expect(scenarioOf({ protocol: "push", nodes: 9, ...faults })).rejects.toThrow(message);
});
