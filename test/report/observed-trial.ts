/** A small traced trial of the engine, in the form of a record, for tests of pictures. */
import { inlineExecutor, type InlineOptions } from "../../bench/inline-trial.js";
import type { TrialResult } from "../../src/simulator/engine/trial-run.js";
import type { Observed } from "../../src/records/run/record.js";
import { completeNetwork } from "../../src/simulator/network/complete.js";
import { observe } from "../../src/runs/observe/observe.js";

const ROUNDS = { kind: "round", tickMs: 0, periodTicks: 1, timer: "periodic" } as const;

export interface ObservedTrial {
  readonly observed: Observed;
  readonly result: TrialResult;
  readonly field: (name: string) => Uint32Array;
}

export async function observedTrial(
  backend: "wasm" | "ts",
  options: InlineOptions,
  seed: number,
): Promise<ObservedTrial> {
  const executor = await inlineExecutor(backend, { ...options, observe: true });
  const result = executor.runTrial(seed);
  const field = (name: string): Uint32Array => {
    const { at, count, type } = executor.plan.fields[name]!;
    const Type = type === "u16" ? Uint16Array : Uint32Array;
    return new Type(executor.memory.buffer, at, count) as Uint32Array;
  };
  const { nodes, clock = ROUNDS, network = completeNetwork(nodes) } = options;
  const observed = observe({ nodes, clock, network }, { plan: executor.plan, field }, result);
  return { observed, result, field };
}
