/** Messages of PBFT for a decision, and for one that survives a change of the primary. */
import { buildEnvironment, type EnvironmentSpec } from "../../src/simulator/network/environment.js";
import { completeGraph, inlineExecutor } from "../inline-trial.js";
import { exactly } from "./source.js";
import type { Outcome, Parameters, PublishedSource } from "./source.js";
import { sum } from "../../src/shared/statistics/sum.js";

/** Ticks of 1 ms, as long as a message takes: proposals arrive at 1, prepares at 2, commits at 3. */
async function counts(
  nodes: number,
  entries: number,
  spec: EnvironmentSpec,
): Promise<Readonly<Record<string, readonly number[]>>> {
  const { environment } = buildEnvironment(spec, { nodes, zones: undefined, clock: "event" });
  const latency = { kind: "constant" as const, ms: 1 };
  const { runTrial } = await inlineExecutor("wasm", {
    protocol: "pbft-broadcast",
    nodes,
    maxRounds: 20,
    network: { ...completeGraph(nodes), latency, environment },
    // All entries are requested at once.
    parameters: { validators: nodes, entries, entryInterval: 0.01, window: 32 },
    clock: { kind: "event", tickMs: 1, periodTicks: 1000, timer: "periodic" },
  });
  return runTrial(1).series.measures;
}

async function measure(parameters: Parameters): Promise<Outcome> {
  const nodes = Number(parameters.n);
  const entries = Number(parameters.requests_prepared_not_committed ?? 1);
  const isChange = parameters.case !== undefined;
  const silent = Number(parameters.silent_backups ?? 0);
  const others = Array.from({ length: silent }, (_, index) => index + 1);
  const spec: EnvironmentSpec = isChange
    ? {
        outages: [
          { from: "2 ms", first: 0 },
          // The other nodes are down when their commits arrive.
          { from: "3 ms", until: "4 ms", first: 1, count: nodes - 1 },
        ],
      }
    : { outages: silent === 0 ? [] : [{ from: 0, first: 1, count: others.length }] };
  const series = await counts(nodes, entries, spec);
  const all = (name: string): number => series[name]!.at(-1)!;
  // The first attempt of the old view is not part of the view change. So leave out what was sent in
  // the first step.
  const since = (name: string): number => all(name) - (isChange ? series[name]![1]! : 0);
  const prepare = since("prepares");
  const commit = since("commits");
  const before = isChange
    ? { view_change: exactly(all("viewChanges")), new_view: exactly(all("newViews")) }
    : { pre_prepare: exactly(all("prePrepares")) };
  const total = prepare + commit + sum(Object.values(before), ({ value }) => value);
  return {
    measures: {
      ...before,
      prepare: exactly(prepare),
      commit: exactly(commit),
      total: exactly(total),
    },
  };
}

export const pbftFigures: PublishedSource = { id: "pbft-message-counts", measure };
