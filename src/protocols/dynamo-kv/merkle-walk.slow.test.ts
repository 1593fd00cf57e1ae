/** Compares the counted walk of anti-entropy with the library's Merkle trees over the same keys. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { tsBackend } from "../../kernels/backend/ts.js";
import { threefry } from "../../kernels/random.js";
import { compileWasm, wasmBackend } from "../../kernels/backend/wasm.js";
import { createMemory } from "../../shared/memory/memory.js";
import "../../../test/seed.js";
import { MerkleTree } from "../../library/merkle/merkle-tree.js";

const memory = createMemory(65_536);
const { kernels: ts } = await tsBackend(memory);
const { kernels: wasm } = wasmBackend(compileWasm(), memory);
/** The same as in steps/merkle-walk.ts. */
const LEAF_STREAM = 0xef000202;
const HASH_BYTES = 32;
const word = fc.integer({ min: 0, max: 0xffffffff });

/** Two replicas of a range, as trees: recent keys at the model's random places, old ones at the places in `old`. */
function replicas(seed: number, place: number, depth: number, clocks: number[][], old: number[]) {
  const recent = clocks.map((_, key) => threefry(seed, LEAF_STREAM, place, key));
  const rest = old.filter((key) => !recent.includes(key));
  return [0, 1].map((side) => {
    const tree = new MerkleTree({
      leaves: 2 ** depth,
      fanout: 2,
      hash: "sha256",
      keyRange: 2 ** 32,
    });
    const versions = clocks.map((pair) => pair[side]!);
    tree.build([...recent, ...rest], [...versions, ...rest.map(() => 1)]);
    return tree;
  });
}

describe("the counted walk", () => {
  it("visits the same nodes and costs the same bytes as a walk down real trees", async () => {
    const inputs = fc.record({
      seed: word,
      place: word,
      depth: fc.integer({ min: 1, max: 12 }),
      // Few values, so that replicas often agree.
      clocks: fc.array(fc.array(fc.nat(2), { minLength: 2, maxLength: 2 }), {
        minLength: 1,
        maxLength: 16,
      }),
      old: fc.uniqueArray(word, { maxLength: 50 }),
    });
    await fc.assert(
      fc.property(inputs, ({ seed, place, depth, clocks, old }) => {
        const [a, b] = replicas(seed, place, depth, clocks, old) as [MerkleTree, MerkleTree];
        const { leaves, differingPerLevel, hashesCompared } = a.diff(b);
        let differing = 0;
        clocks.forEach(([own, theirs], key) => {
          if (own !== theirs) differing |= 1 << key;
        });
        const inner = wasm.differingInner(seed, place, differing, depth);
        expect(ts.differingInner(seed, place, differing, depth)).toBe(inner);
        for (const kernels of [wasm, ts]) {
          expect(kernels.differingLeaves(seed, place, differing, depth)).toBe(leaves.length);
        }
        expect(inner).toBe(differingPerLevel.slice(0, -1).reduce((sum, nodes) => sum + nodes, 0));
        // As steps/repair.ts adds them up: both roots, then both children from both sides.
        const bytes = 2 * HASH_BYTES + 4 * inner * HASH_BYTES;
        expect(bytes).toBe(2 * hashesCompared * HASH_BYTES);
        a.dispose();
        b.dispose();
      }),
      { numRuns: 300 },
    );
  });

  it("streams as many equal keys as leaves of hashed keys hold", () => {
    const keys = 4096;
    const depth = 10;
    const tree = new MerkleTree({ leaves: 2 ** depth, fanout: 2 });
    const held = new Map<number, number>();
    const leafOf = Array.from({ length: keys }, (_, key) => tree.leafOf(key));
    for (const leaf of leafOf) held.set(leaf, (held.get(leaf) ?? 0) + 1);
    const beside = leafOf.reduce((sum, leaf) => sum + held.get(leaf)! - 1, 0) / keys;
    let counted = 0;
    for (let random = 0; random < 2 ** depth; random++)
      counted += wasm.keysBeside(1, keys - 1, depth, random);
    expect(counted / 2 ** depth).toBe((keys - 1) / 2 ** depth);
    // Its deviation over random places is 4 sqrt(2 * 1024) / 4096 = 0.044.
    expect(Math.abs(beside - counted / 2 ** depth)).toBeLessThan(0.2);
    tree.dispose();
  });
});
