/** Weighted sampling takes every valid request, and any array of numbers. */
import { fc, test } from "@fast-check/vitest";
import { describe, expect, it } from "vitest";
import { span } from "../../../test/random.js";
import { InputError } from "../../shared/errors.js";
import { workspace } from "../../kernels/backend/workspace.js";
import { PeerSampler, type PeerSamplerOptions } from "./peer-sampler.js";
import { weightedDistribution } from "./weighted-distributions.js";
import { withScan } from "./weighted-scan.js";

type Weights = NonNullable<PeerSamplerOptions["weights"]>;
type Convert = (values: number[]) => ArrayLike<number>;

const lists = fc.array(fc.integer({ min: 1, max: 100 }), {
  minLength: 6,
  maxLength: 300,
  size: "max",
});
const arrayTypes = fc.constantFrom<Convert>(
  (values) => values,
  ...[Int8Array, Uint16Array, Uint32Array, Float32Array].map(
    (Type) => (values: number[]) => new Type(values),
  ),
);

function allKinds(
  values: number[],
  convert: Convert = (list) => new Float64Array(list),
): Weights[] {
  const groups = convert(values.map((_, node) => node % 2));
  return [
    convert(values),
    { by: "latency", latencyMs: convert(values) },
    { by: "latency", groups, latencyMs: convert(values.slice(0, 4)) },
    { by: "group", groups, weights: convert(values.slice(0, 2)) },
    { by: "spatial", exponent: 1, width: values.length % 3 === 0 ? 3 : values.length },
  ];
}

describe.each(["wasm", "ts"] as const)("on %s", (backend) => {
  test.prop([lists, arrayTypes], { numRuns: 25 })(
    "the type of an array changes no choice",
    (values, convert) => {
      const roundOf = (weights: Weights): string =>
        new PeerSampler({ nodes: values.length, weights, backend }).round(0, { k: 2 }).join();
      expect(allKinds(values, convert).map(roundOf)).toEqual(allKinds(values).map(roundOf));
    },
  );

  test.prop([lists, fc.nat(), fc.constantFrom(0, 1)], { numRuns: 25 })(
    "a node gets the same peers alone as in its strip",
    (values, tick, distinct) => {
      const nodes = values.length;
      const node = tick % nodes;
      const space = workspace(backend);
      const owner = {};
      const outAt = space.allocate(owner, 16);
      const key = { seed: 1, tick, k: 4, distinct, scratchAt: space.allocate(owner, 6144) };
      for (const weights of allKinds(values)) {
        const sampler = new PeerSampler({ nodes, weights, backend });
        const inStrip = sampler.peers(node, tick, 4, { replace: distinct === 0 });
        weightedDistribution({ space, owner }, nodes, weights).resample!(outAt, node, key);
        expect(space.u32.slice(outAt / 4, outAt / 4 + 4)).toEqual(inStrip);
      }
      space.release(owner);
    },
  );

  test.prop(
    [
      fc.uniqueArray(fc.nat(139), { minLength: 3, maxLength: 5 }),
      fc.constantFrom(1, 3, 1e30),
      fc.boolean(),
    ],
    {
      numRuns: 4,
      examples: [
        [[4, 0, 1], 3, false],
        [[130, 129, 1], 1e30, true],
      ],
    },
  )("a node finds all peers with a weight, whatever the others have", (ids, ratio, isByGroup) => {
    const [node, ...peers] = ids as [number, ...number[]];
    const groups = span(0, 139).map((id) => peers.indexOf(id) + 1);
    const byGroup = [0, ...peers.map((_, index) => ratio ** -index)];
    const weights: Weights = isByGroup
      ? { by: "group", groups, weights: byGroup }
      : groups.map((group) => byGroup[group]!);
    const sampler = new PeerSampler({ nodes: 140, weights, backend });
    const k = peers.length;
    const first = sampler.peer(node, 0);
    const found = sampler.peers(node, 0, k);
    expect([found[0], new Set(found)]).toEqual([first, new Set(peers)]);
    expect(sampler.round(0, { k, from: node, to: node + 1 })).toEqual(found);
    const others = sampler.peers(node, 0, k - 1, { exclude: [peers[0]!] });
    expect(new Set(others)).toEqual(new Set(peers.slice(1)));
    expect(() => sampler.peers(peers[0]!, 0, k)).toThrow(`node ${peers[0]} did not find`);
  });

  it("steep weights on a torus give the nearest nodes first", () => {
    const weights = { by: "spatial", exponent: 64, width: 5 } as const;
    const peers = new PeerSampler({ nodes: 30, weights, backend }).peers(9, 0, 12);
    expect(new Set(peers.slice(0, 4))).toEqual(new Set([4, 5, 8, 14]));
    expect(new Set(peers.slice(4))).toEqual(new Set([0, 3, 6, 7, 10, 13, 19, 29]));
  });
});

it("a scan chooses in proportion to the weights, and alike on both backends", () => {
  const [wasm, ts] = (["wasm", "ts"] as const).map((backend) => {
    const space = workspace(backend);
    const failing = { sampleRange: () => 0, sampleExcept: () => 0 };
    const scan = withScan(space, 5, (_, peer) => peer, failing);
    const outAt = space.allocate(scan, 4);
    const itself = { ids: Uint32Array.of(2), at: 0 };
    return span(1, 8000).map((tick) => {
      scan.sampleExcept(outAt, 2, itself, { seed: 1, tick, k: 1, distinct: 1, scratchAt: 0 });
      return space.u32[outAt / 4];
    });
  });
  expect(ts).toEqual(wasm);
  for (const [peer, mean] of [0, 1000, 0, 3000, 4000].entries()) {
    const count = wasm!.filter((each) => each === peer).length;
    expect(Math.abs(count - mean)).toBeLessThanOrEqual(3 * Math.sqrt(mean));
  }
});

it.each<[unknown, string]>([
  [[1, null, 1], "weights[1]"],
  [null, "weights.by"],
  [{ by: "latncy" }, "did you mean latency"],
  [{ by: "latency" }, "weights.latencyMs"],
  [{ by: "group", groups: [0, -1, 1], weights: 0.5 }, "weights.groups[1]"],
  [{ by: "group", groups: [0, 0.5, 1], weights: 0.5 }, "weights.groups[1]"],
])("refuses the weights %j", (weights, field) => {
  const create = () => new PeerSampler({ nodes: 3, weights: weights as Weights });
  expect(create).toThrow(InputError);
  expect(create).toThrow(field);
});
