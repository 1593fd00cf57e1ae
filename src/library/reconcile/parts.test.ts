/** Unit tests of reconciliation: messages, bounds, fingerprints, tables, sketches and estimators. */
import { describe, expect, it } from "vitest";
import { Random, span } from "../../../test/random.js";
import { refusals, transcript } from "../../../test/models/transcript.js";
import { workspace } from "../../kernels/backend/workspace.js";
import { readCells, writeCells } from "./cells.js";
import { Exchange } from "./exchange.js";
import { cellsFor, Iblt } from "./iblt.js";
import { checksumOf, placeIds } from "./id-set.js";
import { MessageReader, MessageWriter, unzigzag, zigzag } from "../message.js";
import { cpisyncBits, PinSketch, sketchBytes } from "./pinsketch.js";
import { BOUND_END, boundBetween, FingerprintedSet, readBound, writeBound } from "./ranges.js";
import { CodedSymbols, RatelessDecoder } from "./rateless.js";
import { StrataEstimator } from "./strata.js";

const hex = (writer: MessageWriter): string => Buffer.from(writer.finish()).toString("hex");
const readerOf = (digits: string): MessageReader => new MessageReader(Buffer.from(digits, "hex"));

describe("messages", () => {
  it.each([
    [0, "00"],
    [127, "7f"],
    [128, "8001"],
    [300, "ac02"],
    [2 ** 53 - 1, "ffffffffffffff0f"],
  ])("write %i as the varint %s", (value, digits) => {
    expect(hex(new MessageWriter().varint(value))).toBe(digits);
    expect(readerOf(digits).varint()).toBe(value);
  });

  it("grow at each length", () => {
    for (const length of [...span(251, 257), 2000]) {
      const writer = new MessageWriter().raw(new Uint8Array(length).fill(9));
      writer.byte(1).word32(0x05040302).word64(0x0d0c0b0a09080706n);
      expect(hex(writer)).toBe(`${"09".repeat(length)}0102030405060708090a0b0c0d`);
    }
  });

  it("have signed numbers in zigzag order", () => {
    expect([0, -1, 1, -2, 2].map(zigzag)).toEqual([0, 1, 2, 3, 4]);
    expect([0, 1, 2, 3, 4].map(unzigzag)).toEqual([0, -1, 1, -2, 2]);
  });

  it.each([
    [0n, "00"],
    [0x12n << 56n, "0112"],
    [0x120034n << 40n, "03120034"],
    [1n, "080000000000000001"],
    [BOUND_END, "09"],
  ])("write the bound %i as %s", (bound, digits) => {
    const writer = new MessageWriter();
    writeBound(writer, bound);
    expect([hex(writer), readBound(readerOf(digits))]).toEqual([digits, bound]);
  });

  it("use the shortest bound between two ids", () => {
    const pairs = [
      [0x11ffn, 0x1234n],
      [0x1200n, 0x1234n],
    ] as const;
    expect(pairs.map(([below, id]) => boundBetween(below, id))).toEqual([0x1200n, 0x1234n]);
  });

  it("have a cell when any of its words is set", () => {
    const space = workspace("wasm");
    const cells = [
      1,
      0,
      0,
      0,
      0,
      2,
      0,
      0,
      0,
      0,
      3,
      0,
      0,
      0,
      0,
      4,
      0,
      0,
      0,
      0,
      2 ** 31 - 1,
      0,
      0,
      0,
    ];
    const writer = new MessageWriter();
    const at = space.allocate(cells, 192);
    space.u32.set(cells, at / 4);
    writeCells(space, writer, at, 6, () => 1);
    expect(writer.finish().length).toBe(4 * 13 + 1 + 17);
    readCells(space, new MessageReader(writer.finish()), at + 96, 6, () => 1);
    expect([...space.u32.subarray(at / 4 + 24, at / 4 + 48)]).toEqual(cells);
    expect(() => readCells(space, new MessageReader(writer.finish()), at, 6, () => 2)).toThrow(
      "message has an out-of-range cell count: 2147483648",
    );
    space.release(cells);
  });

  it("count a round trip for the first answer to a question", () => {
    const exchange = new Exchange();
    exchange.send("a", new MessageWriter().byte(1));
    exchange.add({ bytes: 100, messages: 10, roundTrips: 5 });
    for (const from of ["b", "a", "a", "b", "b"] as const) exchange.send(from, new MessageWriter());
    expect(exchange).toEqual({ bytes: 100 + 6 * 28 + 1, messages: 16, roundTrips: 6 });
  });
});

it("checksums and fingerprints do not depend on the ids before a range", () => {
  const text = transcript((note, backend) => {
    const space = workspace(backend);
    const ids = new Random(1).longs(40).sort();
    const whole = new FingerprintedSet(space, ids);
    for (const [from, end] of [[0, 40], [7, 7], ...span(1, 9).map((i) => [i, 3 * i])]) {
      const part = new FingerprintedSet(space, ids.subarray(from, end));
      expect(whole.fingerprint(from!, end!)).toEqual(part.fingerprint(0, end! - from!));
      part.dispose();
    }
    note("all", checksumOf(space, ids), whole.fingerprint(0, 40));
    expect([ids[5]!, ids[5]! + 1n].map((bound) => whole.indexOf(bound, 0))).toEqual([5, 6]);
    whole.dispose();
  });
  expect(text).toMatchSnapshot();
});

it.each([{ cells: 21 }, { cells: 40, hashes: 3, seed: 2 ** 32 - 1 }])(
  "an IBLT of %j",
  (options) => {
    const text = transcript((note, backend) => {
      const ids = new Random(2).longs(70);
      const table = new Iblt({ ...options, backend });
      table.insert(ids.subarray(0, 3));
      table.delete(ids.subarray(3));
      const bytes = table.serialise();
      note(`${table.cells} cells`, bytes.subarray(0, 12), bytes, table.decode().isComplete);
      const copy = Iblt.load(bytes, backend);
      table.clear();
      expect(table.decode()).toEqual({
        extra: ids.slice(0, 0),
        missing: ids.slice(0, 0),
        isComplete: true,
      });
      table.delete(ids.subarray(5));
      copy.subtract(table);
      const extra = ids.slice(0, 3).sort();
      const missing = ids.slice(3, 5).sort();
      expect(copy.decode()).toEqual({ extra, missing, isComplete: true });
      table.dispose();
      copy.dispose();
    });
    expect(text).toMatchSnapshot();
  },
);

it("estimates of strata", () => {
  const text = transcript((note, backend) => {
    const ids = new Random(3).longs(1500);
    const estimates = [1, 100, 170, 400, 1500].map((count) => {
      const full = new StrataEstimator({ backend });
      const empty = new StrataEstimator({ backend });
      full.insert(ids.subarray(0, count));
      const writer = new MessageWriter();
      const estimate = empty.difference(full);
      full.write(writer);
      expect(full.difference(empty)).toBe(estimate);
      note(`${count} ids`, estimate, writer.finish());
      full.dispose();
      empty.dispose();
      return estimate;
    });
    note("cells", estimates.map(cellsFor));
  });
  expect(text).toMatchSnapshot();
});

it.each([1, 64, 65, 300])("a rateless decoder that takes %i symbols at a time", (count) => {
  const text = transcript((note, backend) => {
    const space = workspace(backend);
    const ids = new Random(4).longs(130).sort();
    const { idsAt } = placeIds(space, ids, ids);
    const own = new CodedSymbols(space, { at: idsAt, count: 70 }, 5);
    const theirs = new CodedSymbols(space, { at: idsAt + 8 * 60, count: 70 }, 5);
    const decoder = new RatelessDecoder(space, own, 5);
    let needed = 0;
    while (needed === 0 && decoder.taken < 1000) needed = decoder.take(theirs, count);
    expect(decoder.found()).toEqual({ extra: ids.slice(0, 60), missing: ids.slice(70) });
    note("symbols needed and taken", needed, decoder.taken);
    for (const each of [own, theirs, decoder]) each.dispose();
    space.release(ids);
  });
  expect(text).toMatchSnapshot();
});

it.each([12, 32, 64] as const)("sketches of %i bits", (bits) => {
  const text = transcript((note, backend) => {
    const decoded = (elements: Iterable<bigint>, capacity: number): BigUint64Array | undefined => {
      const [sketch, other] = [1, 2].map(() => new PinSketch({ capacity, bits, backend }));
      other!.add(elements);
      sketch!.merge(other!);
      const copy = PinSketch.load(sketch!.serialise(), { capacity, bits, backend });
      const found = copy.decode();
      for (const each of [sketch!, other!, copy]) each.dispose();
      return found;
    };
    // Powers of x have equal traces for many bits, so the search for roots goes up to the highest bits.
    for (const bit of span(0, bits - 1).filter((each) => each < 3 || each % 16 < 2)) {
      const pair = BigUint64Array.of(6n, 6n ^ (1n << BigInt(bit))).sort();
      expect(decoded(pair, 2)).toEqual(pair);
    }
    // The sum of the first three elements is 0, so a step of Berlekamp-Massey is skipped.
    const elements = BigUint64Array.of(1n, 2n, 3n, 77n, 900n, 2n ** BigInt(bits) - 1n);
    for (const count of span(0, 6)) {
      const some = elements.slice(0, count);
      for (const capacity of [count || 1, 7]) expect(decoded(some, capacity)).toEqual(some);
    }
    note(
      "too many",
      span(1, 5).map((capacity) => decoded(elements, capacity)?.length),
    );
    note(
      "3 of sum 0",
      [1, 2].map((capacity) => decoded(elements.slice(0, 3), capacity)?.length),
    );
    const sketch = new PinSketch({ capacity: 3, bits, backend });
    sketch.add(elements);
    note(
      "bytes",
      sketch.serialise(),
      sketch.syndromes(1, 2),
      sketchBytes(bits, 3),
      cpisyncBits(bits, 3),
    );
    sketch.dispose();
  });
  expect(text).toMatchSnapshot();
});

it("limits", () => {
  const table = (more = {}): Iblt => new Iblt({ cells: 12, ...more });
  const sketch = (more = {}): PinSketch => new PinSketch({ capacity: 2, ...more });
  const changed = (at: number): Uint8Array =>
    table()
      .serialise()
      .fill(7, at, at + 1);
  const text = refusals(
    ...["cells", "hashes", "seed"].map((name) => () => table({ [name]: -1 })),
    ...[{ backend: "ts" }, { cells: 13 }, { hashes: 3 }, { seed: 1 }].map(
      (more) => () => table().subtract(table(more)),
    ),
    () => table().decodeDifference(table({ seed: 1 })),
    () => table().insert([1n, -1n]),
    ...[0, 4, 5].map((at) => () => Iblt.load(changed(at))),
    () => Iblt.load(new Uint8Array(7)),
    ...["capacity", "bits"].map((name) => () => sketch({ [name]: 0 })),
    ...[{ backend: "ts" }, { bits: 32 }, { capacity: 3 }].map(
      (more) => () => sketch().merge(sketch(more)),
    ),
    () => sketch().add([0n]),
    () => sketch({ bits: 12 }).add([4095n, 4096n]),
    () => PinSketch.load(new Uint8Array(15), { capacity: 2 }),
    () => readerOf("8080808080808010").varint(),
    () => readerOf("01020304050607").word64(),
  );
  expect(text).toMatchSnapshot();
});
