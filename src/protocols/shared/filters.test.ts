import { expect, it } from "vitest";
import { filterNotes, type FilterKind } from "./filters.js";

it.each<[FilterKind, number, number | undefined]>([
  ["split-block", 300, 512],
  ["split-block", 768, undefined],
  // Each of the two generations has whole blocks.
  ["rotating", 768, 1024],
  ["rotating", 512, undefined],
  ["classic", 100, 128],
  ["classic", 192, undefined],
  ["exact", 300, undefined],
])("notes the true size of a %s filter of %i bits, if it differs", (kind, filterBits, bits) => {
  const expected = bits === undefined ? [] : [expect.stringContaining(`rounded up to ${bits}`)];
  expect(filterNotes([kind], { filter: 0, filterBits }, [])).toEqual(expected);
});
