/**
 * Finds a program's default settings and memory use at a given cluster size. Only the program knows them, so node 0 is
 * started on its own, without a network.
 */
import { freeBytes } from "../../../shared/free-memory.js";
import { InputError, TrialFailure } from "../../../shared/errors.js";
import { threefry } from "../../../kernels/random.js";
import type { Program } from "../../../protocols/program.js";
import { ADDRESSED_NODES_MAX } from "../nodes/addresses.js";
import { nodeAlone } from "./alone.js";
import { callSeconds, returnsInTime } from "./deadline.js";
import { checkMemory, INSTANCES_MAX, touchedBytes } from "./instances.js";
import { isBundle } from "./interface.js";

/**
 * Returns the default of each setting, by name. A program may derive a default from the number of nodes.
 * @throws TrialFailure if the program's `start` hangs
 */
export function defaultsAt(program: Program, nodes: number): Readonly<Record<string, number>> {
  const defaults: Record<string, number> = { ...program.settings };
  const recordDefault = (name: string, value: number): void => {
    defaults[name] = value;
  };
  // `mixed` lists other programs that some of the nodes run. The main program comes last, so that its defaults win.
  for (const { module } of [...(program.mixed ?? []), program]) {
    // A bundle is the code of a TypeScript node, whose defaults are constant. Any other module is WebAssembly.
    if (!isBundle(module)) startAndMeasure(module, program.file, nodes, recordDefault);
  }
  return defaults;
}

/**
 * Checks that this many nodes fit on the machine.
 * @param trials the number of concurrent trials, which share its memory
 * @throws InputError that states how many nodes would fit
 */
export function checkNodes(program: Program, nodes: number, trials: number): void {
  const { file, state, module } = program;
  if (isBundle(module)) return checkTypeScriptNodes(program, nodes);
  const run = { nodes, file, trials };
  if (state === undefined) {
    // Each node needs an instance of its own, and the number of instances is limited.
    const bytes = startAndMeasure(module, file, nodes);
    checkMemory(run, { bytes, instances: INSTANCES_MAX, free: freeBytes() });
    return;
  }
  // The program keeps a node's whole state in one range of memory. All nodes then share one instance, and each needs
  // only a copy of that range.
  const [start, end] = state;
  checkMemory(run, { bytes: end - start, instances: Infinity, free: freeBytes() });
}

/** Each TypeScript node needs a simulated IP address. Their memory is checked at run time, in memory-limit.ts. */
function checkTypeScriptNodes({ file }: Program, nodes: number): void {
  if (nodes <= ADDRESSED_NODES_MAX) return;
  throw new InputError(`${file} supports at most ${ADDRESSED_NODES_MAX} nodes, got ${nodes}`);
}

/**
 * Starts node 0, and returns its memory use in bytes.
 * @param onDefault receives the default of each setting that the node reads
 */
function startAndMeasure(
  module: WebAssembly.Module,
  file: string,
  nodes: number,
  onDefault?: (name: string, value: number) => void,
): number {
  let randomCount = 0;
  const node = nodeAlone(module, {
    seed: 0,
    node: 0,
    now: () => 0,
    random: () => threefry(0, 0, 0, randomCount++),
    setting: (name, defaultValue) => {
      onDefault?.(name, defaultValue);
      return defaultValue;
    },
    send: () => undefined,
  });
  const hasReturned = returnsInTime(() => {
    try {
      node._initialize?.();
      node.start(0, nodes);
    } catch {
      // The node will crash in the trial too, which reports the cause.
    }
  });
  if (hasReturned) return touchedBytes(node.memory.buffer);
  throw new TrialFailure(
    `${file}: node 0 of ${nodes} did not return from start() within ${callSeconds()} s`,
  );
}
