import { expect, test } from "vitest";
import type { UsageName } from "../../../records/timing/usage.js";
import { findingOf, leakLimitNote, seemsToLeak, type UsageRound } from "./verdict.js";

const MS = 1e6;

function round(base: number, head: number, headCalls = 4096, baseCalls = 4096): UsageRound {
  const side = (value: number, calls: number) => ({
    values: { allocated: value, retained: Math.max(0, value), held: value, load: value },
    grownBytes: value * calls,
    calls,
    ms: 1,
  });
  return { base: side(base, baseCalls), head: side(head, headCalls) };
}
const times = (count: number, one: UsageRound): UsageRound[] => Array<UsageRound>(count).fill(one);

test.each<[string, UsageName, UsageRound[], string]>([
  ["no round", "held", [], "open"],
  ["within the floor", "allocated", [round(1000, 1099)], "same"],
  ["twice the bytes, but few", "allocated", [round(16, 32)], "same"],
  ["one round is no proof", "allocated", [round(1000, 1200)], "open"],
  ["two rounds agree", "allocated", times(2, round(1000, 1200)), "more"],
  ["fewer bytes", "allocated", times(2, round(1200, 1000)), "less"],
  ["rounds disagree", "allocated", [round(1000, 1200), round(1200, 1000)], "open"],
  ["sides that vary", "allocated", [round(1000, 1500), round(2000, 4000)], "open"],
  ["they overlap", "allocated", [round(1000, 1500), ...times(8, round(2000, 4000))], "open"],
  ["they are apart", "allocated", [round(1000, 3000), ...times(4, round(2000, 4000))], "more"],
  ["other calls prove nothing", "held", times(9, round(1e6, 9e6, 8192)), "open"],
  ["equal calls overrule them", "held", [round(1e6, 9e6, 8192), round(9e6, 9e6)], "same"],
  ["60 KiB may be a drift", "retained", times(2, round(0, 15)), "open"],
  ["it does not grow with the calls", "retained", [round(0, 120, 512, 512), round(0, 15)], "same"],
  ["both sides drift", "retained", [round(748, 800, 2, 2), round(93, 100, 16, 16)], "same"],
  ["a leak below a negative drift", "retained", [round(-400, -200, 4, 4)], "open"],
  ["a leak beside a large drift", "retained", [round(1264, 1364, 4, 4)], "open"],
  ["a leak beside a drift over fewer calls", "retained", [round(1264, 732, 8, 4)], "open"],
  ["a leak beside a one-off", "retained", [round(0, 392, 1, 1), round(0, 90, 8, 8)], "open"],
  ["an old leak over more calls", "retained", [round(100, 100, 8192)], "same"],
  ["a drift over fewer calls", "retained", [round(400, 1600, 1, 4)], "same"],
  ["a leak in two calls", "retained", [round(748, 3056, 2, 2)], "open"],
  ["it grows with the calls", "retained", [round(0, 900, 2, 2), round(0, 900, 16, 16)], "open"],
  ["more calls prove it", "retained", [round(0, 900, 16, 16), ...times(2, round(0, 900))], "more"],
  ["a leak of 68 KiB", "retained", times(2, round(0, 17)), "more"],
  ["four slower loads", "load", times(4, round(100 * MS, 150 * MS)), "open"],
  ["five slower loads", "load", times(5, round(100 * MS, 150 * MS, 8)), "more"],
  ["three far slower loads", "load", times(3, round(10 * MS, 900 * MS)), "more"],
  ["one disturbed load", "load", [round(MS, 900 * MS), ...times(2, round(MS, MS))], "same"],
])("%s", (_, name, rounds, state) => {
  expect(findingOf(name, rounds).state).toBe(state);
});

test("only a hint that has grown with the calls seems to be a leak", () => {
  const hint = round(0, 200, 8, 8);
  expect(seemsToLeak([hint])).toBe(false);
  expect(seemsToLeak([hint, round(0, 35, 64, 64)])).toBe(false);
  expect(seemsToLeak([hint, round(0, 200, 64, 64)])).toBe(true);
});

test("few calls state the leak that they can miss", () => {
  expect(leakLimitNote([round(0, 0, 4, 4)])).toContain("256 bytes");
  expect(leakLimitNote([round(0, 0, 4, 4), round(0, 0)])).toBeNull();
});
