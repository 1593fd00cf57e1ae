/** Numbers and names as messages write them, on both sides of each limit. */
import { expect, it } from "vitest";
import { checkChoice, checkNumber, firstNames, nearestName, shown, withUnit } from "./check.js";
import * as units from "./units.js";

it.each([
  ["ms", { "2 ms": 2, "2 s": 2000, "2 m": 120_000, "2 H": 7.2e6, "2 d": 1.728e8, "2": undefined }],
  ["ns", { "2 ns": 2, "2 us": 2000, "2 ms": 2e6, "2 s": 2e9 }],
  ["rounds", { "2 rounds": 2, "2 round": 2, "2r": 2, "0.1234567890123456 r": 0.123456789012346 }],
  ["share", { "2%": 0.02 }],
  ["%", { "2%": 2, "1%1%": undefined }],
  [
    "ms",
    { "500us": 0.5, "500 µs": 0.5, "1m30s": 90_000, "1 h 2 min": 3_720_000, "2w": 1_209_600_000 },
  ],
  [
    "ms",
    { "-1m30s": -90_000, "1m30": undefined, "1m-30s": undefined, "2 kB": undefined, s: undefined },
  ],
  ["ns", { "1.5 us": 1500, "1ms1ns": 1_000_001 }],
  [
    "bytes",
    { "2 B": 2, "2 kB": 2e3, "2 MB": 2e6, "2 GB": 2e9, "2 KiB": 2 ** 11, "2 GiB": 2 ** 31 },
  ],
  ["bytes/s", { "2 B/s": 2, "2 kB/s": 2e3, "2 MB/s": 2e6, "2 KiB/s": 2 ** 11, "2 MiB/s": 2 ** 21 }],
  ["kbit/s", { "2 bit/s": 0.002, "2 kbps": 2, "2 Mbps": 2e3, "2 Gbit/s": 2e6 }],
])("quantities are read in %s", (unit, wanted) => {
  const read = Object.keys(wanted).map((text) => [text, units.quantityIn(unit, text)]);
  expect(Object.fromEntries(read)).toEqual(wanted);
});

it.each([
  [
    "formatBytes",
    [1023, 1024, 1536, 1000 * 1024, 2 ** 50, 2 ** 60],
    "1,023 B|1 KiB|1.5 KiB|1,000 KiB|1 PiB|1,024 PiB",
  ],
  ["formatCount", [999.4, 999.5, 1_234_567], "999|1,000|1,234,567"],
  ["formatNodes", [0, 900, 1000, 1500, 1550, 62_000], "0|900|1e3|1.5e3|1550|6.2e4"],
  [
    "formatDuration",
    [-0.5, 0.5, 1, 999, 1000, 59_900, 60_000, 100_400, 7.3e6],
    "-500 µs|500 µs|1 ms|999 ms|1 s|59.9 s|1 min|1 min 40 s|2 h 2 min",
  ],
  [
    "formatShare",
    [0, 0.01234, 0.99, 0.99123, 0.999_876, 1 - 1e-12, 1, 1.005],
    "0 %|1.23 %|99 %|99.12 %|99.988 %|99.99999999 %|100 %|100 %",
  ],
  ["trimmed", [1.2345, 99.94, 100.5, -1234.4, Infinity], "1.23|99.9|101|-1,234|Infinity"],
] as const)("%s writes numbers", (name, values, wanted) => {
  const texts = values.map((value) => units[name](value).replace("\u00a0", " "));
  expect(texts.join("|")).toBe(wanted);
});

it("a number is refused with its whole range", () => {
  const most = Number.MAX_VALUE;
  const refusal = (value: unknown, min: number, max: number) => () =>
    checkNumber("n", value, { min, max });
  expect(refusal(" ", 0, 1)).toThrow(/^n must be a number from 0 to 1, got " "$/);
  expect(refusal("x", -most, most)).toThrow(/^n must be a number, got "x"$/);
  expect(refusal("x", -1, 1)).toThrow("from -1 to 1");
  expect(refusal(-1, 0, most)).toThrow(`from 0 to ${most}`);
  const ranges = [{ max: 1 }, { max: 2 }, { max: 1, integer: true }, { max: 1, unit: "ms" }];
  const shares = ranges.map((range) => withUnit("50%", { min: 0, ...range }));
  expect(shares).toEqual([0.5, undefined, undefined, undefined]);
});

it("long values and long lists are cut, and passwords are hidden", () => {
  expect(shown("x".repeat(58))).toBe(`"${"x".repeat(58)}"`);
  expect(shown("x".repeat(59))).toBe(`"${"x".repeat(56)}...`);
  expect(shown("db://me:pw@host/?password=pw&a=1")).toBe("an address");
  expect(firstNames(["x".repeat(600), "b", "c", "d"])).toMatch(/x, b and 2 more$/);
  expect(firstNames(["x".repeat(601), "b"])).toMatch(/x and 1 more$/);
  expect(() => checkChoice("mode", "psuh", ["pull", "push"])).toThrow(
    'mode must be one of pull, push, got "psuh"; did you mean push?',
  );
});

it.each([
  ["abc", ["axy"], "axy"],
  ["abc", ["xbz"], undefined],
  ["abc", ["axyz"], undefined],
  ["abcdefg", ["abcdxyz"], "abcdxyz"],
  ["abcdefg", ["abcwxyz"], undefined],
  ["abc", ["xbc", "abx"], "abx"],
  ["abc", ["axy", "xbc"], "xbc"],
  ["abcd", ["axyd", "acbd"], "acbd"],
  ["abcd", ["abxy", "bacd"], "bacd"],
  ["ab", ["abcdefgh"], undefined],
  ["abc", ["abx", "long-abcdef"], "long-abcdef"],
  ["abc", ["longAbcdef", "abcdefgh"], "abcdefgh"],
  ["abc", ["abxdefgh"], undefined],
  ["abcd", ["abxdefghi"], "abxdefghi"],
  ["abcd", ["abxdefghi", "abcx"], "abcx"],
  ["ABC", ["abcd", "abc"], "abc"],
])("%s among %j most likely means %s", (name, candidates, meant) => {
  expect(nearestName(name, candidates)).toBe(meant);
});

it("the nearest name is that of a recursive definition of typos, for all short words", () => {
  const slips = (a: string, b: string): number => {
    if (a === "" || b === "") return a.length + b.length;
    const swapped = a.length > 1 && a[0] === b[1] && a[1] === b[0];
    return Math.min(
      slips(a.slice(1), b.slice(1)) + Number(a[0] !== b[0]),
      1 + slips(a.slice(1), b),
      1 + slips(a, b.slice(1)),
      swapped ? 1 + slips(a.slice(2), b.slice(2)) : Infinity,
    );
  };
  const words = Array.from({ length: 120 }, (_, index) => (index + 3).toString(3).slice(1));
  // Names of one or two letters have no rule for beginnings.
  for (const name of new Set(words.filter((word) => word.length < 3))) {
    for (const word of new Set(words)) {
      const isNear = slips(name, word) + (name[0] === word[0] ? 0 : 0.25) <= 2;
      expect(nearestName(name, [word]), `${name} ${word}`).toBe(isNear ? word : undefined);
    }
  }
});
