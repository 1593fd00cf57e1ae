/** Runs a function as the `start` of TypeScript nodes, in this thread and without a bundler. */
import { createHash } from "node:crypto";
import type { NodeBundle } from "../../src/protocols/program.js";
import { addProtocol } from "../../src/protocols/registry.js";
import { compileWasm, wasmBackend } from "../../src/kernels/backend/wasm.js";
import { runInline } from "../../src/simulator/engine/inline.js";
import { prepareTrial } from "../../src/simulator/engine/plan/prepare.js";
import type { NodeContext } from "../../src/optional/own-code/nodes/definition.js";
import { ProgramHost } from "../../src/optional/own-code/programs/host.js";
import { programProtocol } from "../../src/optional/own-code/programs/protocol.js";
import type { ScriptHost } from "../../src/optional/own-code/programs/scripts.js";
import { declaredOf } from "../../src/optional/own-code/run/own-node.js";
import { resolveScenario } from "../../src/simulator/scenario/resolve.js";

export type Need = typeof process.getBuiltinModule;
/** It is copied as text, so it sees nothing of its file. */
export type Start = (context: NodeContext, need: Need) => unknown;

const ENGINE = compileWasm();

function bundleOf(start: Start | string): NodeBundle {
  const code = `__loaded({ start: (context) => (${start.toString()})(context, require) });`;
  return { key: createHash("sha256").update(code).digest("hex"), code };
}

export interface Trial {
  readonly seconds?: number;
  readonly seed?: number;
  /** The values of `setting`. */
  readonly set?: Readonly<Record<string, number>>;
  /** The workload that the bundle's definition names. */
  readonly workload?: string;
  /** true: the nodes have a declaration, as the faults of sockets and files need. */
  readonly isDeclared?: boolean;
  /** Is called after each tick. With it, the clock skips none. */
  readonly watch?: (scripts: ScriptHost, ms: number) => void;
  /** Other settings of a scenario. */
  readonly [setting: string]: unknown;
}

/** Two nodes for five seconds; a message takes 10 ms. Node 0 starts at once, the others within a second. */
export async function runNodes(
  start: Start | string | NodeBundle,
  { seconds = 5, seed = 1, set = {}, watch, workload, isDeclared, ...given }: Trial = {},
) {
  const module = typeof start === "object" ? start : bundleOf(start);
  const program = { file: "a.node.ts", key: module.key, module, spreads: false, settings: set };
  const declared =
    workload !== undefined
      ? declaredOf({ start() {}, workload })
      : isDeclared === true
        ? declaredOf({ start() {} })
        : undefined;
  const protocol = programProtocol({ ...program, ...(declared && { declared }) }, "a-node");
  addProtocol(protocol);
  const network = { latency: "constant" as const, latencyMs: 10, ...(given["network"] as object) };
  const chosen = { protocol: protocol.id, nodes: 2, trials: 1, stop: { maxRounds: seconds } };
  const layer = {
    settings: { ...chosen, ...given, seed, network },
    label: (field: string) => field,
  };
  const scenario = await resolveScenario([layer]).build();
  const settings = { ...scenario, workers: 1, observe: false };
  const { plan, memory } = prepareTrial(settings);
  const engine = wasmBackend(ENGINE, memory);
  const host = new ProgramHost(protocol, { plan, seed }, engine, memory);
  let ticks = 0;
  const act = (context: number): void => {
    host.steps.act(context);
    watch?.(host.scripts!, ticks * plan.clock.tickMs);
    ticks++;
  };
  const steps = { ...host.steps, act };
  if (watch !== undefined) delete steps.nextWork;
  const backend = { ...engine, steps: () => steps };
  const stage = { settings, plan, backend, memory };
  const result = await host.run(() => runInline(stage, seed, { reachable: Infinity }));
  const output = host.output();
  /** What a node printed, without times. */
  const printed = (node: number): string[] =>
    output.log.flatMap((line) => line.split(` s node ${node}: `).slice(1));
  return { ...output, result, printed, ticks };
}
