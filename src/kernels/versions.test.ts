/** Rows of versions on both backends, against plain arrays. */
import { fc, test } from "@fast-check/vitest";
import { afterAll, describe, expect } from "vitest";
import { workspace } from "../../test/engine/workspace.js";

const MASK = 0x3ffffff;
const GENERATION = 0x3fc0000;

describe.each(["wasm", "ts"] as const)("versions on %s", (backend) => {
  const space = workspace(backend);
  const { kernels } = space;
  const owner = {};
  const at = space.allocate(owner, 1024);
  afterAll(() => space.release(owner));
  const heard = at;
  const words = at + 256;
  const last = at + 512;
  const windows = at + 768;

  const version = fc.oneof(fc.integer({ min: 0, max: 3 }), fc.integer({ min: 0, max: MASK }));
  const subject = fc.record({
    version,
    received: version,
    flag: fc.constantFrom(0, 0x20000000, 0x40000000),
    time: fc.integer({ min: 0, max: 0x3fffff }),
    samples: fc.integer({ min: 0, max: 1000 }),
    sum: fc.integer({ min: 0, max: 0x3fffff }),
  });
  const subjects = fc.array(subject, { minLength: 1, maxLength: 32 });
  type Subjects = readonly (typeof subject extends fc.Arbitrary<infer T> ? T : never)[];

  function write(row: Subjects): void {
    row.forEach((one, i) => {
      space.u32[heard / 4 + i] = one.version * 64 + (one.time >>> 16);
      space.u32[words / 4 + i] = one.flag | one.received;
      new Uint16Array(space.u8.buffer, last, 32)[i] = one.time & 0xffff;
      space.u32[windows / 4 + i] = ((one.samples << 22) | one.sum) >>> 0;
    });
  }
  const bitsOf = (row: Subjects, holds: (one: Subjects[number]) => boolean): number =>
    row.reduce((bits, one, i) => bits + (holds(one) ? 2 ** i : 0), 0);
  const read = (count: number): number[] => [...space.u32.subarray(words / 4, words / 4 + count)];

  test.prop([subjects, version])("compares each with the received version", (row, least) => {
    write(row);
    const count = row.length;
    for (const flags of [0x20000000, 0x40000000, MASK]) {
      const isMeant = (one: Subjects[number]): boolean => ((one.flag | one.received) & flags) !== 0;
      expect(kernels.laterBits(heard, words, flags, count) >>> 0).toBe(
        bitsOf(row, (one) => isMeant(one) && one.received > one.version),
      );
      expect(kernels.earlierBits(heard, words, flags, count) >>> 0).toBe(
        bitsOf(row, (one) => isMeant(one) && one.received < one.version),
      );
    }
    expect(kernels.otherBits(heard, words, GENERATION, count) >>> 0).toBe(
      bitsOf(row, (one) => one.received >>> 18 !== one.version >>> 18),
    );
    expect(kernels.knownBits(heard, least, count) >>> 0).toBe(
      bitsOf(row, (one) => one.version > least),
    );
  });

  test.prop([subjects, fc.nat(), fc.nat()])("writes those that are chosen", (row, one, other) => {
    write(row);
    const chosen = one;
    const others = other & ~one;
    kernels.writeChosen(words, heard, row.length, chosen, 0x40000000, others, 0x20000000);
    const flags = row.map((_, i) =>
      ((chosen >>> i) & 1) === 1 ? 0x40000000 : ((others >>> i) & 1) * 0x20000000,
    );
    expect(read(row.length)).toEqual(
      row.map((s, i) => (flags[i] === 0 ? 0 : flags[i]! | s.version)),
    );
    kernels.writeVersions(words, heard, row.length);
    expect(read(row.length)).toEqual(row.map((s) => s.version));
  });

  const limits = fc.record({
    now: fc.integer({ min: 0, max: 0x3fffff }),
    prior: fc.constantFrom(0, 4),
    limit: fc.double({ min: 0.1, max: 1e4, noNaN: true }),
  });
  test.prop([subjects, limits])("finds the subjects that are silent for too long", (row, given) => {
    write(row);
    const { now, prior, limit } = given;
    const isLong = row.some((one) => {
      const silence = (now - one.time) & 0x3fffff;
      const mean = one.sum + prior * 1280;
      return one.version > 0 && silence * (one.samples + prior) > limit * mean;
    });
    const found = kernels.isAnySilent(
      ...([heard, last, windows, row.length, now, prior, prior * 1280, limit] as const),
    );
    expect(found).toBe(Number(isLong));
  });
});
