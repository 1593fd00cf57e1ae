/** Duty cycles: at every moment the same share of the nodes is awake, and each node wakes as often as it should. */
import { describe, expect, it } from "vitest";
import { energyMetrics } from "../metrics/energy.js";
import { dutyCycle } from "./duty-cycle.js";
import type { Outage } from "./network.js";

/** Whether an outage is active at a time, in ms. */
function isOn({ from, until, every }: Outage, time: number): boolean {
  const [start, end, period] = [from, until!, every ?? { ms: Infinity }].map((span) =>
    "ms" in span ? span.ms : NaN,
  );
  if (time < start!) return false;
  const since = period === Infinity ? time - start! : (time - start!) % period!;
  return since < end! - start!;
}

describe("a duty cycle", () => {
  it.each([0.1, 0.3, 0.5, 0.9])("keeps a share of %d awake from the first moment on", (share) => {
    const outages = dutyCycle(1000, share, { ms: 1000 });
    expect(outages.length).toBeLessThan(21);
    for (let time = 0.5; time < 3000; time += 37) {
      const asleep = outages.filter((outage) => isOn(outage, time));
      const nodes = asleep.map(({ nodes: who }) =>
        who.kind === "range" ? who.end - who.first : 0,
      );
      expect(nodes.reduce((sum, count) => sum + count, 0)).toBe(Math.round(1000 * (1 - share)));
    }
  });

  it("costs what nodes consume while they are awake, and what they send", () => {
    const energy = { awakeShare: 0.1, awakeMilliwatts: 50, sendMicrojoules: 2 };
    // 0.1 of 20 s at 50 mW are 0.1 J; 1000 bytes at 2 µJ are 2 mJ.
    const metrics = energyMetrics(
      energy,
      { bytesPerNode: 1000 },
      { ms: 20_000, nodes: 10, reached: 5 },
    );
    expect(metrics["joulesPerNode"]).toBeCloseTo(0.102, 9);
    expect(metrics["joulesPerReached"]).toBeCloseTo(0.204, 9);
    const none = energyMetrics(energy, { bytesPerNode: 0 }, { ms: 1, nodes: 10, reached: 0 });
    expect(none["joulesPerReached"]).toBeNull();
  });
});
