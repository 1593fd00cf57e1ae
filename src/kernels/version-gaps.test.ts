/** Gaps between versions on both backends, against plain arrays. */
import { fc, test } from "@fast-check/vitest";
import { afterAll, describe, expect, it } from "vitest";
import { sum } from "../shared/statistics/sum.js";
import { workspace } from "../../test/engine/workspace.js";

const UNTOUCHED = 0x7777;

describe.each(["wasm", "ts"] as const)("gaps of versions on %s", (backend) => {
  const space = workspace(backend);
  const { kernels } = space;
  const owner = {};
  const at = space.allocate(owner, 768);
  afterAll(() => space.release(owner));
  const row = at;
  const digest = at + 256;
  const gaps = at + 512;
  const version = fc.oneof(fc.nat(3), fc.nat(0xffff), fc.constant(0xffff));
  const pairs = fc.array(fc.tuple(version, version), { minLength: 1, maxLength: 32, size: "max" });
  const halves = (count: number): number[] => [...new Uint16Array(space.u8.buffer, digest, count)];

  const results = (): number[] => [...space.u32.subarray(gaps / 4, gaps / 4 + 3)];

  function write(versions: readonly number[]): void {
    space.u32.fill(UNTOUCHED * 0x10001, at / 4, at / 4 + 192);
    new Uint16Array(space.u8.buffer, row).set(versions);
  }

  test.prop([pairs])("a digest has the versions of its row, and whole words", (all) => {
    const own = all.map(([each]) => each);
    write(own);
    kernels.writeDigest(digest, row, own.length);
    const expected = [...own, ...(own.length % 2 === 1 ? [0] : []), UNTOUCHED];
    expect(halves(expected.length)).toEqual(expected);
  });

  test.prop([pairs])("gaps to a digest have their sum, and a first widest gap", (all) => {
    write(all.map(([own]) => own));
    new Uint16Array(space.u8.buffer, digest).set(all.map(([, theirs]) => theirs));
    const expected = all.map(([own, theirs]) => Math.max(0, own - theirs));
    expect(kernels.writeGaps(gaps, row, digest, all.length)).toBe(sum(expected));
    const written = space.u32.subarray(gaps / 4, gaps / 4 + all.length + 1);
    expect([...written]).toEqual([...expected, UNTOUCHED * 0x10001]);
    expect(kernels.widestGap(gaps, all.length)).toBe(expected.indexOf(Math.max(...expected)));
  });

  test.prop([pairs, version])("gaps to the newest version are counted", (all, newest) => {
    write([...all.map(([own]) => own), 0]);
    const expected = all.map(([own]) => Math.max(0, newest - own));
    kernels.gapsBelow(gaps, row, all.length, newest);
    const number = expected.filter((gap) => gap > 0).length;
    expect(results()).toEqual([sum(expected), number, Math.max(...expected)]);
  });

  it("the widest gaps of the most versions are counted", () => {
    const many = space.allocate(owner, 2 * 32_768);
    space.u8.fill(0, many, many + 2 * 32_768);
    kernels.gapsBelow(gaps, many, 32_768, 0xffff);
    expect(results()).toEqual([32_768 * 0xffff, 32_768, 0xffff]);
  });
});
