/**
 * Finds a program's default settings and memory use at a given cluster size. Only the program knows them, so node 0 is
 * started on its own, without a network.
 */
import { freeBytes } from "../../shared/free-memory.js";
import { InputError, TrialFailure } from "../../shared/errors.js";
import { threefry } from "../../shared/kernels/random.js";
import type { Program } from "../../protocols/program.js";
import { ADDRESSED_NODES_MAX } from "../nodes/addresses.js";
import { nodeAlone } from "./alone.js";
import { callSeconds, returnsInTime } from "./deadline.js";
import { checkMemory, INSTANCES_MAX, touchedBytes } from "./instances.js";
import { isBundle } from "./interface.js";

/** @throws TrialFailure if the program's `start` hangs */
export function defaultsAt(program: Program, nodes: number): Readonly<Record<string, number>> {
  const defaults: Record<string, number> = { ...program.settings };
  for (const { module } of [...(program.mixed ?? []), program])
    if (!isBundle(module)) startOne(module, program.file, nodes, defaults);
  return defaults;
}

/**
 * Checks that this many nodes fit on the machine.
 * @param trials the number of concurrent trials, which share its memory
 * @throws InputError that states how many nodes would fit
 */
export function checkNodes(program: Program, nodes: number, trials: number): void {
  const { file, state, module } = program;
  if (isBundle(module)) return checkScripts(program, nodes);
  // With `state` (an address range), all nodes share one instance, and each needs only a copy of that range.
  const bytes = state === undefined ? startOne(module, file, nodes, {}) : state[1] - state[0];
  const instances = state === undefined ? INSTANCES_MAX : Infinity;
  checkMemory({ nodes, file, trials }, { bytes, instances, free: freeBytes() });
}

/** TypeScript nodes are limited by the address range. Their memory is checked at run time, in memory-limit.ts. */
function checkScripts({ file }: Program, nodes: number): void {
  if (nodes <= ADDRESSED_NODES_MAX) return;
  throw new InputError(`${file} supports at most ${ADDRESSED_NODES_MAX} nodes, got ${nodes}`);
}

/** Starts node 0, records its settings in `defaults`, and returns its memory use in bytes. */
function startOne(
  module: WebAssembly.Module,
  file: string,
  nodes: number,
  defaults: Record<string, number>,
): number {
  let randomCount = 0;
  const node = nodeAlone(module, {
    seed: 0,
    node: 0,
    now: () => 0,
    random: () => threefry(0, 0, 0, randomCount++),
    setting: (name, otherwise) => (defaults[name] = otherwise),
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
