/**
 * Benchmarks the time that a user's program takes per message, by replaying the inputs that one node received in a
 * trial. This file is built into dist/measure/program.js, which the performance gate (src/harness) loads.
 */
import { join } from "node:path";
import { compileWasm, wasmBackend } from "../../../kernels/backend/wasm.js";
import { runInline } from "../../../simulator/engine/inline.js";
import { prepareTrial } from "../../../simulator/engine/plan/prepare.js";
import { withPrograms } from "../programs/host.js";
import { isBundle, isGo } from "../programs/interface.js";
import { Replay, Tape } from "../programs/tape.js";
import { scenarioOf } from "../../../simulator/scenario/resolve.js";
import { loadProgram } from "./own-program.js";

/** Small enough for Go nodes to start within a second. The scenario includes a crash and message loss. */
const NODES = 32;
const SEED = 1;
const SCENARIO = {
  nodes: NODES,
  seed: SEED,
  trials: 1,
  network: { lossRatio: 0.05 },
  crash: ["17@20s"],
  // Coarse ticks, because tick overhead dominates a long trial with few nodes.
  clock: { tickMs: 10 },
};
/**
 * The length of the trial: enough to amortise a node's start-up costs, such as new memory pages. Go gets fewer rounds
 * because its messages are slow.
 */
const ROUNDS = { go: 60, others: 600 } as const;
/** Not node 0, which may be atypical because other nodes join through it. */
const RECORDED_NODE = 1;

/**
 * A benchmark, in the form that src/harness/tasks/processes/child.ts takes. That form allows several input sizes and several
 * variants (`arms`) to compare. This benchmark has one size, the number of nodes, and one variant.
 */
export interface MessageBench {
  readonly id: string;
  readonly sizes: readonly [number];
  readonly headlineSize: number;
  prepare(): Promise<{ readonly arms: readonly [MessageVariant] }>;
}

interface MessageVariant {
  readonly name: string;
  /** Replays all inputs of the node. */
  run(): void;
  /** A clock that the gate reads before and after `run`. The difference is the time per message, in ms. */
  ownMs(): number;
}

export const MESSAGE_VARIANT = "message";

/** @param file a module below `root` */
export function messageBench(id: string, root: string, file: string): MessageBench {
  return {
    id,
    sizes: [NODES],
    headlineSize: NODES,
    prepare: async () => ({ arms: [await loadVariant(join(root, file))] }),
  };
}

async function loadVariant(file: string): Promise<MessageVariant> {
  const { replay, messages } = await recordReplay(file);
  return {
    name: MESSAGE_VARIANT,
    run: () => {
      replay.runTrial();
    },
    ownMs: () => {
      // This clock stands still while a replay starts its node. It runs `messages` times slower than real time, so
      // that one replay advances it by the time of one message.
      const totalStartUpMs = replay.startMs;
      return (performance.now() - totalStartUpMs) / messages;
    },
  };
}

/**
 * Runs one trial of the program, and records the inputs of RECORDED_NODE on a `Tape`.
 * @returns a replay of the tape, and the number of messages that the node received
 * @throws Error when a node behaves differently in the replay, or gets no message
 */
export async function recordReplay(
  file: string,
): Promise<{ readonly replay: Replay; readonly messages: number }> {
  const loaded = await loadProgram(file);
  // A program with a `state` address range runs all its nodes in one WebAssembly instance. Drop the range, because the
  // tape can record a node only if it has an instance of its own.
  const { state: _, ...program } = loaded.program!;
  const { module } = program;
  if (isBundle(module)) throw new Error(`${file} is not a WebAssembly module`);

  // Set up the trial.
  const stop = { maxRounds: isGo(module) ? ROUNDS.go : ROUNDS.others };
  const scenario = await scenarioOf({ ...SCENARIO, stop, protocol: loaded.id });
  // A trial would end early once it has informed the target share of the nodes (`coverage`), or all that can be reached
  // (`reachable`, below). Both are infinite here, so that neither ends it.
  const stopAtLimit = { ...scenario.stop, coverage: Infinity };
  const settings = { ...scenario, stop: stopAtLimit, workers: 1, observe: false };
  const protocol = { ...settings.protocol, program };
  const { plan, memory } = prepareTrial(settings);

  // Run it on this thread.
  const tape = new Tape(RECORDED_NODE);
  const engine = wasmBackend(compileWasm(), memory);
  const backend = withPrograms(engine, protocol, { plan, seed: SEED, memory }, tape);
  runInline({ settings, plan, backend, memory }, SEED, { reachable: Infinity });
  const { messages, sent } = tape;
  if (messages === 0) throw new Error(`node ${RECORDED_NODE} of ${NODES} received no messages`);

  // Replay the tape once, to check that the node repeats what it did in the trial.
  const replay = new Replay(module, tape, {
    seed: SEED,
    settings: settings.parameters,
    clock: () => performance.now(),
  });
  replay.runTrial();
  if (replay.sent !== sent) {
    throw new Error(
      `node ${RECORDED_NODE} sent ${replay.sent} messages in the replay, but ${sent} in the recorded trial`,
    );
  }
  return { replay, messages };
}
