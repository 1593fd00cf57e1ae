/**
 * The event clock against an exact answer: Poisson clocks of rate 1 on the complete graph. A contact
 * takes one tick each way, which adds less to the means than their standard errors.
 */
import { completeGraph, inlineExecutor } from "../inline-trial.js";
import { chosen } from "./settings.js";
import { meanOf, spreadOf, type Effort, type PublishedSource } from "./source.js";

/** Ticks per unit of time. With few runs, the sampling error hides the effect of longer ticks. */
const TICKS: Readonly<Record<Effort, number>> = { quick: 256, normal: 256, full: 4096 };
const NODES_MAX: Readonly<Record<Effort, number>> = { quick: 1000, normal: 1e5, full: 1e6 };

function runsFor(nodes: number, effort: Effort): number {
  if (effort === "quick") return 100;
  if (nodes <= 1000) return effort === "full" ? 4000 : 800;
  if (effort === "full") return nodes <= 10_000 ? 100 : 10;
  return nodes <= 10_000 ? 50 : 6;
}

export const asynchronous: PublishedSource = {
  id: "async-rumor-complete-graph",
  async measure(given, effort) {
    const nodes = Number(given.n);
    if (nodes > NODES_MAX[effort]) return { skipped: `${nodes} nodes need a longer run` };
    const network = { ...completeGraph(nodes), latency: { kind: "constant" as const, ms: 1 } };
    const ticks = TICKS[effort];
    const clock = {
      kind: "event" as const,
      tickMs: 1,
      periodTicks: ticks,
      timer: "poisson" as const,
    };
    // Push and pull have the same distribution. Each runs half of the seeds.
    const protocols = chosen(given, "mode", {
      pushpull: ["push-pull"],
      "push (pull is identical)": ["push", "pull"],
    });
    const times: number[] = [];
    for (const protocol of protocols) {
      const executor = await inlineExecutor("wasm", { protocol, nodes, network, clock });
      for (let seed = 1; seed <= runsFor(nodes, effort) / protocols.length; seed++) {
        times.push(executor.runTrial(seed).lastInformedTick / ticks);
      }
    }
    return { measures: { mean_time: meanOf(times), sd_time: spreadOf(times) } };
  },
};
