import * as util from "node:util";
import { expect, it } from "vitest";
import { isDeepStrictEqual, types } from "./stand-ins.js";

function values(): unknown[] {
  return [1, 2].flatMap((n) => {
    const cycle = { n, self: {} };
    cycle.self = cycle;
    const { buffer } = Uint8Array.of(n);
    const binary = [buffer, new DataView(buffer), new Int8Array(buffer), Float64Array.of(NaN, n)];
    const collections = [[n], [n, undefined], new Map([[0, [n]]]), new Set([n]), { [n]: 0 }];
    return [n, String(n), null, new Date(n), cycle, ...binary, ...collections];
  });
}

it("compares and classifies values as node:util does", () => {
  for (const a of values()) {
    for (const b of values()) expect(isDeepStrictEqual(a, b)).toBe(util.isDeepStrictEqual(a, b));
    for (const name of Object.keys(types) as (keyof typeof types)[])
      expect(types[name](a)).toBe(util.types[name](a));
  }
});
