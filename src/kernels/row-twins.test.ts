/** The twins of the kernels over rows write the same bytes: for each length of a tail, and for equal values. */
import { expect, it } from "vitest";
import { grid, span } from "../../test/random.js";
import { onTwins, type Arena } from "../../test/engine/twins.js";

const SIZES = [...span(1, 18), 31, 32, 33, 63, 64, 65, 127, 128];
const FLAG = 0x40000000;
const OTHER_FLAG = 0x20000000;

it("rows of versions", () => {
  const digest = onTwins(grid([...span(1, 9), 31, 32], span(1, 6)), (a, [count]) => {
    const version = (): number => a.oneOf([0, 1, 2, 0x2000000, 0x3ffffff]);
    const heard = a.put(a.words(count, () => version() * 64 + a.below(64)));
    const received = a.put(a.words(count, () => version() | a.oneOf([0, FLAG, OTHER_FLAG])));
    for (const flags of [FLAG, FLAG | OTHER_FLAG, 1]) {
      a.kernels.laterBits(heard, received, flags, count);
      a.kernels.earlierBits(heard, received, flags, count);
    }
    for (const mask of [1, 0x3fc0000]) a.kernels.otherBits(heard, received, mask, count);
    a.kernels.knownBits(heard, version(), count);
    const out = a.noise(4 * count);
    const chosen = a.word();
    a.kernels.writeVersions(out, heard, count);
    a.kernels.writeChosen(out, heard, count, chosen, FLAG, a.word() & ~chosen, OTHER_FLAG);
  });
  expect(digest).toMatchSnapshot();
});

it("a subject is silent from one tick above its limit, at each place of a row", () => {
  const digest = onTwins(grid([1, 3, 4, 7, 8, 9], span(0, 9)), (a, [count, place]) => {
    // The silence at the limit is 6 * (sum + 40) / (samples + 4).
    const samples = 2 + 6 * a.below(3);
    const silence = 200_000 + a.below(100_000);
    const window = samples * 2 ** 22 + (silence * (samples + 4)) / 6 - 40;
    const then = a.below(2 ** 22);
    // Other subjects are unknown. The subject may also be beyond the end of the row.
    const only = (value: number, other: () => number): Uint32Array =>
      a.words(10, (i) => (i === place ? value : other()));
    const heard = a.put(only(a.oneOf([1, 2, 77]) * 64 + (then >>> 16), () => a.below(64)));
    const last = a.put(Uint16Array.from(only(then, () => a.word())));
    const windows = a.put(only(window, () => a.word()));
    const isSilent = (ticks: number): number =>
      a.kernels.isAnySilent(heard, last, windows, count, then + ticks, 4, 40, 6);
    expect([isSilent(silence), isSilent(silence + 1)]).toEqual([0, Number(place < count)]);
  });
  expect(digest).toMatchSnapshot();
});

/** Calls oldestSlot with the ages of the free slots set to 0, as it requires. Other kernels find noise there. */
function oldestOf(a: Arena, ages: number, size: number): number {
  const { buffer, byteOffset } = a.u32(ages, 0);
  const free = new Uint16Array(buffer, byteOffset + 2 * size, -size & 7);
  const noise = free.slice();
  free.fill(0);
  const slot = a.kernels.oldestSlot(ages, size);
  free.set(noise);
  return slot;
}

it("ages of views", () => {
  const digest = onTwins(grid(SIZES, [0, 32_766, 65_531]), (a, [size, least]) => {
    const ages = a.put(Uint16Array.from(a.words(size, () => least + a.below(5))));
    oldestOf(a, ages, size);
    for (const rank of [1, 2, 1 + a.below(size), size]) {
      a.kernels.rankedValue(ages, size, Math.min(rank, size));
    }
    a.kernels.ageEntries(ages, size);
  });
  expect(digest).toMatchSnapshot();
});

it("the oldest entry at each slot", () => {
  const digest = onTwins(grid(span(0, 25), [0, 9]), (a, [slot, age]) => {
    const ages = a.put(Uint16Array.from(a.words(26, (i) => age + Number(i === slot))));
    expect(oldestOf(a, ages, 26)).toBe(slot);
    expect(a.kernels.rankedValue(ages, 26, 1)).toBe(age + 1);
    expect(a.kernels.rankedValue(ages, 26, 2)).toBe(age);
  });
  expect(digest).toMatchSnapshot();
});

it("ids of views", () => {
  const digest = onTwins(grid([4, 8, 60, 64, 68, 128], [1, 3, 4, 5, 31, 32]), (a, each) => {
    const [slots, count] = each;
    // Ids with equal low bits share a mark in the TypeScript twin. The last four ids are beyond the row.
    const ids = a.words(slots + 4, (slot) => 1024 * slot + (slot % 3));
    const row = a.put(ids);
    const some = [...ids.subarray(0, 4), ...ids.subarray(-8), 5, 6, 2 ** 31, a.oneOf([...ids])];
    a.kernels.newItems(row, slots, a.put(a.words(36, () => a.oneOf(some))), count, 5);
    for (const id of some) a.kernels.slotOf(row, slots, id);
  });
  expect(digest).toMatchSnapshot();
});

it("shuffled slots", () => {
  const digest = onTwins(grid(SIZES, span(1, 3)), (a, [size]) => {
    const list = a.noise(size, -size & 15);
    a.kernels.listSlots(list, size);
    const from = a.below(size);
    for (const range of [[0, size] as const, [from, from + a.below(size - from + 1)] as const]) {
      a.kernels.shuffleFront(list, ...range, size, a.word(), 0x99000000, a.word(), a.word());
    }
  });
  expect(digest).toMatchSnapshot();
});

it("values within limits", () => {
  onTwins(grid(SIZES, [0, 65_531]), (a, [size, least]) => {
    const values = Uint16Array.from(a.words(size, () => least + a.below(5)));
    for (const [low, high] of [
      [0, 0],
      [1, 3],
      [4, 4],
      [5, 4],
    ] as const) {
      const count = values.filter((value) => value >= least + low && value <= least + high).length;
      // The byte after the list may be overwritten, but none beyond `size`.
      const list = a.noise(count, Number(count < size));
      expect(a.kernels.listWithin(list, a.put(values), size, least + low, least + high)).toBe(
        count,
      );
    }
  });
});

it("the shuffled slots of a batch are those of each node alone", () => {
  // With 128 slots one word in 30 is biased.
  onTwins(grid([1, 2, 3, 5, 20, 64, 128], [0, 1]), (a, [size, from]) => {
    const to = Math.min(size, a.oneOf([8, 11, 32]));
    const rule = [from, to, size, a.word(), 0x99000000, a.word()] as const;
    a.kernels.shuffleFronts(a.noise(64 * to), a.scratch(512), a.put(a.words(64)), ...rule);
  });
});

it("full views swap their listed entries, unless one knows an entry of the other", () => {
  onTwins(grid([4, 20], [1, 3, 4], span(0, 12)), (a, [slots, count, known]) => {
    const ids = [0, 1].map((side) => a.words(slots, (slot) => 4096 * slot + side));
    // The oldest entry is in slot 2, so the row gives its slot 0 for position 2.
    const given = [7, ids[0]![3]!, ids[0]![0]!, ids[0]![1]!].slice(0, count);
    const isKnown = known < count || (known >= 4 && known < 4 + count);
    if (known < count) ids[1]![slots - 1] = given[known]!;
    else if (isKnown) ids[0]![slots - 1] = ids[1]![known - 4]!;
    const [row, peerRow] = ids.map((each) => a.put([...each, ...a.words(slots / 2)]));
    const [list, peerList] = [
      [9, 3, 2, 1],
      [0, 1, 2, 3],
    ].map((slot) => a.put(Uint8Array.from({ length: 256 }, (_, at) => slot[at >> 6]!)));
    expect(a.kernels.swapListed(row!, peerRow!, slots, list!, peerList!, count, 2, 7)).toBe(
      Number(!isKnown),
    );
    if (!isKnown) expect([...a.u32(peerRow!, count)]).toEqual(given);
  });
});

it("a swap of ids that differ only above 16 bits either happens or changes no row", () => {
  const outcomes = new Set<number>();
  onTwins([1], (a) => {
    const before = [
      [1, 2, 3, 4, 0, 0],
      [65_536 + 2, 6, 7, 8, 0, 0],
    ];
    const swapped = [
      [65_536 + 2, 2, 3, 4, 0, 0],
      [9, 6, 7, 8, 0, 0],
    ];
    const rows = before.map((words) => a.put(words));
    const outcome = a.unlogged.swapListed(rows[0]!, rows[1]!, 4, a.zeros(1), a.zeros(1), 1, 0, 9);
    expect(rows.map((row) => [...a.u32(row, 6)])).toEqual(outcome === 1 ? swapped : before);
    outcomes.add(outcome);
  });
  expect([...outcomes]).toEqual([0, 1]);
});

it("copies of ids", () => {
  onTwins([0, ...SIZES], (a, count) => {
    const ids = a.words(count);
    const to = a.noise(4 * count + 4) + 4;
    a.kernels.copyIds(to, a.put(ids), count);
    expect(a.u32(to, count)).toEqual(ids);
  });
});

it("joined rows have each id once, with its larger stamp", () => {
  onTwins(
    grid([1, 7, 20, 21, 64], [0, 1, 19, 20, 21, 41, 64], [1, 8192, 2 ** 19]),
    (a, [size, peerSize, step]) => {
      // Ids with equal low bits share a cell in the TypeScript twin, and WASM's keys have room for 26 bits.
      const entriesOf = (count: number): Map<number, number> => {
        const entries = new Map<number, number>();
        while (entries.size < count)
          entries.set(2 ** 26 - 1 - step * a.below(100), a.oneOf([0, 5, 32_768, 65_534]));
        return entries;
      };
      const rowOf = (entries: Map<number, number>): number => {
        const row = a.words(96, () => 0xffffffff);
        row.set([...entries.keys()]);
        new Uint16Array(row.buffer, 256).fill(0).set([...entries.values()]);
        return a.put(row);
      };
      const own = entriesOf(size);
      const other = entriesOf(peerSize);
      const total = size + peerSize;
      const ids = a.noise(4 * total, 4 * 7);
      const stamps = a.noise(2 * total, 2 * 7);
      const repeats = a.kernels.joinRows(
        ids,
        stamps,
        a.scratch(80),
        rowOf(own),
        size,
        rowOf(other),
        peerSize,
        256,
      );
      expect(repeats).toBe([...other.keys()].filter((id) => own.has(id)).length);
      expect([...a.u32(ids, total)]).toEqual([...own.keys(), ...other.keys()]);
      expect([...new Uint16Array(a.u32(stamps, 0).buffer, stamps, total)]).toEqual([
        ...[...own].map(([id, stamp]) => Math.max(stamp, other.get(id) ?? 0) + 1),
        ...[...other].map(([id, stamp]) => (own.has(id) ? 0 : stamp + 1)),
      ]);
    },
  );
});

it("neighbours of a block, also for biased words", () => {
  onTwins(grid([0, 2], [3, 5]), (a, [slot, fanout]) => {
    let end = 0;
    const offsets = a.put(a.words(1025, () => (end += a.below(8))));
    const words = a.put(a.words(1024, () => a.oneOf([0, a.word(), a.word()])));
    const callers = a.put(a.words(33, () => a.oneOf([0, 0xffffffff, a.word()])));
    const rule = [slot, fanout, a.word(), a.word(), 2048] as const;
    a.kernels.pickNeighbours(words, callers, offsets, offsets + 4, a.noise(4 * end), ...rule);
  });
});

it("rows that are read ahead", () => {
  const digest = onTwins([4, 64, 68, 128, 132, 192, 196, 256, 260, 448, 516], (a, bytes) => {
    const nodes = a.put([3, 1, 0, 2, 2, 1, 1, 3]);
    for (const count of [0, 3]) a.kernels.readRows(a.noise(4 * bytes), bytes, nodes, 8, count);
  });
  expect(digest).toMatchSnapshot();
});

it("long lists that are read ahead", () => {
  onTwins([7, 8, 9, 16, 19], (a, count) => {
    const rows = a.noise(64 * 32);
    a.kernels.readRows(rows, 64, a.put(a.words(count, () => a.below(32))), 4, count);
    const addresses = a.scratch(4 * count);
    a.u32(addresses, count).set(a.words(count, () => rows + a.below(64 * 32)));
    a.kernels.readAddresses(addresses, count);
  });
});
