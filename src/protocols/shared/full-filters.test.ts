/** The rate of a built-in filter comes from its kernel, whatever the formula says of its bits. */
import { expect, it } from "vitest";
import type { Kernels } from "../../kernels/functions.js";
import { compileWasm, wasmBackend } from "../../kernels/backend/wasm.js";
import { FIELDS_START } from "../../shared/memory/layout.js";
import { createMemory } from "../../shared/memory/memory.js";
import { mixed } from "../../shared/seeded.js";
import { SCRATCH_WORDS } from "../inspection.js";
import { fullFilters } from "./full-filters.js";

const NODES = 2000;
const WORDS = 16;

/** Inspects filters of 512 bits with `ids` ids each. A changed kernel sets four bits in half a block. */
function inspect(ids: number, isChanged: boolean) {
  const memory = createMemory(2 ** 20);
  const all = new Int32Array(memory.buffer);
  const scratch = new Int32Array(memory.buffer, FIELDS_START, SCRATCH_WORDS);
  const rows = new Int32Array(memory.buffer, 2 * FIELDS_START, NODES * WORDS);
  const fourBits: Kernels["populationAddUnseen"] = (
    _rows,
    _other,
    _blocks,
    nodesAt,
    idsAt,
    count,
  ) => {
    let unseen = 0;
    for (let at = 0; at < count; at++) {
      const id = all[idsAt / 4 + at]!;
      const words = [0, 1, 2, 3].map(
        (word) => WORDS * all[nodesAt / 4 + at]! + 4 * (id >>> 30) + word,
      );
      const bitOf = (word: number): number => 1 << (id >>> (5 * (word & 3)));
      unseen += Number(words.some((word) => (rows[word]! & bitOf(word)) === 0));
      for (const word of words) rows[word]! |= bitOf(word);
    }
    return unseen;
  };
  const { kernels: built } = wasmBackend(compileWasm(), memory);
  const kernels = isChanged ? { ...built, populationAddUnseen: fourBits } : built;
  for (let pair = 0; pair < NODES * ids; pair++) {
    scratch.set([pair % NODES, mixed(pair + 1)]);
    kernels.populationAddUnseen(
      rows.byteOffset,
      0,
      2,
      FIELDS_START,
      FIELDS_START + 4,
      1,
      FIELDS_START + 8,
    );
  }
  const before = rows.slice();
  const inspector = fullFilters(
    { kind: "split-block", words: WORDS, probes: 0, rotateRounds: 1 },
    {
      nodes: NODES,
      seed: 1,
      parameters: [],
      canNodesFail: false,
      isFaultAhead: () => false,
      kernels,
      ownFilter: undefined,
      words: (name) => (name === "filters" ? rows : scratch),
      cell: () => 0,
      isAwake: () => true,
    },
  );
  const reading = inspector.read(0, true);
  expect(rows.every((word, at) => word === before[at])).toBe(true);
  return reading;
}

// The true rates are sums over the binomial distribution of the ids in a block.
it.each([
  [59, false, 0.0212],
  [59, true, 0.0224],
  [16, true, 0.000409],
  [8, false, 2.52e-7],
])("%i ids, changed kernel: %s", (ids, isChanged, rate) => {
  expect(inspect(ids, isChanged)["falsePositiveRate"]! / rate).toBeCloseTo(1, 0.7);
});

it("gives a bound for a changed kernel whose rate is too small to count", () => {
  expect(inspect(0, true)).toEqual({ falsePositiveRate: 3 / 1_050_000, withoutFalsePositive: 1 });
});
