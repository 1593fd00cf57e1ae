import { expect, it } from "vitest";
import { CHANGES, checkSettings, exportLines, withChanges, type Settings } from "./changes.js";

const PLAIN: Settings = { source: "f.as.ts", hasReset: false };
const STUB = { ascFlags: ["--runtime=stub"], afterCall: "resetHeap", hasReset: true };

it.each<[Partial<Settings>, string]>([
  [{}, "unchecked minimal stub o2 oz no-simd resident"],
  [STUB, "unchecked incremental minimal o2 oz no-simd resident"],
  [
    { ascFlags: ["--runtime", "stub"] },
    "unchecked incremental minimal stub o2 oz no-simd resident",
  ],
  [{ afterCall: "own", ascFlags: ["-Oz", "--disable", "simd"] }, "unchecked o3 o2 simd resident"],
  [{ resident: true, ascFlags: ["--uncheckedBehavior", "always"] }, "minimal o2 oz no-simd"],
])("offers for %j the changes %s", (own, ids) => {
  const offered = CHANGES.filter((change) => change.apply({ ...PLAIN, ...own }) !== null);
  expect(offered.map(({ id }) => id).join(" ")).toBe(ids);
});

it.each<[Partial<Settings>, string[], string[]]>([
  [
    { ascFlags: ["--use", "A=1", "--uncheckedBehavior", "never"] },
    ["unchecked", "minimal"],
    [
      'export const ascFlags = ["--use", "A=1", "--uncheckedBehavior", "always", "--runtime", "minimal", "--exportRuntime"];',
      'export const afterCall = "__collect";',
    ],
  ],
  [{}, ["resident"], ["export const resident = true;"]],
  [
    STUB,
    ["resident"],
    [
      "export const ascFlags = [];",
      "export const afterCall = undefined;",
      "export const resident = true;",
    ],
  ],
])("writes for %j and %j whole lines, which keep the other flags", (own, ids, lines) => {
  const written = { ...PLAIN, ...own };
  const changes = ids.map((id) => CHANGES.find((change) => change.id === id)!);
  expect(exportLines(written, withChanges(written, changes))).toEqual(lines);
});

it("refuses to reset a heap that holds the arguments", () => {
  expect(() => checkSettings({ ...STUB, resident: true })).toThrow(
    "resetting the heap frees the arguments",
  );
});
