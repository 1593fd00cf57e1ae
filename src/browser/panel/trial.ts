/**
 * A trial in the reader's browser: the engine that the command line runs, over the module's build for
 * unshared memory (a page opened from a file has no SharedArrayBuffer), in the page's own thread.
 */
import { runInline, type Stage } from "../../simulator/engine/inline.js";
import { writeNetwork } from "../../simulator/engine/network-memory.js";
import { planTrial } from "../../simulator/engine/plan.js";
import type { TrialRecord } from "../../records/run/record.js";
import { instanceBackend, moduleImports, withSteps } from "../../shared/kernels/instance.js";
import { PAGE_BYTES } from "../../shared/memory/layout.js";
import { completeNetwork } from "../../simulator/network/complete.js";
import type { Protocol } from "../../protocols/protocol.js";
import { protocols } from "../../protocols/registry.js";
import { rasterize, type Raster } from "../../simulator/run/raster.js";
import { trialRecord } from "../../simulator/run/trial-record.js";
import type { Scenario } from "../../simulator/scenario/scenario.js";

/** Larger trials take too long in a page, and too much memory on a phone. */
export const PANEL_NODES_MAX = 1_000_000;

/** The default of `hearsay run`. */
const MAX_ROUNDS = 1000;

/** Protocols of users, which the page declares before this script. */
const own = (globalThis as { hearsayProtocols?: readonly Protocol[] }).hearsayProtocols ?? [];

/** Protocols that spread a rumor in rounds to chosen peers. They have a curve, a picture and an end. */
export const panelProtocols: readonly Protocol[] = [...protocols, ...own].filter(
  ({ clocks, measures, choosesPeers }) =>
    clocks[0] === "round" && measures === undefined && choosesPeers !== false,
);

export interface PanelSettings {
  readonly protocol: Protocol;
  readonly parameters: Readonly<Record<string, number>>;
  readonly nodes: number;
  readonly lossRatio: number;
  readonly seed: number;
}

export interface PanelModules {
  readonly kernels: WebAssembly.Module;
  /** Of a user's protocol; those of the package are beside the kernels. */
  readonly steps: WebAssembly.Module | undefined;
}

export interface PanelTrial {
  /** Time of the fastest path in this browser. */
  readonly record: TrialRecord;
  /** Digest of the same seed, run message by message: must equal the record's. */
  readonly tracedDigest: string;
  readonly raster: Raster;
}

/** Runs one seed twice, as `hearsay run` does: timed on the fastest path, then traced for the picture. */
export async function runInPage(
  modules: PanelModules,
  settings: PanelSettings,
): Promise<PanelTrial> {
  const scenario = scenarioOf(settings);
  const timed = await prepareStage(modules, scenario, false);
  const result = runInline(timed, settings.seed, { now: () => performance.now() });
  const traced =
    timed.plan.path === "mailbox" ? timed : await prepareStage(modules, scenario, true);
  const trace = traced === timed ? result : runInline(traced, settings.seed);
  const { at, count } = traced.plan.fields["since"]!;
  return {
    record: trialRecord(scenario, result),
    tracedDigest: trace.digest,
    raster: rasterize(scenario, new Uint32Array(traced.memory.buffer, at, count)),
  };
}

function scenarioOf({ protocol, parameters, nodes, lossRatio, seed }: PanelSettings): Scenario {
  return {
    name: protocol.id,
    title: protocol.title,
    protocol,
    parameters,
    nodes,
    network: completeNetwork(nodes, lossRatio),
    clock: { kind: "round", tickMs: 0, periodTicks: protocol.roundTicks, timer: "periodic" },
    seed,
    trials: 1,
    backends: ["wasm"],
    workers: 1,
    stop: { coverage: 1, maxRounds: MAX_ROUNDS },
    observe: false,
  };
}

/** @throws InputError or RangeError where the trial does not fit into memory */
async function prepareStage(
  { kernels, steps }: PanelModules,
  scenario: Scenario,
  observe: boolean,
): Promise<Stage> {
  const settings = { ...scenario, observe };
  const plan = planTrial(settings);
  const pages = Math.max(2, Math.ceil(plan.memoryBytes / PAGE_BYTES));
  const memory = new WebAssembly.Memory({ initial: pages, maximum: pages });
  writeNetwork(plan, scenario.network, memory);
  const instanceOf = (module: WebAssembly.Module): Promise<WebAssembly.Instance> =>
    WebAssembly.instantiate(module, moduleImports(memory));
  const own = instanceBackend(await instanceOf(kernels));
  const backend = steps === undefined ? own : withSteps(own, await instanceOf(steps));
  return { settings, plan, memory, backend };
}
