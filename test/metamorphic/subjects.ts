/** What the relations are tested on: each model on each of its clocks, and the templates of `hearsay new protocol`. */
import { expect } from "vitest";
import type { Protocol } from "../../src/protocols/protocol.js";
import { compileWasm, wasmBackend } from "../../src/kernels/backend/wasm.js";
import { runInline } from "../../src/simulator/engine/inline.js";
import {
  prepareGraph,
  prepareTrial,
  withCapacity,
} from "../../src/simulator/engine/plan/prepare.js";
import {
  HELD,
  Subject,
  type Relation,
  type RunAll,
  type Settings,
} from "../../src/optional/hunt/metamorphic/subject.js";

const module = compileWasm();

/** In this thread, on the WebAssembly backend. */
export const runAll: RunAll = (scenario) =>
  withCapacity((capacity) => {
    let prepared = prepareTrial({ ...scenario, capacity });
    const { built } = scenario.protocol;
    let backend = wasmBackend(module, prepared.memory, built);
    const results = Array.from({ length: scenario.trials }, (_, trial) => {
      const { memory } = prepared;
      prepared = prepareGraph(prepared, scenario.seed + trial);
      if (prepared.memory !== memory) backend = wasmBackend(module, prepared.memory, built);
      return runInline({ ...prepared, backend }, scenario.seed + trial);
    });
    return Promise.resolve(results);
  });

/** Fixed, because chance breaks a statistical relation once in some thousand seeds. The sample of models changes instead. */
const SEED = 11;

function subjectsOf(protocol: Protocol, more: Settings = {}): Subject[] {
  return protocol.clocks.map((clock) => new Subject(protocol, { clock, seed: SEED, more }, runAll));
}

/** A relation must hold on each clock to which it applies. Refused settings prove nothing, so they fail too. */
export async function expectRelation(
  relation: Relation,
  protocol: Protocol,
  more?: Settings,
): Promise<void> {
  for (const subject of subjectsOf(protocol, more)) {
    if (relation.appliesTo?.(protocol, subject.clock) === false) continue;
    expect(
      await relation.test(subject),
      `${relation.claim}, on the ${subject.clock} clock`,
    ).toEqual(HELD);
  }
}
