/** Runs trials of a protocol by its id, with defaults for all that a test or a bench leaves out. */
import { createHash } from "node:crypto";
import { runInline } from "../src/simulator/engine/inline.js";
import type { TrialPlan } from "../src/simulator/engine/plan/plan.js";
import { prepareGraph, prepareTrial } from "../src/simulator/engine/plan/prepare.js";
import type { TrialResult } from "../src/simulator/engine/trial-run.js";
import { tsBackend } from "../src/kernels/backend/ts.js";
import { compileWasm, wasmBackend } from "../src/kernels/backend/wasm.js";
import { completeNetwork } from "../src/simulator/network/complete.js";
import { buildEnvironment, type EnvironmentSpec } from "../src/simulator/network/environment.js";
import type { Network } from "../src/simulator/network/network.js";
import { findProtocol } from "../src/protocols/registry.js";
import type { TrialSettings } from "../src/simulator/scenario/scenario.js";

/** For tests, which spread it into networks of their own. */
export const completeGraph = completeNetwork;

export interface InlineOptions {
  readonly protocol: string;
  readonly nodes: number;
  readonly parameters?: Readonly<Record<string, number>>;
  readonly network?: Network;
  readonly clock?: TrialSettings["clock"];
  readonly coverage?: number;
  readonly maxRounds?: number;
  readonly minRounds?: number;
  readonly observe?: boolean;
  readonly digestEachRound?: boolean;
  /** true: continue after all nodes are informed, until nothing is sent. */
  readonly untilQuiet?: boolean;
  /** The capacity for messages; see TrialSettings. */
  readonly capacity?: number;
  /** true: an event clock has several shards from 1,025 nodes on, however few of them act in a tick. */
  readonly isSharded?: boolean;
  /** true: leave out the measures that read the nodes' state, for a caller that times the whole trial. */
  readonly skipsInspection?: boolean;
}

export interface InlineExecutor {
  /** Of the last trial, because each random graph has its own plan. */
  readonly plan: TrialPlan;
  readonly memory: WebAssembly.Memory;
  /** @param from the origin, instead of a random one */
  readonly runTrial: (seed: number, from?: number) => TrialResult;
  /** Hash of the last trial's final state. Use it when the steps of two trials may differ. */
  readonly state: () => string;
}

function withoutInspection(protocol: TrialSettings["protocol"]): TrialSettings["protocol"] {
  const { inspect: _, ...measures } = protocol.measures!;
  return { ...protocol, measures };
}

/** Settings as the scenario module would resolve them: every parameter has its default. */
export function settingsOf(options: InlineOptions, workers = 1): TrialSettings {
  const found = findProtocol(options.protocol)!;
  const protocol = options.skipsInspection === true ? withoutInspection(found) : found;
  const defaults = Object.entries(protocol.parameters).map(([name, spec]) => [name, spec.default]);
  const clock = { kind: "round", tickMs: 0, periodTicks: protocol.roundTicks, timer: "periodic" };
  return {
    protocol: options.isSharded === true ? { ...protocol, turnCost: Infinity } : protocol,
    parameters: {
      ...(Object.fromEntries(defaults) as Record<string, number>),
      ...options.parameters,
    },
    nodes: options.nodes,
    network: options.network ?? completeNetwork(options.nodes),
    clock: options.clock ?? (clock as TrialSettings["clock"]),
    stop: {
      coverage: options.untilQuiet === true ? Infinity : (options.coverage ?? 1),
      maxRounds: options.maxRounds ?? 1000,
      ...(options.minRounds === undefined ? {} : { minRounds: options.minRounds }),
    },
    workers,
    observe: options.observe ?? false,
    capacity: options.capacity ?? 1,
  };
}

export async function inlineExecutor(
  backendName: "wasm" | "ts",
  options: InlineOptions,
): Promise<InlineExecutor> {
  const settings = settingsOf(options);
  let prepared = prepareTrial(settings);
  const { memory } = prepared;
  const backend =
    backendName === "wasm" ? wasmBackend(compileWasm(), memory) : await tsBackend(memory);
  const { digestEachRound = false, untilQuiet = false } = options;
  const runTrial = (seed: number, from?: number): TrialResult => {
    prepared = prepareGraph(prepared, seed);
    if (prepared.memory !== memory) throw new Error(`the graph of seed ${seed} needs more memory`);
    return runInline({ ...prepared, backend }, seed, {
      digestEachRound,
      ...(from === undefined ? {} : { origin: from }),
      ...(untilQuiet ? { reachable: Infinity } : {}),
    });
  };
  const state = (): string => {
    const { plan } = prepared;
    const hash = createHash("sha256");
    for (const name of plan.digestFields) {
      const { at, bytes } = plan.fields[name]!;
      hash.update(new Uint8Array(memory.buffer, at, bytes));
    }
    return hash.digest("hex");
  };
  return {
    get plan() {
      return prepared.plan;
    },
    memory,
    runTrial,
    state,
  };
}

export interface EventsSetting extends Pick<InlineOptions, "protocol" | "nodes" | "parameters"> {
  readonly environment?: EnvironmentSpec;
  readonly lossRatio?: number;
  /** The latency of every message. */
  readonly latencyMs: number;
  readonly tickMs: number;
  readonly periodMs: number;
  readonly maxRounds: number;
}

/** Runs events on a complete graph, with the faults of its nodes. */
export function eventExecutor(
  { environment: spec = {}, lossRatio = 0, latencyMs, tickMs, periodMs, ...options }: EventsSetting,
  backend: "wasm" | "ts" = "wasm",
): Promise<InlineExecutor> {
  const { nodes } = options;
  const { environment } = buildEnvironment(spec, { nodes, zones: undefined, clock: "event" });
  const latency = { kind: "constant", ms: latencyMs } as const;
  const network = { ...completeNetwork(nodes, lossRatio), latency, environment };
  const periodTicks = periodMs / tickMs;
  const clock = { kind: "event", tickMs, periodTicks, timer: "periodic" } as const;
  return inlineExecutor(backend, { ...options, network, clock });
}

export interface RoundsSetting extends Pick<InlineOptions, "protocol" | "nodes"> {
  readonly parameters?: Readonly<Record<string, number>>;
  readonly environment?: EnvironmentSpec;
  readonly lossRatio?: number;
  readonly maxRounds?: number;
}

/** One trial in rounds on a complete graph, with the faults of its nodes (`environment`, times in rounds). */
export async function runRounds(
  { environment: spec = {}, lossRatio = 0, ...options }: RoundsSetting,
  seed: number,
): Promise<TrialResult["series"]> {
  const { nodes } = options;
  const { environment } = buildEnvironment(spec, { nodes, zones: undefined, clock: "round" });
  const network = { ...completeNetwork(nodes, lossRatio), environment };
  return (await inlineExecutor("wasm", { ...options, network })).runTrial(seed).series;
}
